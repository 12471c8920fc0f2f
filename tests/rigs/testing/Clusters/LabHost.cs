using System.Text.RegularExpressions;
using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>A node or client on the test network, accessed through its network namespace.</summary>
/// <param name="Name">The host's name in <c>tests/rigs/cluster</c>, such as n1, client, far, router or cp.</param>
public sealed partial record LabHost(string Name)
{
    /// <summary>The path of the host's network namespace.</summary>
    public string NetworkNamespace { get; init; } = $"/run/netns/{LabFolder.Prefix}{Name}";

    /// <summary>
    /// The interface on the test network. The nodes of an <see cref="ExternalCluster"/> already use eth0, so they use
    /// lab0.
    /// </summary>
    public string Interface => ExternalCluster.IsUsed && Name is not ("client" or "far" or "router") ? "lab0" : "eth0";

    /// <summary>Creates a command that runs on this host.</summary>
    public Command CreateCommand(string program, params string[] arguments) => ExternalCluster.IsOffTestNetwork
        ? new Command(program, arguments)
        : new Command("nsenter", ["--net=" + NetworkNamespace, program, .. arguments]);

    /// <summary>Sends an HTTP request with curl.</summary>
    /// <param name="url">The URL to request.</param>
    /// <param name="timeoutSeconds">The timeout for the whole request, in seconds.</param>
    public Task<CommandResult> CurlAsync(string url, double timeoutSeconds, CancellationToken cancellation) =>
        CreateCommand("curl", "-sS", "-g", "-m", FormattableString.Invariant($"{timeoutSeconds}"), url).RunAsync(
            cancellation);

    /// <summary>Returns this host's MAC address on the LAN.</summary>
    public async Task<string> GetMacAddressAsync(CancellationToken cancellation) =>
        MacRegex().Match(await CreateCommand("ip", "link", "show", Interface).RunOrThrowAsync(cancellation)).Value;

    /// <summary>
    /// Returns the MAC address in this host's neighbor table for an IP address, or an empty string if there is none.
    /// </summary>
    public async Task<string> GetNeighborMacAsync(string address, CancellationToken cancellation) =>
        MacRegex().Match(
            await CreateCommand("ip", "neigh", "show", address, "dev", Interface).RunOrThrowAsync(cancellation))
            .Value;

    /// <summary>Flushes this host's neighbor table.</summary>
    public Task FlushNeighborsAsync(CancellationToken cancellation) =>
        CreateCommand("ip", "neigh", "flush", "all").RunAsync(cancellation);

    /// <summary>Resolves an address with several broadcast ARP requests or multicast Neighbor Solicitations.</summary>
    /// <returns>The distinct MAC addresses that replied. Empty if there was no reply.</returns>
    public async Task<IReadOnlyList<string>> ResolveAsync(string address, CancellationToken cancellation)
    {
        var command = address.Contains(':', StringComparison.Ordinal)
            ? CreateCommand("ndisc6", "-m", "-r", "2", "-w", "700", address, Interface)
            : CreateCommand("arping", "-b", "-c", "2", "-w", "2", "-I", Interface, address);
        return [.. ParseReplies(await command.RunAsync(cancellation)).Distinct()];
    }

    /// <summary>Broadcasts one ARP request per second for an IPv4 address.</summary>
    /// <returns>The MAC address of each reply, in order.</returns>
    public async Task<IReadOnlyList<string>> CollectArpRepliesAsync(
        string address, int seconds, CancellationToken cancellation)
    {
        var command = CreateCommand("arping", "-b", "-w", $"{seconds}", "-I", Interface, address) with
        {
            TimeLimit = TimeSpan.FromSeconds(seconds + 10),
        };
        return [.. ParseReplies(await command.RunAsync(cancellation))];
    }

    private static IEnumerable<string> ParseReplies(CommandResult result) => result.Output.Split('\n')
        .Where(line => ReplyRegex().IsMatch(line)).Select(line => MacRegex().Match(line).Value.ToLowerInvariant());

    [GeneratedRegex("(?:[0-9a-f]{2}:){5}[0-9a-f]{2}", RegexOptions.IgnoreCase)]
    private static partial Regex MacRegex();

    [GeneratedRegex("reply from|link-layer address", RegexOptions.IgnoreCase)]
    private static partial Regex ReplyRegex();
}
