using Clarion.Testing.Clusters;
using Clarion.Testing.Routers;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Bgp;

/// <summary>
/// The base class of tests in which nodes advertise a web server to a BGP router, and a client behind the router
/// connects to it.
/// </summary>
public abstract class RoutedTest(ClusterFixture fixture) : ClusterTest(fixture)
{
    /// <summary>The timeout exceeds the speaker's maximum ConnectRetry backoff of 60 s.</summary>
    private static readonly TimeSpan NextHopTimeout = TimeSpan.FromSeconds(90);

    /// <summary>The load balancer IP of the web server.</summary>
    protected const string ServiceAddress = "192.168.10.0";

    /// <summary>
    /// The FRR instance on the router. Each test restarts it with the example configuration from
    /// docs/guides/bgp-routers.md.
    /// </summary>
    protected FrrRouter Frr { get; } = new($"{LabFolder.Prefix}router");

    /// <summary>
    /// The objects that all tests share. The web server has a preStop hook, so it keeps serving for a while after its
    /// pod starts to terminate, as a production workload would.
    /// </summary>
    private string Manifest =>
        $$$"""
        apiVersion: metallb.io/v1beta1
        kind: BFDProfile
        metadata: {name: standard, namespace: metallb-system}
        ---
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: routed, namespace: metallb-system}
        spec: {addresses: [192.168.10.0/24, "2001:db8:10::/112"]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BGPAdvertisement
        metadata: {name: routed, namespace: metallb-system}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: page, namespace: default}
        spec:
          replicas: 1
          selector: {matchLabels: {app: page}}
          template:
            metadata: {labels: {app: page}}
            spec:
              nodeName: {{{Node1}}}
              containers:
              - name: page
                image: {{{WebServerImage.Name}}}
                resources: {requests: {cpu: 100m} }
                lifecycle: {preStop: {sleep: {seconds: 20} }}
        """;

    protected override async Task PrepareAsync()
    {
        await Clarion.InstallAsync(Cancellation);
        // The previous test's peer stays in effect for a grace period. Its sessions would restart during this test.
        await WaitForOutput(
            "", "kubectl get speakerreports -n metallb-system -o 'jsonpath={.items[*].bgp.sessions[*].peer}'", 90);
        await Frr.StartAsync(Router.ReadFrrExampleForCluster(), Cancellation);
    }

    protected override async Task CleanUpAsync()
    {
        await Frr.DisposeAsync();
        // Deleting the pod by force skips its preStop hook.
        await RunShell(
            """
            kubectl delete --ignore-not-found -n default deploy/page svc/page
            kubectl delete pod -n default -l app=page --force --grace-period=0
            kubectl delete --ignore-not-found -n metallb-system configmap/config bgppeer/router bfdprofile/standard \
                ipaddresspool/routed bgpadvertisement/routed
            """);
    }

    /// <summary>
    /// Creates a web server on the first node, and the objects needed to advertise it, except for the BGPPeer.
    /// </summary>
    protected async Task ExposeWebServer(string trafficPolicy)
    {
        await Apply(
            $$"""
            {{Manifest}}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: page, namespace: default}
            spec:
              type: LoadBalancer
              externalTrafficPolicy: {{trafficPolicy}}
              ipFamilyPolicy: RequireDualStack
              selector: {app: page}
              ports: [{port: 80}]
            """);
    }

    protected Task<string> ApplyPeer(string options) => Apply(
        $$"""
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: router, namespace: metallb-system}
        spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.89.0.1, dualStackAddressFamily: true, {{options}}}
        """);

    protected async Task MoveWebServerTo(string node)
    {
        await RunShell(
            "kubectl patch -n default deploy/page --type=merge -p "
            + "'{\"spec\": {\"template\": {\"spec\": {\"nodeName\": \"" + node + "\"}}}}'");
        await RunShell("kubectl rollout status -n default deploy/page --timeout=120s");
    }

    /// <summary>Returns the next hops of an address in the router's kernel routing table.</summary>
    protected Task<IReadOnlyList<string>> GetNextHops(string address) =>
        Frr.GetNextHopsAsync(address, Cancellation);

    /// <summary>
    /// Waits until the router's next hops for an address are these nodes (sorted names, separated by spaces).
    /// </summary>
    protected async Task WaitForNextHops(string address, string nodes)
    {
        var nodeNamesByAddress = Cluster.Nodes.SelectMany(
            (_, i) => new[] { $"10.89.0.{11 + i}", $"fd89::{11 + i}" }, (node, hop) => (hop, node.Name)).ToDictionary();
        await Eventually.WaitUntilAsync(
            $"the router's next hops for {address} are: {nodes}", NextHopTimeout,
            async _ => string.Join(' ', (await GetNextHops(address))
                .Select(hop => nodeNamesByAddress.GetValueOrDefault(hop, hop)).Order(StringComparer.Ordinal)),
            actual => actual == nodes, Cancellation);
    }
}
