using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks that a node hands over its IPs when its kube-proxy fails the health check.</summary>
public sealed class KubeProxyUnhealthyTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    /// <summary>This taint makes the health endpoint of kube-proxy return 503 (KEP-3836).</summary>
    private const string Taint = "ToBeDeletedByClusterAutoscaler:PreferNoSchedule";

    [Fact]
    public async Task Node_hands_over_its_IPs_when_kube_proxy_is_unhealthy()
    {
        var node = await GetAnnouncer(FirstAddress);
        await RunShell($"kubectl taint node {node.Name} {Taint}");
        try
        {
            await Eventually.WaitUntilAsync(
                "another node announces the IP", TimeSpan.FromSeconds(90), _ => GetAnnouncer(FirstAddress),
                owner => owner != node, Cancellation);
            await WaitForResponse(Client, FirstAddress);
        }
        finally
        {
            await RunShell($"kubectl taint node {node.Name} {Taint}-");
        }
    }
}
