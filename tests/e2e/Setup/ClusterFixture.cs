using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

[assembly: AssemblyFixture(typeof(ClusterFixture))]
[assembly: CollectionBehavior(DisableTestParallelization = true)]
[assembly: TestCollectionOrderer(typeof(SuiteOrder))]
[assembly: TestCaseOrderer(typeof(DeclarationOrder))]

namespace Clarion.Tests.E2E.Setup;

/// <summary>The one cluster of a run, with the images that the tests use. Nothing is installed in it yet.</summary>
public sealed class ClusterFixture : IAsyncLifetime
{
    private LabCluster? cluster;

    public LabCluster Cluster => cluster ?? throw new InvalidOperationException("the cluster is not up");

    public async ValueTask InitializeAsync()
    {
        var cancellation = TestContext.Current.CancellationToken;
        cluster = OwnCluster.IsUsed
            ? await LabCluster.AttachAsync(cancellation)
            : await LabCluster.StartAsync(["--snooping"], cancellation);
        await WebServerImage.PushAsync(cancellation);
        await LabCluster.PushImageAsync(Installation.Image, Installation.ImageArchive, cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        if (cluster is null)
            return;
        if (OwnCluster.IsUsed)
        {
            await cluster.TypeAsync("kubectl delete --ignore-not-found namespace web", CancellationToken.None);
            await new Installation(cluster).UninstallAsync(CancellationToken.None);
        }

        await cluster.DisposeAsync();
    }
}
