using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Bgp;

/// <summary>
/// Checks how changes to nodes, speakers, pods and configuration affect clients behind the router. Some clients stream
/// data over long-lived connections, and one client opens a new connection every 10 ms.
/// </summary>
[SecondCluster]
public sealed class RoutedTrafficTests(ClusterFixture fixture) : RoutedTest(fixture)
{
    private const int StreamingConnectionCount = 200;
    private const string GracefulRestart = "enableGracefulRestart: true, ";

    private string AllNodes => $"{Node1} {Node2} {Node3}";

    [Fact]
    public async Task Replacing_all_speakers_keeps_the_sessions_and_all_traffic_with_BFD()
    {
        await AdvertiseService("Cluster", AllNodes);
        var connections = await GetBgpConnections();

        await AssertNoDisruptionDuring(async () =>
        {
            await ReplaceSpeakers();
            await WaitForNextHopsAndBfd(AllNodes);
        });

        Assert.Equal(connections, await GetBgpConnections());
    }

    [Trait("level", "full")]
    [Fact]
    public async Task Default_peer_keeps_its_sessions_in_a_rollout_and_restarts_them_one_at_a_time_after_an_edit()
    {
        await ExposeWebServer("Cluster");
        await ApplyPeer("");
        await WaitForNextHops(ServiceAddress, AllNodes);
        foreach (var node in Cluster.Nodes)
            await WaitForResponse(node, ServiceAddress);
        var connections = await GetBgpConnections();

        await AssertNoDisruptionDuring(ReplaceSpeakers);
        Assert.Equal(connections, await GetBgpConnections());

        var minimumCount = await GetMinimumNextHopCountDuring(async () =>
        {
            await ApplyPeer("holdTime: 9s");
            await WaitForOutput("3", "clarion bgp neighbors -o yaml | grep -c 'holdTimeSeconds: 9$'", 60);
        });
        Assert.InRange(minimumCount, 2, 3);
    }

    [Fact]
    [NeedsLabCluster]
    public async Task Speaker_crash_during_an_API_server_outage_does_not_disrupt_traffic_with_graceful_restart()
    {
        await AdvertiseService("Cluster", AllNodes, GracefulRestart);
        var speaker = await Clarion.GetSpeakerAsync(Cluster.Nodes[2], Cancellation);
        await WaitForCurrentSnapshots([speaker]);
        await AssertNoDisruptionDuring(async () =>
        {
            await Cluster.ApiServer.StopAsync(Cancellation);
            try
            {
                await LabCluster.KillContainerAsync(speaker.ContainerId, Cancellation);
                await Task.Delay(TimeSpan.FromSeconds(10), TimeProvider.System, Cancellation);
            }
            finally
            {
                await Cluster.ApiServer.StartAsync(CancellationToken.None);
            }
        });
    }

    [Fact]
    public async Task BGPPeer_change_that_restarts_all_sessions_does_not_disrupt_traffic_with_graceful_restart()
    {
        await AdvertiseService("Cluster", AllNodes, GracefulRestart);
        await AssertNoDisruptionDuring(async () =>
        {
            await RunShell(
                "kubectl patch bgppeer router -n metallb-system --type merge "
                + "-p '{\"spec\": {\"dualStackAddressFamily\": false}}'");
            await WaitForNextHops("2001:db8:10::", "");
            await WaitForOutput("0", "clarion bgp neighbors -o yaml | grep -c -e '- IPv6' || true", 60);
            await WaitForNextHopsAndBfd(AllNodes);
        });
    }

    [Fact]
    public async Task Drain_command_breaks_only_rehashed_connections_and_survives_the_replacement_of_all_speakers()
    {
        await AdvertiseService("Cluster", AllNodes);
        var (results, brokenCount) = await MeasureTrafficDuring(async () =>
        {
            await RunShell($"clarion drain {Node2}");
            await WaitForNextHops(ServiceAddress, $"{Node1} {Node3}");
        });
        Assert.Equal(0, results.Refused);
        // The router uses hash-threshold ECMP (RFC 2992, section 2.2), and FRR does not sort its next hops, so the
        // drained node can be in any position. Removing the middle one of three next hops moves a third of the flows.
        // Removing the first or last moves half. The tolerance is six standard deviations.
        var tolerance = 6 * Math.Sqrt(StreamingConnectionCount * 0.5 * 0.5);
        Assert.InRange(brokenCount, 0, (StreamingConnectionCount * 0.5) + tolerance);

        await AssertNoDisruptionDuring(async () =>
        {
            await ReplaceSpeakers();
            await WaitForNextHops(ServiceAddress, $"{Node1} {Node3}");
        });

        await using var afterUndrain = ConnectionGenerator.Start(RemoteClient, ServiceAddress);
        await RunShell($"clarion undrain {Node2}");
        await WaitForNextHopsAndBfd(AllNodes);
        Assert.Equal(0, (await afterUndrain.StopAsync()).Refused);
    }

