using System.Text.Json.Nodes;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Testing.Routers;
using Clarion.Testing.Waiting;

namespace Clarion.Soak;

/// <summary>
/// A cluster with Kubernetes' default node timeouts and one web server pod on every node. One Service announces the
/// pods in layer 2 mode, and another advertises them to an FRR router over BGP with BFD.
/// </summary>
internal sealed class SoakCluster(LabCluster lab, ApiSession api, FrrRouter router, CancellationToken cancellation)
{
    public const string Layer2Service = "layer2";
    public const string BgpService = "bgp";
    public const string Layer2Address = "10.89.0.250";

    private const string BgpAddress = "192.168.10.250";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private static readonly string Manifests =
        $$"""
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: lan, namespace: metallb-system}
        spec: {addresses: [10.89.0.101-10.89.0.250]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: lan, namespace: metallb-system}
        spec: {ipAddressPools: [lan]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: routed, namespace: metallb-system}
        spec: {addresses: [192.168.10.0/24]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BGPAdvertisement
        metadata: {name: routed, namespace: metallb-system}
        spec: {ipAddressPools: [routed]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BFDProfile
        metadata: {name: standard, namespace: metallb-system}
        ---
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: router, namespace: metallb-system}
        spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.89.0.1, bfdProfile: standard}
        ---
        apiVersion: v1
        kind: Namespace
        metadata: {name: bench}
        ---
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: page, namespace: bench}
        spec:
          selector: {matchLabels: {app: page} }
          template:
            metadata: {labels: {app: page} }
            spec: {containers: [{name: page, image: {{WebServerImage.Name}}, resources: {requests: {cpu: 100m} } }]}
        """;

    public LabCluster Lab { get; } = lab;

    public ApiSession Api { get; } = api;

    public Installation Clarion { get; } = new(lab) { ControllerCount = 2 };

    /// <summary>Starts the cluster, runs a scenario on it, and removes the cluster.</summary>
    public static async Task<T> RunAsync<T>(Func<SoakCluster, Task<T>> scenario, CancellationToken cancellation)
    {
        await using var lab = await LabCluster.StartAsync(["--default-node-timeouts"], cancellation, 3);
        await WebServerImage.PushAsync(cancellation);
        await LabCluster.PushImageAsync(Installation.Image, Installation.ImageArchive, cancellation);
        await using var router = new FrrRouter($"{LabFolder.Prefix}router");
        await router.StartAsync(Router.ReadFrrExampleForCluster(), cancellation);
        await lab.RunShellAsync(
            "helm install clarion deploy/chart -n metallb-system --create-namespace --wait "
            + "--set controller.removeDeadEndpoints=true", cancellation);

        using var api = ApiSession.Open(LabCluster.Kubeconfig);
        var cluster = new SoakCluster(lab, api, router, cancellation);
        await cluster.Clarion.WaitUntilReadyAsync(cancellation);
        await lab.ApplyAsync(Manifests, cancellation);
        await api.CreateServiceAsync(Layer2Service, Layer2Address, allocateNodePorts: true, cancellation);
        await api.CreateServiceAsync(BgpService, BgpAddress, allocateNodePorts: true, cancellation);
        return await scenario(cluster);
    }

    /// <summary>Waits until all nodes and pods serve both Services and all BFD sessions are up.</summary>
    /// <exception cref="TimeoutException">The cluster did not recover.</exception>
    public async Task WaitUntilServingAsync()
    {
        var nodeCount = Lab.Nodes.Count;
        await Clarion.WaitUntilReadyAsync(cancellation);
        await WaitForReadyEndpointsAsync(nodeCount);
        await Eventually.WaitUntilAsync(
            $"the router has {nodeCount} next hops", WaitTimeout, token => router.GetNextHopsAsync(BgpAddress, token),
            hops => hops.Count == nodeCount, cancellation);
        await Eventually.WaitUntilAsync(
            "BFD is up on all nodes", WaitTimeout,
            token => Lab.RunShellAsync("clarion bgp sessions -o yaml | grep -c 'bfd: Up'", token),
            count => count.Trim() == $"{nodeCount}", cancellation);
        await Eventually.WaitUntilAsync(
            "no connection fails", WaitTimeout,
            token => SendTrafficDuringAsync(() => Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System, token)),
            traffic => traffic.Layer2.Failed + traffic.Bgp.Failed == 0, cancellation);
    }

    /// <summary>Waits until the layer 2 Service has exactly this many ready endpoints.</summary>
    public Task WaitForReadyEndpointsAsync(int count) => Eventually.WaitUntilAsync(
        $"the Service has {count} ready endpoints", WaitTimeout, CountReadyEndpointsAsync, actual => actual == count,
        cancellation);

    /// <summary>Opens a connection to each Service every 10 ms while an action runs.</summary>
    public async Task<TrafficResults> SendTrafficDuringAsync(Func<Task> action)
    {
        await using var layer2 = ConnectionGenerator.Start(Lab.Client, Layer2Address);
        await using var bgp = ConnectionGenerator.Start(Lab.RemoteClient, BgpAddress);
        await action();
        var results = await Task.WhenAll(layer2.StopAsync(), bgp.StopAsync());
        return new TrafficResults(results[0], results[1]);
    }

    /// <summary>
    /// Boots a node with new pods. The old pods would have an outdated status at first, and the kubelet's restart
    /// backoff would grow with every crash.
    /// </summary>
    public async Task BootAsync(LabHost node)
    {
        await Lab.RunShellAsync(
            $"kubectl delete pod -A --field-selector spec.nodeName={node.Name} --force --grace-period=0", cancellation);
        await LabCluster.BootAsync(node, cancellation);
        await Lab.RunShellAsync($"kubectl wait --for=condition=Ready node/{node.Name} --timeout=110s", cancellation);
    }

    private async Task<int> CountReadyEndpointsAsync(CancellationToken token)
    {
        var slices = await Api.GetAsync(
            $"apis/discovery.k8s.io/v1/namespaces/{ApiSession.Namespace}/endpointslices"
            + $"?labelSelector=kubernetes.io/service-name={Layer2Service}", token);
        return slices["items"]!.AsArray().SelectMany(slice => slice!["endpoints"] as JsonArray ?? [])
            .Count(endpoint => (bool?)endpoint!["conditions"]?["ready"] == true);
    }
}

/// <summary>The results of the connections to the layer 2 Service and to the BGP Service.</summary>
internal sealed record TrafficResults(ConnectionResults Layer2, ConnectionResults Bgp);
