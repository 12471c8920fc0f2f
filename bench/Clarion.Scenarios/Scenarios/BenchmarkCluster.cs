using Clarion.Scenarios.Api;
using Clarion.Testing.Clusters;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// A test cluster for benchmarks, with Clarion, a pool of 150 addresses on the LAN and a web server pod.
/// </summary>
internal sealed class BenchmarkCluster : IAsyncDisposable
{
    /// <summary>
    /// The first three octets of the addresses that Services request. Each Service in a measurement appends a different
    /// last octet.
    /// </summary>
    public const string AddressPrefix = "10.89.0.";

    /// <summary>A pool that is advertised over BGP, and a BFDProfile with the default timers.</summary>
    public const string BgpManifests =
        """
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
        """;

    private const string Manifests =
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: lan, namespace: metallb-system}
        spec: {addresses: [10.89.0.101-10.89.0.250]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: lan, namespace: metallb-system}
        ---
        apiVersion: v1
        kind: Namespace
        metadata: {name: bench}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: page, namespace: bench}
        spec:
          selector: {matchLabels: {app: page}}
          template:
            metadata: {labels: {app: page}}
            spec: {containers: [{name: page, image: r.deso.tech/whoami/whoami}]}
        """;

    private BenchmarkCluster(LabCluster lab)
    {
        Lab = lab;
        Clarion = new Installation(lab);
        Api = ApiSession.Open(LabCluster.Kubeconfig);
    }

    public LabCluster Lab { get; }

    public Installation Clarion { get; }

    public ApiSession Api { get; }

    /// <summary>Starts a cluster and pushes the images to it, without installing Clarion.</summary>
    public static async Task<BenchmarkCluster> StartAsync(
        IReadOnlyList<string> options, CancellationToken cancellation, int nodeCount = 3)
    {
        var lab = await LabCluster.StartAsync(options, cancellation, nodeCount);
        await WebServerImage.PushAsync(cancellation);
        await LabCluster.PushImageAsync(Installation.Image, Installation.ImageArchive, cancellation);
        return new BenchmarkCluster(lab);
    }

    /// <summary>Creates the pool and the web server Deployment, and waits for the rollout.</summary>
    public async Task AddPoolAndWebServerAsync(CancellationToken cancellation)
    {
        await Lab.ApplyAsync(Manifests, cancellation);
        await Lab.RunShellAsync("kubectl rollout status -n bench deploy/page --timeout=60s", cancellation);
    }

    /// <summary>Deletes all Services in the <c>bench</c> namespace.</summary>
    public Task DeleteServicesAsync(CancellationToken cancellation) =>
        Lab.RunShellAsync("kubectl delete svc -n bench --all", cancellation);

    /// <summary>Returns the node that replies to ARP requests for an address.</summary>
    public async Task<LabHost> GetAnnouncingNodeAsync(string address, CancellationToken cancellation)
    {
        var replies = await Lab.Client.ResolveAsync(address, cancellation);
        return replies is [var reply] && await Lab.FindNodeByMacAsync(reply, cancellation) is { } node
            ? node
            : throw new InvalidOperationException(
                $"Expected ARP replies for {address} from exactly one node, but got: {string.Join(", ", replies)}");
    }

    public async ValueTask DisposeAsync()
    {
        Api.Dispose();
        await Lab.DisposeAsync();
    }
}
