using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>Adds twelve clients with random MAC addresses to the cluster's LAN.</summary>
public sealed class LanClients : IAsyncDisposable
{
    /// <summary>The host parts of the clients' IP addresses.</summary>
    private static readonly int[] HostNumbers = [.. Enumerable.Range(51, 12)];

    private LanClients()
    {
    }

    public IReadOnlyList<LabHost> Hosts { get; } = [.. HostNumbers.Select(number => new LabHost($"c{number}"))];

    public static async Task<LanClients> CreateAsync(CancellationToken cancellation)
    {
        await CreateCommandForEachHost(
            $"""
            ip netns add $host
            ip -n {LabFolder.Prefix}lan link add c$n master br0 up type veth peer name eth0 netns $host
            ip -n $host address add 10.89.0.$n/24 dev eth0
            ip -n $host address add fd89::$n/64 dev eth0 nodad
            ip -n $host link set eth0 up
            """).RunOrThrowAsync(cancellation);
        return new LanClients();
    }

    /// <summary>Sends an HTTP request to an address from every client.</summary>
    /// <returns>The highest number of clients that resolved the address to the same node.</returns>
    public async Task<int> GetLargestShareAsync(string address, CancellationToken cancellation)
    {
        var url = new UriBuilder("http", address).ToString();
        await Task.WhenAll(
            Hosts.Select(host => host.CreateCommand("curl", "-sSgm5", url).RunOrThrowAsync(cancellation)));
        var nodes = await Task.WhenAll(Hosts.Select(host => host.GetNeighborMacAsync(address, cancellation)));
        return nodes.CountBy(node => node).Max(node => node.Value);
    }

    public async ValueTask DisposeAsync() =>
        await CreateCommandForEachHost("ip -n $host link delete eth0; ip netns delete $host").RunOrThrowAsync(
            CancellationToken.None);

    private static Command CreateCommandForEachHost(string lines) =>
        Command.Bash($"set -e; for n in {string.Join(' ', HostNumbers)}; do host={LabFolder.Prefix}c$n\n{lines}\ndone");
}
