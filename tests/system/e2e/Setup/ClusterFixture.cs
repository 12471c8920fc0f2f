using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;
using Xunit.Sdk;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(ClusterFixture))]
[assembly: Parallelization(Mode = ParallelMode.None)]
[assembly: TestCollectionOrderer(typeof(TestOrderer))]
[assembly: TestClassOrderer(typeof(TestOrderer))]
[assembly: TestMethodOrderer(typeof(TestOrderer))]
[assembly: TestCaseOrderer(typeof(TestOrderer))]

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// Provides the cluster that the tests of this process share. The cluster is replaced when a test may have left it in
/// a state that affects the next test.
/// </summary>
public sealed class ClusterFixture : IAsyncDisposable
{
    public const string DefaultProxyMode = "nftables";

    private LabCluster? cluster;
    private bool needsReplacement;
    private string? currentProxyMode;

    /// <summary>The cluster that <see cref="PrepareAsync"/> started.</summary>
    public LabCluster Cluster => cluster ?? throw new InvalidOperationException("The cluster has not been started.");

    /// <summary>Whether the objects that all <see cref="InstalledClusterTest"/> classes share may exist.</summary>
    public bool HasSharedObjects { get; set; }

    /// <summary>Whether the controller may still hold an IP for a Service that an earlier test deleted.</summary>
    public bool MayHaveHeldAddresses { get; set; }

    /// <summary>Makes the next test start with a new cluster. This has no effect on an external cluster.</summary>
    public void RequestReplacement() => needsReplacement = true;

    /// <summary>
    /// Starts a cluster and pushes the test images to it, unless a usable cluster is already running.
    /// </summary>
    /// <param name="proxyMode">The mode of kube-proxy. An external cluster keeps its own.</param>
    /// <param name="cancellation">Cancels the startup.</param>
    public async Task PrepareAsync(string proxyMode, CancellationToken cancellation)
    {
        if (cluster is not null)
        {
            // After an API server outage, the kubelets and kube-proxies back off for up to a minute before they resume
            // their watches, so starting a new cluster is faster than waiting.
            var isUsable = !needsReplacement && !cluster.ApiServer.WasStopped && proxyMode == currentProxyMode;
            if (isUsable || ExternalCluster.IsUsed)
                return;
            await DisposeAsync();
        }

        cluster = ExternalCluster.IsUsed
            ? await LabCluster.AttachAsync(cancellation)
            : await LabCluster.StartAsync(["--snooping", "--proxy", proxyMode], cancellation);
        await WebServerImage.PushAsync(cancellation);
        await LabCluster.PushImageAsync(Installation.Image, Installation.ImageArchive, cancellation);
        currentProxyMode = proxyMode;
        HasSharedObjects = false;
        needsReplacement = false;
    }

    public async ValueTask DisposeAsync()
    {
        if (cluster is null)
            return;
        if (ExternalCluster.IsUsed)
        {
            await cluster.RunShellAsync("kubectl delete --ignore-not-found namespace web", CancellationToken.None);
            await new Installation(cluster).UninstallAsync(CancellationToken.None);
        }

        await cluster.DisposeAsync();
        cluster = null;
    }
}
