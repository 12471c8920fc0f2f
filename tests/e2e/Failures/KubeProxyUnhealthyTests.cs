using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

public sealed class KubeProxyUnhealthyTests(ClusterFixture fixture) : InstalledTest(fixture)
{
    /// <summary>The way to have kube-proxy answer 503 (KEP-3836).</summary>
    private const string Taint = "ToBeDeletedByClusterAutoscaler:PreferNoSchedule";

    [Fact]
    public async Task A_node_whose_kube_proxy_says_that_it_is_unhealthy_hands_its_addresses_over()
    {
        var node = await AnnouncerOf(FirstAddress);
        await Type($"kubectl taint node {node.Name} {Taint}");
        try
        {
            await Eventually.HoldsAsync(
                "another node answers", TimeSpan.FromSeconds(60), _ => AnnouncerOf(FirstAddress),
                next => next != node, Cancellation);
            await SeesPage(Client, FirstAddress);
        }
        finally
        {
            await Type($"kubectl taint node {node.Name} {Taint}-");
        }
    }
}
