using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Bgp;

/// <summary>
/// Checks stable flows behind an ECMP router by comparing a Service that uses them with one that does not.
/// </summary>
[NeedsLabCluster]
[SecondCluster]
public sealed class StableFlowTests(ClusterFixture fixture) : RoutedTest(fixture)
{
    [Trait("level", "full")]
    [Fact]
    public async Task Stable_flows_survive_a_drain_an_undrain_and_a_crash_and_leave_no_rules_when_disabled()
    {
        var setup = new StableFlowsSetup(Cluster, Frr, Cancellation);
        try
        {
            await setup.SetUpAsync();
            Assert.Contains("192.168.50.2", await WaitForResponse(RemoteClient, StableFlowsSetup.StableAddress),
                StringComparison.Ordinal);
            Assert.Matches(@"n1 +\d\d % .*\n *n2 +\d\d % ", await RunShell("clarion explain default/stable -v; :"));

            var (brokenWithStableFlows, brokenWithoutStableFlows) = await setup.DisruptAsync(1000, 100);

            TestContext.Current.TestOutputHelper!.WriteLine(
                $"Broken connections: {brokenWithStableFlows} with stable flows, {brokenWithoutStableFlows} without");
            Assert.Equal(0, brokenWithStableFlows);
            Assert.NotEqual(0, brokenWithoutStableFlows);
            await WaitForOutput("3", StableFlowsSetup.CountTablesCommand);
            await setup.RollOutAsync($"kubectl apply -f {Installation.Manifest}");
            await WaitForOutput("0", StableFlowsSetup.CountTablesCommand);
            await WaitForOutput("NotEnabled", "kubectl get -n default svc/stable -o "
                + "'jsonpath={.status.conditions[?(@.type==\"clarion-lb.dev/StableFlows\")].reason}'");
            await WaitForOutput("1", "clarion warnings -o yaml | grep -c NotEnabled; :");
        }
        finally
        {
            await setup.RemoveAsync();
        }
    }
}
