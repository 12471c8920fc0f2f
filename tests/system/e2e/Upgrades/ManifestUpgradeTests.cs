using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Upgrades;

/// <summary>Checks reapplying, upgrading and downgrading an installation that uses the plain manifests.</summary>
[SecondCluster]
public sealed class ManifestUpgradeTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string OtherTag = "9.9.9";

    private static readonly string OtherImage =
        $"{Installation.Image[..Installation.Image.LastIndexOf(':')]}:{OtherTag}";

    [Fact]
    [RunsAnywhere]
    public async Task Reapplying_the_same_manifest_changes_nothing()
    {
        // The controller writes the CA bundle once, and may become ready before it does.
        await RunShell("kubectl wait validatingwebhookconfiguration/metallb-webhook-configuration "
            + "--for=jsonpath='{.webhooks[0].clientConfig.caBundle}' --timeout=60s");
        // The status of a workload is updated after the status of its pods. Wait for that update, because it changes
        // the workload's resourceVersion.
        await RunShell("kubectl rollout status -n metallb-system ds/speaker deploy/controller --timeout=60s");
        var pods = await Clarion.GetPodsAsync(Cancellation);
        var objectVersions = await GetResourceVersions();
        var serviceVersion = await GetWebServiceResourceVersion();

        await RunShell($"kubectl apply -f {Installation.Manifest}");

        Assert.Equal(objectVersions, await GetResourceVersions());
        Assert.Equal(pods, await Clarion.WaitUntilReadyAsync(Cancellation));
        Assert.Equal(serviceVersion, await GetWebServiceResourceVersion());
    }

    [Fact]
    public async Task Upgrade_and_downgrade_keep_all_IPs_and_connections()
    {
        await LabCluster.PushImageAsync(OtherImage, Installation.ImageArchive, Cancellation);
        await CreateService("second");
        await WaitForAddresses("second", "10.89.0.201");
        await using var lanConnections = await StreamingConnections.OpenAsync(Client, FirstAddress, 10, Cancellation);
        await using var routedConnections =
            await StreamingConnections.OpenAsync(RemoteClient, $"[{FirstAddressV6}]", 10, Cancellation);

        await RollOutImage(
            $"sed 's|{Installation.Image}|{OtherImage}|' {Installation.Manifest} | kubectl apply -f -", OtherImage);
        await AssertAddressesUnchanged();
        await RollOutImage($"kubectl apply -f {Installation.Manifest}", Installation.Image);
        await AssertAddressesUnchanged();

        Assert.Equal(0, await lanConnections.CountBrokenAsync(Cancellation)
            + await routedConnections.CountBrokenAsync(Cancellation));
    }

    private async Task<string[]> GetResourceVersions() => (await RunShell(
        $"kubectl get -f {Installation.Manifest} --no-headers "
        + "-o custom-columns=KIND:.kind,NAME:.metadata.name,VERSION:.metadata.resourceVersion")).Split('\n');

    private async Task RollOutImage(string command, string image)
    {
        await RunShell(command);
        await Eventually.WaitUntilAsync(
            $"all pods run {image}", TimeSpan.FromSeconds(60), Clarion.GetPodsAsync,
            pods => pods.Count == 4 && pods.All(pod => pod.Image == image), Cancellation);
        await Clarion.WaitUntilReadyAsync(Cancellation);
    }

    private async Task AssertAddressesUnchanged()
    {
        Assert.Equal($"{FirstAddress} {FirstAddressV6}", await GetAddresses("page"));
        Assert.Equal("10.89.0.201", await GetAddresses("second"));
        await AssertReachable(Client, FirstAddress);
        await AssertReachable(RemoteClient, $"[{FirstAddressV6}]");
        await AssertReachable(RemoteClient, "10.89.0.201");
    }
}
