using Clarion.Announcing.Gossip;
using Clarion.Linux.Namespaces;
using Clarion.Membership;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Network.Layer2;

/// <summary>
/// Packets to dead nodes queue in the kernel while it tries to resolve their link-layer addresses. These tests verify
/// that the queue does not block packets to live nodes.
/// </summary>
public sealed class DeadNeighborTests
{
    private const ushort Port = 7946;

    private readonly byte[] buffer = new byte[100];

    [Theory]
    [InlineData("10.9.0.")]
    [InlineData("2001:db8::")]
    public async Task Live_node_is_reachable_while_thousands_of_packets_to_dead_nodes_are_queued(string subnet)
    {
        await using var lan = await LabLan.CreateAsync();
        GossipEndpoint GetEndpoint(int number) => new(IpAddress.ParseOrThrow($"{subnet}{number}"), Port);
        using var remoteSockets = await OpenAsync(lan.Client, GetEndpoint(2), _ => { });
        using var localSockets = await OpenAsync(lan.Node, GetEndpoint(1), sockets =>
        {
            var deadNodes = Enumerable.Range(0, 2_000).Select(i => GetEndpoint(100 + (i % 50)));
            foreach (var node in deadNodes.Append(GetEndpoint(2)))
            {
                sockets.SendPing(node.Address, 1, Instant.Zero);
                sockets.Send("who has what?"u8, node, Instant.Zero);
            }
        });

        GossipEndpoint source = default;
        await WaitUntilAsync(() => localSockets.Icmp!.TryReceive(out _, out _, out _), "no echo reply");
        await WaitUntilAsync(() => remoteSockets.TryReceive(buffer, out _, out source), "no request received");
        remoteSockets.Send("I do"u8, source, Instant.Zero);
        await WaitUntilAsync(() => localSockets.TryReceive(buffer, out _, out _), "no reply received");

        Assert.NotEqual(Port, source.Port);
        async Task<string> ListUdpSocketsAsync() => (await lan.Node.RunAsync("ss -Huan")).Output;
        Assert.Contains($":{source.Port} ", await ListUdpSocketsAsync(), StringComparison.Ordinal);
        localSockets.RefreshSockets(Instant.Zero + TimeSpan.FromSeconds(5));
        await Wait.UntilAsync(
            async () => !(await ListUdpSocketsAsync()).Contains($":{source.Port} ", StringComparison.Ordinal),
            ListUdpSocketsAsync);
    }

    private static Task WaitUntilAsync(Func<bool> condition, string failureMessage) =>
        Wait.UntilAsync(() => Task.FromResult(condition()), () => Task.FromResult(failureMessage));

    private static Task<GossipSockets> OpenAsync(
        LabNode node, GossipEndpoint localEndpoint, Action<GossipSockets> onOpened) =>
        Task.Factory.StartNew(
            () =>
            {
                Assert.True(NetworkNamespace.TryEnter(node.Name, out _));
                var sockets = new GossipSockets(localEndpoint.Address.Family, Port, NullLogger.Instance);
                sockets.RefreshSockets(Instant.Zero);
                onOpened(sockets);
                return sockets;
            },
            TestContext.Current.CancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
