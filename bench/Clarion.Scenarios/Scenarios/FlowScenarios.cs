using System.Globalization;
using System.Net.Sockets;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;
using Clarion.Testing.Routers;
using Clarion.Tests.Network.Flows;

namespace Clarion.Scenarios.Scenarios;

/// <summary>Measures how many connections stable flows preserve, and their cost per packet.</summary>
internal static class FlowScenarios
{
    private const int ConnectionCount = 1000;
    private const int Rounds = 30;
    private const int Batches = 50;
    private const int PacketsPerBatch = 50;

    /// <summary>How long to wait for a new address's owner to finish its 4.4 s of gratuitous ARP broadcasts.</summary>
    private static readonly TimeSpan AnnouncementTime = TimeSpan.FromSeconds(6);

    private static readonly int Runs =
        int.Parse(Environment.GetEnvironmentVariable("FLOW_RUNS") ?? "10", CultureInfo.InvariantCulture);

    /// <param name="proxyMode">The kube-proxy mode.</param>
    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(
        string proxyMode, CancellationToken cancellation)
    {
        await using var cluster = await BenchmarkCluster.StartAsync(["--proxy", proxyMode], cancellation);
        await using var router = new FrrRouter($"{LabFolder.Prefix}router");
        await router.StartAsync(Router.ReadFrrExampleForCluster(), cancellation);
        var setup = new StableFlowsSetup(cluster.Lab, router, cancellation);
        await setup.SetUpAsync();
        var runs = new List<((int Stable, int Plain) Broken, string CarrierFailure)>();
        while (runs.Count < Runs)
        {
            // Flush the conntrack entries of broken connections. Otherwise, a new connection from the same port would
            // match a stale entry and go to an old pod.
            foreach (var node in cluster.Lab.Nodes)
                await node.CreateCommand("conntrack", "-D", "-d", StableFlowsSetup.PlainAddress).RunAsync(cancellation);
            runs.Add((await setup.DisruptAsync(ConnectionCount, ConnectionCount),
                await PowerOffCarrierAsync(cluster.Lab, setup, cancellation)));
            await Console.Error.WriteLineAsync($"run {runs.Count} of {Runs}: {runs[^1]}");
        }

        return
        [
            new BenchmarkResult(
                $"{proxyMode}: node drained, undrained, powered off and booted: connections broken of "
                    + $"{ConnectionCount}, per run",
                string.Join(", ", runs.Select(run => run.Broken.Stable)), "0"),
            new BenchmarkResult($"{proxyMode}: same faults without stable flows",
                string.Join(", ", runs.Select(run => run.Broken.Plain)), "-"),
            new BenchmarkResult("node with a pod powered off: connections broken/connections to that pod, per run",
                string.Join(", ", runs.Select(run => run.CarrierFailure)), "equal"),
            .. await new FlowFaults(cluster.Lab, setup, cancellation).MeasureAsync(ConnectionCount),
        ];
    }

    /// <summary>
    /// Measures how evenly clients are spread over the nodes. Each run uses a new Service and new clients.
    /// </summary>
    public static async Task<IEnumerable<BenchmarkResult>> MeasureSpreadAsync(CancellationToken cancellation)
    {
        await using var cluster = await BenchmarkCluster.StartAsync([], cancellation);
        await cluster.Lab.RunShellAsync("kubectl apply -k deploy/stable-flows", cancellation);
        await cluster.Clarion.WaitUntilReadyAsync(cancellation);
        await cluster.AddPoolAndWebServerAsync(cancellation);
        var shares = new List<int>();
        while (shares.Count < Runs)
        {
            var name = $"s{shares.Count}";
            var address = $"{BenchmarkCluster.AddressPrefix}{101 + shares.Count}";
            await cluster.Api.CreateServiceAsync(name, address, allocateNodePorts: true, cancellation);
            await cluster.Lab.RunShellAsync(
                $"kubectl annotate -n bench svc/{name} clarion-lb.dev/{{stable-flows,spread}}=true", cancellation);
            await using var clients = await LanClients.CreateAsync(cancellation);
            await clients.GetLargestShareAsync(address, cancellation);
            await Task.Delay(AnnouncementTime, TimeProvider.System, cancellation);
            shares.Add(await clients.GetLargestShareAsync(address, cancellation));
        }

        return [new BenchmarkResult(
            "12 clients, 3 nodes: clients on the busiest node, per run", string.Join(", ", shares), "<= 6")];
    }

