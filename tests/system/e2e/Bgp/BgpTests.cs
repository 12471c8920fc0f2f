using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Bgp;

/// <summary>
/// Checks that nodes advertise Services to a BGP router and that a client behind the router reaches them.
/// </summary>
[SecondCluster]
public sealed class BgpTests(ClusterFixture fixture) : RoutedTest(fixture)
{
    [Trait("level", "full")]
    [Fact]
    public async Task MetalLB_BGP_tutorial_with_a_ConfigMap_works_unchanged()
    {
        await Clarion.UninstallAsync(Cancellation);
        await Clarion.InstallAsync(Cancellation);
        await Apply(
            """
            apiVersion: v1
            kind: ConfigMap
            metadata:
              namespace: metallb-system
              name: config
            data:
              config: |
                peers:
                - peer-address: 10.89.0.1
                  peer-asn: 64501
                  my-asn: 64500
                address-pools:
                - name: default
                  protocol: bgp
                  addresses:
                  - 192.168.10.0/24
            """);
        await RunShell(
            $"kubectl create deploy page -n default --image={WebServerImage.Name} --replicas=3 "
            + "&& kubectl expose deploy page -n default --type=LoadBalancer --port=80");

        await WaitForNextHops(ServiceAddress, $"{Node1} {Node2} {Node3}");
        var hostnames = new HashSet<string>();
        // The routes appear as soon as one pod is ready. kube-proxy may add the other pods later.
        await Eventually.WaitUntilAsync(
            "all three pods have responded", TimeSpan.FromSeconds(60),
            async _ =>
            {
                hostnames.Add((await WaitForResponse(RemoteClient, ServiceAddress)).Split('\n')[0]);
                return hostnames;
            },
            respondingPods => respondingPods.Count == 3, Cancellation);
        await WaitForOutput(
            $"{Node1} Established 1, {Node2} Established 1, {Node3} Established 1",
            "clarion bgp sessions -o json | python3 -c 'import json, sys; print(\", \".join(\"{node} {state} "
            + "{routesSent}\".format(**each) for each in json.load(sys.stdin)[\"sessions\"]))'");
        await WaitForOutput(
            $"{Node1} peer1,{Node2} peer1,{Node3} peer1",
            "kubectl get servicebgpstatus -n metallb-system -o json | python3 -c 'import json, sys; print(\",\".join("
            + "sorted(i[\"status\"][\"node\"] + \" \" + \" \".join(i[\"status\"][\"peers\"]) for i in "
            + "json.load(sys.stdin)[\"items\"])))'");
    }

    [Fact]
    public async Task Router_table_follows_changes_to_pods_peers_nodes_and_Services()
    {
        await ExposeWebServer("Local");
        await ApplyPeer("holdTime: 3s");
        await WaitForNextHops(ServiceAddress, Node1);
        await WaitForNextHops("2001:db8:10::", Node1);
        Assert.Contains("RemoteAddr: ::ffff:192.168.50.2\n", await WaitForResponse(RemoteClient, ServiceAddress),
            StringComparison.Ordinal);
        await WaitForResponse(RemoteClient, "[2001:db8:10::]");

        await MoveWebServerTo(Node2);
        await WaitForNextHops(ServiceAddress, Node2);
        await WaitForResponse(RemoteClient, ServiceAddress);

        await RunShell("kubectl patch svc page -n default -p '{\"spec\": {\"externalTrafficPolicy\": \"Cluster\"}}'");
        await WaitForNextHops(ServiceAddress, $"{Node1} {Node2} {Node3}");

        await WaitForOutput(
            $"Node {Node1} is drained. After maintenance, run \"clarion undrain {Node1}\".", $"clarion drain {Node1}");
        await WaitForNextHops(ServiceAddress, $"{Node2} {Node3}");
        await RunShell($"clarion undrain {Node1}");
        await WaitForNextHops(ServiceAddress, $"{Node1} {Node2} {Node3}");

        await RunShell(
            "kubectl patch bgppeer router -n metallb-system --type merge "
            + "-p '{\"spec\": {\"nodeSelectors\": [{\"matchExpressions\": "
            + "[{\"key\": \"kubernetes.io/hostname\", \"operator\": \"NotIn\", \"values\": [\"" + Node1 + "\"]}]}]}}'");
        await WaitForNextHops(ServiceAddress, $"{Node2} {Node3}");

        if (!ExternalCluster.IsUsed)
            await VerifyFailoverAfterThirdNodeCrashes();

        await RunShell("kubectl delete svc page -n default");
        await WaitForNextHops(ServiceAddress, "");
    }

    [Fact]
    public async Task Nodes_reject_traffic_to_unserved_ports_only_while_the_option_is_set()
    {
        await ExposeWebServer("Local");
        await ApplyPeer("holdTime: 3s");
        await WaitForNextHops(ServiceAddress, Node1);
        await RunShell(Guide.FindBlock("--drop-unserved", "guides/bgp.md"));
        await RunShell("kubectl rollout status -n metallb-system ds/speaker --timeout=110s");
        await WaitForUnreachableRoutes(
            "unreachable 192.168.10.0 proto static \nunreachable 2001:db8:10:: dev lo proto static");
        await WaitForResponse(RemoteClient, ServiceAddress);

        await Clarion.InstallAsync(Cancellation);
        await RunShell("kubectl rollout status -n metallb-system ds/speaker --timeout=110s");
        await WaitForUnreachableRoutes("");
        await WaitForResponse(RemoteClient, ServiceAddress);
    }

    private async Task VerifyFailoverAfterThirdNodeCrashes()
    {
        var speaker = await Clarion.GetSpeakerAsync(Cluster.Nodes[2], Cancellation);
        await using var newConnections = ConnectionGenerator.Start(RemoteClient, ServiceAddress);
        await LabCluster.PowerOffAsync(Cluster.Nodes[2], Cancellation);
        try
        {
            await WaitForNextHops(ServiceAddress, Node2);
            await WaitForResponse(RemoteClient, ServiceAddress);
            // Half of the new connections fail until the hold timer expires.
            Assert.InRange((await newConnections.StopAsync()).Refused, 1, 500);
        }
        finally
        {
            await LabCluster.BootAsync(Cluster.Nodes[2], CancellationToken.None);
        }

        await Clarion.WaitForRestartAsync(speaker, timeoutSeconds: 60, Cancellation);
    }

    /// <summary>
    /// Waits until the first node's routing table for unserved ports starts with these routes. An empty string waits
    /// until the table has no unreachable route.
    /// </summary>
    private Task<string> WaitForUnreachableRoutes(string routes) => Eventually.WaitUntilAsync(
        $"{Node1} has these unreachable routes: {routes}", TimeSpan.FromSeconds(30),
        async token => (await Cluster.Nodes[0].CreateCommand(
            "bash", "-c", "ip route show table 17900; ip -6 route show table 17900").RunAsync(token)).Output,
        output => routes.Length == 0
            ? !output.Contains("unreachable", StringComparison.Ordinal)
            : output.StartsWith(routes, StringComparison.Ordinal),
        Cancellation);
}
