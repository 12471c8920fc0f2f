using System.Text.Json.Nodes;
using Clarion.Testing.Processes;

namespace Clarion.Tests.E2E.Faults;

/// <summary>Reads the result of <c>clarion warnings -o json</c>.</summary>
internal static class WarningsOutput
{
    /// <summary>Returns one line for each problem, each notice and each check that could not be made.</summary>
    public static IReadOnlyList<string> Parse(CommandResult result)
    {
        if (result.Output.Length == 0)
            return [$"clarion warnings exited with {result.ExitCode}. {result.Error.Trim()}"];
        var document = JsonNode.Parse(result.Output)!;
        return
        [
            .. document["warnings"]!.AsArray().Select(
                entry => $"{entry!["object"]!["name"]} {entry["finding"]!["code"]}: {entry["finding"]!["detail"]}"),
            .. (document["notChecked"]?.AsArray() ?? []).Select(entry => $"Not checked: {entry}"),
        ];
    }
}
