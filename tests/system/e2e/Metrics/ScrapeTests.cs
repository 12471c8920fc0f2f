using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Metrics;

/// <summary>Scrapes metrics as Prometheus does, with the ClusterRole from docs/operations/monitoring.md.</summary>
public sealed class ScrapeTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await RunShell("kubectl create namespace monitoring && kubectl create serviceaccount -n monitoring prometheus");
    }

    protected override async Task CleanUpAsync()
    {
        await base.CleanUpAsync();
        await RunShell("kubectl delete --ignore-not-found namespace/monitoring clusterrole/metrics-reader "
            + "clusterrolebinding/metrics-reader");
    }

    [Fact]
    public async Task Controller_and_speaker_serve_metrics_only_to_an_account_with_the_documented_ClusterRole()
    {
        var owner = await GetAnnouncer(FirstAddress);
        var controller = (await Clarion.GetControllerAsync(Cancellation)).Name;
        var speaker = (await Clarion.GetSpeakerAsync(owner, Cancellation)).Name;
        var unauthorizedToken = await RunShell("kubectl create token -n monitoring default");
        Assert.Contains("grant it with a ClusterRole", await Scrape(owner, speaker, unauthorizedToken),
            StringComparison.Ordinal);

        await Apply(Guide.ReadBlocks("operations/monitoring.md").First(block => block.Language == "yaml").Text);
        var token = await RunShell("kubectl create token -n monitoring prometheus");
        // A controller that has just restarted reports the pools only after it becomes the leader.
        const string PoolUsage = "metallb_allocator_addresses_in_use_total{pool=\"lan\"} 2\n";
        await Eventually.WaitUntilAsync(
            $"the controller reports {PoolUsage}", TimeSpan.FromSeconds(60), _ => Scrape(owner, controller, token),
            text => text.Contains(PoolUsage, StringComparison.Ordinal), Cancellation);
        var metrics = await Scrape(owner, speaker, token);
        Assert.Contains(
            $"metallb_speaker_announced{{service=\"web/page\",protocol=\"layer2\",node=\"{owner.Name}\","
            + $"ip=\"{FirstAddress}\"}} 1\n", metrics, StringComparison.Ordinal);
        Assert.Matches($@"metallb_layer2_responses_sent\{{ip=""{FirstAddress}""\}} [1-9]", metrics);
    }

    private async Task<string> Scrape(LabHost host, string pod, string token)
    {
        var address = await RunShell($"kubectl get pod -n metallb-system {pod} -o jsonpath={{.status.podIP}}");
        return await host.CreateCommand(
            "curl", "-sSk", "-m", "5", "-H", $"Authorization: Bearer {token}", $"https://{address}:9120/metrics")
            .RunOrThrowAsync(Cancellation);
    }
}