    /// <summary>
    /// Measures the cost of forwarding a packet through another node. Between network namespaces, a packet is delivered
    /// entirely within the sender's system call. A detour through node 3 therefore lengthens that call by the
    /// processing time on node 3 plus one more pass through the switch.
    /// </summary>
    public static async Task<IEnumerable<BenchmarkResult>> MeasureCostAsync(CancellationToken cancellation)
    {
        await using var lab = new FlowNetwork(
            await LabNetwork.BuildAsync($"bench{Environment.ProcessId}", 3), IpFamily.IPv4);
        await lab.ApplyAsync(lab.CreateService("r--"));
        await lab.OpenPodSocketAsync(1, SocketType.Dgram);
        await lab.Network.Nodes[2].RunIpAsync($"route add {lab.Address} via {LabAddresses.Node(1)}");
        await lab.Network.Nodes[2].SetSysctlsAsync(
            ("ipv4/conf/all/send_redirects", "0"), ("ipv4/conf/eth0/send_redirects", "0"));
        var client = await lab.ConnectAsync(SocketType.Dgram, cancellation);
        // The last path is the baseline. Its rules match another address, which keeps connection tracking on, as
        // kube-proxy's rules do.
        (int IngressNode, int AddressOffset)[] paths = [(1, 0), (3, 0), (3, 1)];
        double[] minNanoseconds = [.. paths.Select(_ => double.MaxValue)];
        foreach (var (i, path) in Enumerable.Repeat(paths.Index(), Rounds).SelectMany(round => round))
        {
            await lab.SetIngressNodeAsync(path.IngressNode);
            await lab.ApplyAsync(3, lab.CreateService("r--", path.AddressOffset));
            minNanoseconds[i] = Math.Min(minNanoseconds[i], MeasureNanosecondsPerPacket(client));
        }

        var forwardedNanoseconds = minNanoseconds[1] - minNanoseconds[0];
        var routedNanoseconds = minNanoseconds[2] - minNanoseconds[0];
        var measured =
            $"{forwardedNanoseconds:0} ns; {routedNanoseconds:0} ns: {forwardedNanoseconds / routedNanoseconds:0.0} x";
        return [new BenchmarkResult("cost per packet: forwarded by stable flows; plainly routed", measured, "<= 2 x")];
    }

    private static async Task<string> PowerOffCarrierAsync(
        LabCluster cluster, StableFlowsSetup setup, CancellationToken cancellation)
    {
        var node = cluster.Nodes[1];
        await node.CreateCommand("conntrack", "-D", "-d", StableFlowsSetup.StableAddress).RunAsync(cancellation);
        await using var connections = await setup.OpenAsync(StableFlowsSetup.StableAddress, ConnectionCount);
        var podConnections = await node.CreateCommand(
            "sh", "-c", $"conntrack -L -d {StableFlowsSetup.StableAddress} | grep -c ESTABLISHED")
            .RunOrThrowAsync(cancellation);
        var brokenCount = await setup.WhilePoweredOffAsync(node, () => connections.CountBrokenAsync(cancellation));
        // Unlike a real node, a simulated node keeps its conntrack entries across a power cycle.
        await node.CreateCommand("conntrack", "-D", "-d", StableFlowsSetup.StableAddress).RunAsync(cancellation);
        return $"{brokenCount}/{podConnections}";
    }

    /// <summary>
    /// Returns the time per packet in the fastest batch, because other processes disturbed that batch the least.
    /// </summary>
    private static double MeasureNanosecondsPerPacket(Socket client)
    {
        var packet = new byte[64];
        var minNanoseconds = double.MaxValue;
        for (var batch = 0; batch < Batches; batch++)
        {
            var startedAt = TimeProvider.System.GetTimestamp();
            for (var i = 0; i < PacketsPerBatch; i++)
                client.Send(packet);
            minNanoseconds = Math.Min(
                minNanoseconds, TimeProvider.System.GetElapsedTime(startedAt).TotalNanoseconds / PacketsPerBatch);
        }

        return minNanoseconds;
    }
}
