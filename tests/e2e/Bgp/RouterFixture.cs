using Clarion.Testing.Clusters;
using Clarion.Testing.Routers;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Bgp;

/// <summary>FRR in the router of the cluster, with the configuration of docs/bgp.md.</summary>
public sealed class RouterFixture(ClusterFixture cluster) : IAsyncLifetime
{
    public FrrRouter Daemon { get; } = new($"{LabFolder.Prefix}router");

    public async ValueTask InitializeAsync() => await Daemon.StartAsync(
        Router.Example("frr", "bfd").Replace("10.0.0.", "10.89.0.", StringComparison.Ordinal),
        TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await RemoveObjectsAsync(CancellationToken.None);
        await Daemon.DisposeAsync();
    }

    /// <summary>Removes what the tests announce. No pod keeps its node busy with its end.</summary>
    public Task RemoveObjectsAsync(CancellationToken cancellation) => cluster.Cluster.TypeAsync(
        """
        kubectl delete --ignore-not-found -n default deploy/page svc/page
        kubectl delete pod -n default -l app=page --force --grace-period=0
        kubectl delete --ignore-not-found -n metallb-system configmap/config bgppeer/router bfdprofile/usual \
            ipaddresspool/routed bgpadvertisement/routed
        """, cancellation);
}
