using System.Net;
using System.Net.Sockets;
using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Flows.Probing;
using Clarion.Lab.Networks;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;
using Clarion.Primitives;
using Clarion.Speaker.Flows;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Flows;

/// <summary>Runs the node check and the path probes on each node of a network, in virtual time.</summary>
internal sealed class ProbingNodes(FlowNetwork lab) : IDisposable
{
    private const ushort GossipPort = 7946;

    private static readonly int[] NodeNumbers = [1, 2, 3];

    private static readonly ProbeKeys Keys = new([[1]]);

    private readonly Dictionary<int, PathProber> probers = [];
    private TunLinks? tunLinks;
    private Instant now = Instant.Zero;

    /// <summary>Probes until the given paths, and no others, have failed. Then applies the results.</summary>
    /// <param name="expectedFailures">Text such as <c>1>2 Blocked 0</c> for each path: nodes, state and size.</param>
    public async Task ProbeAsync(FlowService service, params string[] expectedFailures)
    {
        foreach (var number in NodeNumbers.Except(probers.Keys).ToList())
            probers[number] = await RunAsync(number, () => new PathProber(lab.Address.Family, GossipPort, Keys));
        await ApplyAsync(service);
        await Wait.UntilAsync(
            async () =>
            {
                await RunProbeRoundAsync();
                return GetUnverifiedPaths().SequenceEqual(expectedFailures);
            },
            () => Task.FromResult(string.Join(", ", GetUnverifiedPaths())));
        await ApplyAsync(service);
    }

    /// <summary>Replaces the gossip keys of a node.</summary>
    public void SetKeys(int number, params byte[][] secrets) => probers[number].SetKeys(new ProbeKeys(secrets));

    /// <summary>Sends probes with a wrong key to a node, and returns how many frames reach its socket.</summary>
    public async Task<uint> FloodAsync(int number, int count)
    {
        var destination = new IPEndPoint(GetAddress(number).ToIPAddress(), GossipPort);
        using var attacker = await lab.Network.RemoteClient.CreateSocketAsync(
            destination.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        var payload = new byte[ProbeMessage.Length];
        new ProbeMessage(ProbeKind.Small, 1, GetAddress(3), GetAddress(number)).Write(payload, new ProbeKeys([[9]]));
        var socket = (PacketSocket)probers[number].Socket;
        _ = socket.ReadStatistics();
        for (var i = 0; i < count; i++)
            await attacker.SendToAsync(payload, destination);
        return socket.ReadStatistics().Received;
    }

    /// <summary>Moves the nodes' InternalIPs to layer 3 links. Clients still arrive on eth0.</summary>
    public async Task MoveToLayer3LinksAsync()
    {
        tunLinks = new TunLinks(GetLayer3Address);
        foreach (var number in NodeNumbers)
            await tunLinks.AddAsync(lab.Network.Nodes[number - 1], number);
    }

    public void Dispose()
    {
        foreach (var prober in probers.Values)
            prober.Dispose();
        tunLinks?.Dispose();
    }

    private static NodeName GetName(int number) => new(LabNetwork.GetNodeName(number));

    private async Task ApplyAsync(FlowService service)
    {
        var nodes = NodeNumbers.Select(
            number => new FlowNode(GetName(number), [GetAddress(number)], new NodeFlowReport(FlowReason.Stable)));
        FlowPlan[] plans = [FlowPlan.Create(service, [.. nodes])];
        foreach (var number in NodeNumbers)
            Assert.Equal(Errno.None, await RunAsync(number, () => Apply(number, plans)));
    }

    private Errno Apply(int number, FlowPlan[] plans)
    {
        var node = NodeCheck.Run([GetAddress(number)], "eth0")
            .CreateNetwork(GetName(number), lab.Address.Family, NodeNumbers.Select(GetAddress))!;
        var carriers = node.GetOtherCarriers(plans).Select(carrier => carrier.Address).ToList();
        var pending = carriers.Select(carrier => KeyValuePair.Create(carrier, new PathStatus(PathState.Pending)));
        node = node with { Paths = probers[number].Statuses.UnionBy(pending, path => path.Key).ToDictionary() };
        var targets = carriers.Select(
            carrier => ProbeTarget.Create(node, carrier, RouteMtu.Find(carrier, out _)!.Value));
        probers[number].SetPlan(ProbePlan.Create(node, plans, [.. targets])!, now);
        return FlowDataPlane.Apply(node, plans, 0);
    }

    /// <summary>Lets each node send its probes, acknowledge those of the others, and receive its acks.</summary>
    private async Task RunProbeRoundAsync()
    {
        now += ProbedPath.GetInterval(NodeNumbers.Length);
        for (var step = 0; step < 4; step++)
        {
            foreach (var (number, prober) in probers)
            {
                await RunAsync(number, () =>
                {
                    prober.Poll(now);
                    return true;
                });
            }
        }
    }

    private IEnumerable<string> GetUnverifiedPaths() =>
        from prober in probers
        from path in prober.Value.Statuses
        where path.Value.State != PathState.Verified
        let carrier = NodeNumbers.Single(number => GetAddress(number) == path.Key)
        select $"{prober.Key}>{carrier} {path.Value.State} {path.Value.Bytes}";

    private Task<T> RunAsync<T>(int number, Func<T> function) => lab.Network.Nodes[number - 1].RunAsync(function);

    private IpAddress GetAddress(int number) =>
        tunLinks is null ? lab.GetNodeAddress(number) : GetLayer3Address(number);

    private IpAddress GetLayer3Address(int number) => lab.SelectAddress($"10.9.0.{number}", $"fd00:9::{number}");
}
