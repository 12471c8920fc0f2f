using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Testing.Processes;

namespace Clarion.Tests.E2E.Faults;

/// <summary>The result of <c>clarion check SERVICE -o json</c>.</summary>
/// <param name="Location">Where and how the command ran.</param>
internal sealed record CheckOutput(string Location, int ExitCode, IReadOnlyList<CheckedAddress> Entries, string Error)
{
    public static CheckOutput Parse(string location, CommandResult result)
    {
        var checks = result.Output.Length == 0 ? null : JsonNode.Parse(result.Output)!["checks"]?.AsArray();
        return new CheckOutput(
            location, result.ExitCode, [.. checks?.Select(entry => CheckedAddress.Parse(entry!)) ?? []], result.Error);
    }

    /// <summary>
    /// Returns the entry for the family of an IP, or else the entry of a Service without an IP. The entry can be about
    /// another IP, because a Service that has lost the IP that its clients use must not pass either.
    /// </summary>
    public CheckedAddress? Find(IPAddress address) =>
        Entries.FirstOrDefault(entry => entry.Address is null || entry.Address.AddressFamily == address.AddressFamily);

    public override string ToString() => string.Join(
        "\n    ",
        [
            $"clarion check {Location} exited with {ExitCode}. {Error.Trim()}",
            .. Entries.SelectMany(entry => entry.Lines.Select(line => $"  {line}")
                .Prepend($"{entry.Address}: {entry.Result}, verdict {entry.Verdict}")),
        ]);
}

/// <summary>The part of the output that concerns one IP, or a Service without an IP.</summary>
/// <param name="Result">One of <c>passed</c>, <c>inconclusive</c> and <c>failed</c>.</param>
/// <param name="Lines">
/// A line <c>STEP STATUS CODE: MESSAGE</c> for each step, and a line <c>Finding EFFECT CODE: MESSAGE</c> for each
/// finding. The steps are named Service, Neighbor, Layer2Tcp, BgpTcp and Client.
/// </param>
internal sealed record CheckedAddress(IPAddress? Address, string Result, string Verdict, IReadOnlyList<string> Lines)
{
    public static CheckedAddress Parse(JsonNode entry)
    {
        var steps = entry["steps"]!.AsArray()
            .Select(step => $"{step!["name"]} {step["status"]} {step["code"]}: {step["message"]}");
        var findings = entry["findings"]!.AsArray()
            .Select(finding => $"Finding {finding!["effect"]} {finding["code"]}: {finding["detail"]}");
        return new CheckedAddress(
            IPAddress.TryParse((string?)entry["ip"], out var address) ? address : null,
            (string)entry["result"]!, (string?)entry["verdict"] ?? "-", [.. steps, .. findings]);
    }

    public bool HasLine(string pattern) => Lines.Any(line => Regex.IsMatch(line, pattern));
}
