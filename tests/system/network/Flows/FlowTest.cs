using System.Net.Sockets;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Clarion.Tests.Network.Lab;

namespace Clarion.Tests.Network.Flows;

/// <summary>
/// The base class for stable flow tests. Each node has a pod that echoes every request, with each byte replaced by the
/// node's number.
/// </summary>
public abstract class FlowTest(IpFamily family, bool hasSplitSubnets = false) : IAsyncLifetime
{
    private readonly CancellationTokenSource timeout = new(LabProgram.StartupTimeout);
    private readonly List<Task> podTasks = [];

    internal FlowNetwork Lab { get; private set; } = null!;

    internal ProbingNodes Probes { get; private set; } = null!;

    protected CancellationToken Cancellation => timeout.Token;

    protected string Table => family == IpFamily.IPv4 ? "ip clarion" : "ip6 clarion";

    public async ValueTask InitializeAsync()
    {
        Lab = new FlowNetwork(await LabNetwork.BuildAsync(await LabProgram.CreateNameAsync(), 3), family);
        Probes = new ProbingNodes(Lab);
        if (hasSplitSubnets)
            await Lab.SplitSubnetsAsync();
        for (byte node = 1; node <= 3; node++)
        {
            podTasks.Add(AcceptAsync(await Lab.OpenPodSocketAsync(node, SocketType.Stream), node));
            podTasks.Add(RespondAsync(await Lab.OpenPodSocketAsync(node, SocketType.Dgram), node));
        }

        await Lab.SetIngressNodeAsync(3);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await timeout.CancelAsync();
        await Task.WhenAll(podTasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        timeout.Dispose();
        Probes?.Dispose();
        if (Lab is not null)
            await Lab.DisposeAsync();
    }

    /// <summary>Opens enough flows that every node with slots receives some.</summary>
    protected async Task<List<Socket>> OpenFlowsAsync(SocketType type)
    {
        var flows = new List<Socket>();
        while (flows.Count < 60)
            flows.Add(await Lab.ConnectAsync(type, Cancellation));
        return flows;
    }

    /// <summary>Sends a request on each flow and returns the number of the responding node for each flow.</summary>
    protected async Task<List<int>> GetRespondersAsync(IEnumerable<Socket> flows, int length = 1)
    {
        var nodes = new List<int>();
        var bytes = new byte[length];
        foreach (var flow in flows)
        {
            await flow.SendAsync(bytes, Cancellation);
            for (var received = 0; received < length;)
                received += await flow.ReceiveAsync(bytes, Cancellation);
            nodes.Add(bytes[0]);
        }

        return nodes;
    }

    /// <summary>Moves the UDP pod of node 2 behind a link with the given MTU.</summary>
    protected async Task LowerPodMtuAsync(int mtu)
    {
        var pod = await Lab.MovePodBehindLinkAsync(mtu);
        podTasks.Add(RespondAsync(await Lab.OpenPodSocketAsync(2, SocketType.Dgram, pod), 2));
    }

    protected Task<string> RunNftAsync(int node, string command) =>
        Tool.RunAsync(Lab.Network.Nodes[node - 1].WrapCommand("nft", "--handle", command));

    private async Task AcceptAsync(Socket listener, byte node)
    {
        listener.Listen();
        var connections = new List<Task>();
        while (true)
            connections.Add(RespondAsync(await listener.AcceptAsync(Cancellation), node));
    }

    private async Task RespondAsync(Socket podSocket, byte node)
    {
        using var socket = podSocket;
        var bytes = new byte[8192];
        while (await socket.ReceiveFromAsync(bytes, socket.LocalEndPoint!, Cancellation)
            is { ReceivedBytes: > 0 } received)
        {
            Array.Fill(bytes, node);
            await socket.SendToAsync(bytes.AsMemory(0, received.ReceivedBytes), received.RemoteEndPoint, Cancellation);
        }
    }
}