    [Fact]
    [NeedsLabCluster]
    public async Task New_connections_fail_only_until_BFD_detects_a_dead_node_and_not_when_it_recovers()
    {
        await AdvertiseService("Cluster", AllNodes);
        ConnectionResults results;
        try
        {
            await using var newConnections = ConnectionGenerator.Start(RemoteClient, ServiceAddress);
            await LabCluster.PowerOffAsync(Cluster.Nodes[2], Cancellation);
            await WaitForNextHops(ServiceAddress, $"{Node1} {Node2}");
            results = await newConnections.StopAsync();
        }
        finally
        {
            await LabCluster.BootAsync(Cluster.Nodes[2], CancellationToken.None);
        }

        // About 30 connections fail in the second that BFD needs. Without BFD, the 90 s hold time would apply.
        Assert.InRange(results.Refused, 1, 300);
        // After the boot, kube-proxy starts with the kubelet and is ready seconds before the speaker. This matters
        // because the speaker's boot delay does not apply in the lab: all nodes report the uptime of the host machine.
        await using var afterRecovery = ConnectionGenerator.Start(RemoteClient, ServiceAddress);
        await WaitForNextHopsAndBfd(AllNodes);
        Assert.Equal(0, (await afterRecovery.StopAsync()).Refused);
    }

    [Fact]
    public async Task Last_pod_stays_reachable_while_it_terminates()
    {
        await AdvertiseService("Local", Node1);
        await AssertNoDisruptionDuring(async () =>
        {
            await RunShell("kubectl scale -n default deploy/page --replicas=0");
            await WaitForOutput(
                "true true", "kubectl get endpointslice -n default -l kubernetes.io/service-name=page -o jsonpath="
                + "'{.items[0].endpoints[0].conditions.terminating} {.items[0].endpoints[0].conditions.serving}'");
            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, Cancellation);
        });
        await RunShell("kubectl delete pod -n default -l app=page --force --grace-period=0");
        await WaitForNextHops(ServiceAddress, "");
    }

    [Fact]
    public async Task Old_node_keeps_its_route_until_the_pod_that_has_moved_stops_serving()
    {
        await AdvertiseService("Local", Node1);
        var (results, _) = await MeasureTrafficDuring(async () =>
        {
            await MoveWebServerTo(Node2);
            await WaitForNextHops(ServiceAddress, $"{Node1} {Node2}");
        });
        Assert.Equal(0, results.Refused);
        await WaitForNextHops(ServiceAddress, Node2);
    }

    private async Task AdvertiseService(string trafficPolicy, string nodes, string peerFields = "")
    {
        await ExposeWebServer(trafficPolicy);
        await ApplyPeer($"{peerFields}bfdProfile: standard");
        await WaitForNextHopsAndBfd(nodes);
        // Connections are refused until kube-proxy has programmed the endpoint. With the policy Local, kube-proxy 1.31
        // drops the requests of a node that is no next hop (https://github.com/kubernetes/kubernetes/issues/131765).
        foreach (var node in Cluster.Nodes.Where(node => nodes.Split(' ').Contains(node.Name)))
            await WaitForResponse(node, ServiceAddress);
    }

    /// <summary>Waits until the router's next hops are these nodes and all three BFD sessions are up.</summary>
    private async Task WaitForNextHopsAndBfd(string nodes)
    {
        await WaitForNextHops(ServiceAddress, nodes);
        await WaitForOutput("3", "clarion bgp sessions -o yaml | grep -c 'bfd: Up'", 30);
    }

    private async Task ReplaceSpeakers()
    {
        await RunShell("kubectl rollout restart -n metallb-system ds/speaker");
        await RunShell("kubectl rollout status -n metallb-system ds/speaker --timeout=110s");
        await Clarion.WaitUntilReadyAsync(Cancellation);
    }

    /// <summary>Runs an action while clients send traffic.</summary>
    /// <returns>The results of the new connections, and the number of long-lived connections that broke.</returns>
    private async Task<(ConnectionResults NewConnections, int BrokenCount)> MeasureTrafficDuring(Func<Task> action)
    {
        await using var streaming =
            await StreamingConnections.OpenAsync(RemoteClient, ServiceAddress, StreamingConnectionCount, Cancellation);
        await using var newConnections = ConnectionGenerator.Start(RemoteClient, ServiceAddress);
        await action();
        var results = await newConnections.StopAsync();
        var brokenCount = await streaming.CountBrokenAsync(Cancellation);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{results}; {brokenCount} of {StreamingConnectionCount} streaming connections broke. "
            + await streaming.DescribeClosedAsync());
        return (results, brokenCount);
    }

    /// <summary>
    /// Asserts that no connection fails and the number of next hops never drops while an action runs.
    /// </summary>
    private async Task AssertNoDisruptionDuring(Func<Task> action)
    {
        var initialNextHopCount = (await GetNextHops(ServiceAddress)).Count;
        var minimumCount = await GetMinimumNextHopCountDuring(async () =>
        {
            var (results, brokenCount) = await MeasureTrafficDuring(action);
            Assert.Equal((0, 0, 0), (results.Refused, results.Broken, brokenCount));
        });
        Assert.Equal(initialNextHopCount, minimumCount);
    }

    private async Task<int> GetMinimumNextHopCountDuring(Func<Task> action)
    {
        var running = action();
        var minimumCount = int.MaxValue;
        while (!running.IsCompleted)
            minimumCount = Math.Min(minimumCount, (await GetNextHops(ServiceAddress)).Count);
        await running;
        return minimumCount;
    }

    /// <summary>Returns the nodes' ends of the router's BGP connections.</summary>
    private async Task<string> GetBgpConnections()
    {
        var output = await RunShell(
            $"ip netns exec {LabFolder.Prefix}router ss -Htn state established sport = :179"
            + " | awk '{print $4}' | sort");
        Assert.Equal(3, output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        return output;
    }
}
