using System.Net;
using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>
/// Injects five faults into a Helm installation and checks that every diagnostic tool reports each of them.
/// </summary>
public sealed class FiveFaultsTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string ConflictingAddress = "10.89.0.249";

    private string FaultyConfiguration => $$$"""
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: tiny, namespace: metallb-system}
        spec: {addresses: [10.89.0.199/32], autoAssign: false}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: lan, namespace: metallb-system}
        spec: {ipAddressPools: [lan], nodeSelectors: [{matchLabels: {kubernetes.io/hostname: {{{Node1}}} }}]}
        ---
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: deaf, namespace: metallb-system}
        spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.89.0.100}
        """;

    private static readonly TimeSpan DetectionTimeout = TimeSpan.FromSeconds(90);

    /// <summary>
    /// The expected output for each fault: a pattern that matches its object and cause in both findings and Events, and
    /// the alerts that must fire.
    /// </summary>
    private static readonly (string Cause, string[] Alerts)[] Faults =
    [
        ("(?m)^(?=.*late).*Requested pool .{1,6}tiny.{1,6} has no free IPv4 address",
        [
            "ClarionServicesWaiting", "MetalLBAddressPoolExhausted", "MetalLBAddressPoolUsage75Percent",
            "MetalLBAddressPoolUsage85Percent", "MetalLBAddressPoolUsage95Percent",
        ]),
        ("(?m)^(?=.*forgotten).*No (L2Advertisement or BGPAdvertisement matches|advertisement selects)",
            ["ClarionServicesUnannounced", "ClarionAddressDown"]),
        ("deaf.*refused the connection", ["MetalLBBGPSessionDown"]),
        ($"host outside the cluster.*{ConflictingAddress}", ["ClarionAddressConflict"]),
        ("speaker-.*(ErrImagePull|ImagePullBackOff)", ["ClarionSpeakerGone"]),
    ];

    [Fact]
    public async Task Every_fault_is_reported_by_alerts_the_dashboard_Events_and_the_CLI()
    {
        var alerts = await ChartAlerts.RenderAsync(Cancellation);
        await using var dashboard = await DashboardProcess.StartAsync(LabCluster.Kubeconfig, Cancellation);
        await RunShell("kubectl create clusterrolebinding scrape --clusterrole=system:monitoring "
            + "--serviceaccount=web:default");
        await WaitForAlerts(alerts, []);

        await InjectFaults();

        await WaitForAllCausesInOutput("clarion warnings || true");
        // The dashboard also shows Events, so extract only the findings, one table row per line.
        await WaitForAllCausesInOutput(
            $"curl -sS --noproxy '*' {dashboard.Link} | sed 's/<section/\\n/g' | grep \"id='warnings'\" "
            + "| sed 's/<tr>/\\n/g'");
        await WaitForAllCausesInOutput("kubectl get events -A --field-selector type=Warning");
        await WaitForAlerts(alerts, [.. Faults.SelectMany(fault => fault.Alerts)]);
    }

    protected override async Task InstallAsync()
    {
        await RunShell("helm install clarion deploy/chart -n metallb-system --create-namespace --wait --take-ownership "
            + "--server-side=false");
        await Clarion.WaitUntilReadyAsync(Cancellation);
    }

    protected override async Task CleanUpAsync()
    {
        await Client.CreateCommand("ip", "address", "del", $"{ConflictingAddress}/32", "dev", "eth0")
            .RunAsync(Cancellation);
        await base.CleanUpAsync();
        await Clarion.UninstallChartAsync(Cancellation);
        await RunShell("kubectl delete --ignore-not-found -n metallb-system ipaddresspool/tiny bgppeer/deaf "
            + "l2advertisement/lan clusterrolebinding/scrape");
    }

    private async Task InjectFaults()
    {
        var speaker = await Clarion.GetSpeakerAsync(Cluster.Nodes[^1], Cancellation);
        await RunShell($"kubectl set image -n metallb-system pod/{speaker.Name} speaker={Installation.Image}-misspelt");
        await Apply(FaultyConfiguration);
        await CreateService("forgotten", annotations: "metallb.io/address-pool: tiny");
        await WaitForAddresses("forgotten", "10.89.0.199", seconds: 30);
        await CreateService("late", annotations: "metallb.io/address-pool: tiny");
        await Client.CreateCommand("ip", "address", "add", ConflictingAddress, "dev", "eth0")
            .RunOrThrowAsync(Cancellation);
        await CreateService("unlucky", annotations: $"metallb.io/loadBalancerIPs: {ConflictingAddress}");
    }

    private async Task WaitForAllCausesInOutput(string command) => TestContext.Current.TestOutputHelper!.WriteLine(
        await Eventually.WaitUntilAsync(
            $"{command}\nreports all five causes", DetectionTimeout,
            async _ => WebUtility.HtmlDecode(await RunShell(command)),
            output => Faults.All(fault => Regex.IsMatch(output, fault.Cause)), Cancellation));

    private Task<string> WaitForAlerts(ChartAlerts alerts, string[] names) => Eventually.WaitUntilAsync(
        $"exactly these alerts fire: {string.Join(", ", names)}", DetectionTimeout,
        async token => await alerts.AssertFiringAsync(await Scrape(), names, token), _ => true, Cancellation);

    /// <summary>Returns the metrics of each pod, keyed by pod IP. The text is empty for a pod that is down.</summary>
    private async Task<Dictionary<string, string>> Scrape()
    {
        var token = await RunShell("kubectl create token -n web default");
        var pods =
            await RunShell("kubectl get pod -n metallb-system -l app=metallb -o jsonpath={.items[*].status.podIP}");
        var scrapes = new Dictionary<string, string>();
        foreach (var address in pods.Split(' '))
        {
            var curl = Cluster.Nodes[0].CreateCommand(
                "curl", "-sk", "-m", "5", "--oauth2-bearer", token, $"https://{address}:9120/metrics");
            scrapes[address] = (await curl.RunAsync(Cancellation)).Output;
        }

        return scrapes;
    }
}
