using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks recovery from a controller crash.</summary>
public sealed class ControllerKilledTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    [Fact]
    public async Task Restarted_controller_keeps_existing_Services_unchanged_and_allocates_IPs_to_new_ones()
    {
        await using var streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 5, Cancellation);
        var version = await GetWebServiceResourceVersion();
        var controllerBefore = await Clarion.GetControllerAsync(Cancellation);

        await LabCluster.KillContainerAsync(controllerBefore.ContainerId, Cancellation);
        await CreateService("meanwhile");
        await WaitForAddresses("meanwhile", "10.89.0.201", seconds: 30);

        var controllerAfter = await Clarion.WaitForRestartAsync(controllerBefore, timeoutSeconds: 30, Cancellation);
        Assert.Equal(
            (controllerBefore.Name, controllerBefore.Restarts + 1), (controllerAfter.Name, controllerAfter.Restarts));
        Assert.Equal(version, await GetWebServiceResourceVersion());
        Assert.Equal(0, await streaming.CountBrokenAsync(Cancellation));
    }
}
