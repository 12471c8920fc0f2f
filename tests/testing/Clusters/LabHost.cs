using System.Text.RegularExpressions;
using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>A machine on the lab's network, entered by its network namespace: a node, or a client.</summary>
/// <param name="Name">As the cluster program calls it: n1, client, far, router, cp.</param>
public sealed partial record LabHost(string Name)
{
    /// <summary>The file of its network namespace.</summary>
    public string NetworkNamespace { get; init; } = $"/run/netns/{LabFolder.Prefix}{Name}";

    /// <summary>Where it is plugged in. The nodes of an <see cref="OwnCluster"/> have their own eth0.</summary>
    public string Interface => OwnCluster.IsUsed && Name is not ("client" or "far" or "router") ? "lab0" : "eth0";

    /// <summary>A command on this machine.</summary>
    public Command Command(string program, params string[] arguments) => OwnCluster.IsUnwired
        ? new(program, arguments)
        : new("nsenter", ["--net=" + NetworkNamespace, program, .. arguments]);

    /// <summary>Asks for a page.</summary>
    /// <param name="url">As curl takes it.</param>
    /// <param name="secondsMax">How long the whole may take.</param>
    public Task<CommandResult> CurlAsync(string url, double secondsMax, CancellationToken cancellation) =>
        Command("curl", "-sS", "-g", "-m", FormattableString.Invariant($"{secondsMax}"), url).RunAsync(cancellation);

    /// <summary>The hardware address of this machine on the LAN.</summary>
    public async Task<string> HardwareAddressAsync(CancellationToken cancellation) =>
        Mac().Match(await Command("ip", "link", "show", Interface).RunOrThrowAsync(cancellation)).Value;

    /// <summary>The hardware address that this machine has for an address; empty when it has none.</summary>
    public async Task<string> NeighborAsync(string address, CancellationToken cancellation) =>
        Mac().Match(await Command("ip", "neigh", "show", address, "dev", Interface).RunOrThrowAsync(cancellation))
            .Value;

    /// <summary>Forgets what this machine knows about the hardware addresses of others.</summary>
    public Task ForgetNeighborsAsync(CancellationToken cancellation) =>
        Command("ip", "neigh", "flush", "all").RunAsync(cancellation);

    /// <summary>
    /// Asks the LAN who has an address, several times by broadcast (ARP for IPv4, Neighbor Solicitation for IPv6).
    /// </summary>
    /// <returns>The hardware addresses that answered, each once; none when nobody did.</returns>
    public async Task<IReadOnlyList<string>> WhoHasAsync(string address, CancellationToken cancellation)
    {
        var asked = address.Contains(':', StringComparison.Ordinal)
            ? Command("ndisc6", "-m", "-r", "2", "-w", "700", address, Interface)
            : Command("arping", "-b", "-c", "2", "-w", "2", "-I", Interface, address);
        return [.. Answers(await asked.RunAsync(cancellation)).Distinct()];
    }

    /// <summary>Asks the LAN by ARP once a second who has an IPv4 address.</summary>
    /// <returns>The hardware address of every answer, in order.</returns>
    public async Task<IReadOnlyList<string>> AnswersAsync(string address, int seconds, CancellationToken cancellation)
    {
        var asked = Command("arping", "-b", "-w", $"{seconds}", "-I", Interface, address) with
        {
            TimeLimit = TimeSpan.FromSeconds(seconds + 10),
        };
        return [.. Answers(await asked.RunAsync(cancellation))];
    }

    private static IEnumerable<string> Answers(CommandResult result) => result.Output.Split('\n')
        .Where(line => Answer().IsMatch(line)).Select(line => Mac().Match(line).Value.ToLowerInvariant());

    [GeneratedRegex("(?:[0-9a-f]{2}:){5}[0-9a-f]{2}", RegexOptions.IgnoreCase)]
    private static partial Regex Mac();

    [GeneratedRegex("reply from|link-layer address", RegexOptions.IgnoreCase)]
    private static partial Regex Answer();
}
