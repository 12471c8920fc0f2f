using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Routers;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Metrics;

/// <summary>Evaluates the chart's alerts in a real Prometheus while faults are injected and repaired.</summary>
[NeedsLabCluster]
public sealed partial class AlertTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string IngressAddress = "10.89.0.201";
    private const string ConflictingAddress = "10.89.0.249";

    /// <summary>The controller, two gateway controllers, and a speaker and a proxy on each of three nodes.</summary>
    private const int PodCount = 9;

    /// <summary>The timeout exceeds the speaker's maximum ConnectRetry backoff of 60 s.</summary>
    private static readonly TimeSpan AlertTimeout = TimeSpan.FromSeconds(150);

    private readonly FrrRouter router = new($"{LabFolder.Prefix}router");

    [Fact]
    public async Task Alerts_fire_for_real_faults_and_resolve_after_the_repair()
    {
        await using var traffic = Client.CreateCommand(
            "bash", "-c", $"while sleep 0.5; do curl -sI -m 2 -X GET -H 'Host: shop.example' {IngressAddress}; done")
            .Start();
        await using var prometheus = new PrometheusServer(Cluster);
        var rules = (await ChartAlerts.RenderAsync(Cancellation)).Rules;
        // Only the pending periods and the rate windows are shortened.
        rules = PendingPeriod().Replace(rules, "for: 5s").Replace("[5m]", "[15s]", StringComparison.Ordinal);
        await prometheus.StartAsync(rules, Cancellation);
        await WaitUntilHealthy();

        var faults = await CreateFaults();
        await Task.WhenAll(faults.Select(fault => fault.Inject()));
        await WaitForAlerts(faults.SelectMany(fault => fault.Alerts));
        await Task.WhenAll(faults.Select(fault => fault.Repair()));
        await prometheus.DiscoverPodsAsync(Cancellation);
        await WaitUntilHealthy();

        // This fault comes separately, because many of the other alerts need the controller's metrics.
        await RunShell("kubectl scale -n metallb-system deploy/controller --replicas=0");
        await WaitForAlerts(["ClarionNoController"]);
        await RunShell("kubectl scale -n metallb-system deploy/controller --replicas=1");
        await Clarion.WaitUntilReadyAsync(Cancellation);
        await prometheus.DiscoverPodsAsync(Cancellation);
        await WaitUntilHealthy();
    }

    protected override async Task PrepareAsync()
    {
        RequestNewClusterAfterwards();
        await base.PrepareAsync();
        await router.StartAsync(Router.ReadFrrExampleForCluster(), Cancellation);
        await Apply(
            """
            apiVersion: metallb.io/v1beta2
            kind: BGPPeer
            metadata: {name: router, namespace: metallb-system}
            spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.89.0.1}
            ---
            apiVersion: metallb.io/v1beta1
            kind: L2Advertisement
            metadata: {name: lan, namespace: metallb-system}
            spec: {ipAddressPools: [lan]}
            """);
        await RunShell(
            """
            set -e
            kubectl apply -f deploy/manifests/clarion-ingress.yaml
            kubectl expose deploy/page -n web --name=shop --port=80
            kubectl create ingress shop -n web --class=clarion --rule='shop.example/*=shop:80'
            kubectl rollout status -n clarion-gateway deploy/gateway-controller daemonset/gateway-proxy
            """);
        await WaitForOutput(
            IngressAddress, "kubectl get ingress -n web shop -o jsonpath={.status.loadBalancer.ingress[0].ip}", 60);

        await RunShell(SchemalessCrd.CreateInstallScript("monitoring.coreos.com", "PodMonitor", "Namespaced"));
        await RunShell(Guide.FindBlock("helm template", "operations/monitoring.md")
            .Replace("$ helm template", "helm template --set gateway.enabled=true", StringComparison.Ordinal));
        // The webhook would reject the overlapping pool.
        await RunShell("kubectl delete validatingwebhookconfiguration metallb-webhook-configuration");
    }

    protected override Task CleanUpAsync() => router.DisposeAsync().AsTask();

    /// <summary>
    /// Waits until exactly these alerts fire. ClarionSpeakerLate is ignored, because it depends on the load of the test
    /// machine.
    /// </summary>
    /// <param name="states">A regular expression for the alert states that count as firing.</param>
    private static async Task WaitForAlerts(IEnumerable<string> names, string states = "firing")
    {
        var expected = names.Order(StringComparer.Ordinal).ToList();
        var query = $$"""ALERTS{alertname!="ClarionSpeakerLate", alertstate=~"{{states}}"}""";
        await Eventually.WaitUntilAsync(
            $"exactly these alerts fire: {string.Join(", ", expected)}", AlertTimeout,
            token => PrometheusServer.QueryAsync(query, "alertname", token), expected.SequenceEqual, Cancellation);
        Assert.Empty(await PrometheusServer.GetUnhealthyRulesAsync(Cancellation));
    }

    /// <summary>
    /// Waits until no alert is pending or firing. A missing metric also resolves an alert, so the metrics must first
    /// show the healthy state.
    /// </summary>
    private static async Task WaitUntilHealthy()
    {
        await WaitForPods(PodCount, "up == 1");
        await WaitForPods(3, "metallb_bgp_session_up == 1");
        await WaitForPods(1, """clarion_address_health{service="web/page"}""");
        await WaitForPods(1, """topk(1, rate(clarion_gateway_requests_total{code="2xx"}[15s]) > 0)""");
        await WaitForAlerts([], states: "pending|firing");
    }

    private static Task<IReadOnlyList<string>> WaitForPods(int count, string query) => Eventually.WaitUntilAsync(
        $"{count} pods match {query}", AlertTimeout, token => PrometheusServer.QueryAsync(query, "pod", token),
        pods => pods.Count == count, Cancellation);

    private async Task<AlertFault[]> CreateFaults()
    {
        var speaker = await Clarion.GetSpeakerAsync(Cluster.Nodes[^1], Cancellation);
        var proxy = (await new Installation(Cluster, "clarion-gateway").GetPodsAsync(Cancellation))
            .First(pod => pod.Component == "gateway-proxy");
        var proxyFirewall = $"nsenter --net --target {LabCluster.GetProcessIds(proxy.ContainerId)[0]} nft";
        return
        [
            new AlertFault(
                [
                    "MetalLBAddressPoolExhausted", "MetalLBAddressPoolUsage75Percent",
                    "MetalLBAddressPoolUsage85Percent", "MetalLBAddressPoolUsage95Percent", "ClarionServicesWaiting",
                    "ClarionServicesUnannounced", "ClarionAddressDown",
                ],
                ExhaustUnadvertisedPool, EnlargeAndAdvertisePool),
            new AlertFault(
                ["MetalLBStaleConfig"],
                () => ApplyPool("overlapping", "10.89.0.250-10.89.0.253"),
                () => ApplyPool("overlapping", "10.89.0.251-10.89.0.253")),
            new AlertFault(
                ["MetalLBBGPSessionDown"],
                () => router.DisposeAsync().AsTask(),
                () => router.StartAsync(Router.ReadFrrExampleForCluster(), Cancellation)),
            new AlertFault(["ClarionAddressConflict"], CreateAddressConflict, () => ChangeClientAddress("del")),
            new AlertFault(
                ["ClarionSpeakerGone"],
                () => RunShell($"kubectl set image -n metallb-system pod/{speaker.Name} speaker=missing"),
                () => ReplaceSpeaker(speaker)),
            new AlertFault(
                ["ClarionRouteFailing"],
                () => RunShell("kubectl set selector -n web service/shop app=missing"),
                () => RunShell("kubectl set selector -n web service/shop app=page")),
            new AlertFault(
                ["ClarionProxyStale"],
                () => DisconnectProxyAfterRouteFails(proxyFirewall),
                () => RunShell($"{proxyFirewall} delete table inet fault")),
        ];
    }

    private async Task DisconnectProxyAfterRouteFails(string proxyFirewall)
    {
        // This proxy may serve all requests, so it must first receive the change that makes the route fail.
        await WaitForPods(1, """topk(1, rate(clarion_gateway_requests_total{code="5xx"}[15s]) > 0)""");
        await RunShell($"{proxyFirewall} 'table inet fault {{ chain output {{ "
            + "type filter hook output priority 0; tcp dport 9443 reject with tcp reset; }; }'");
    }

    private async Task ExhaustUnadvertisedPool()
    {
        await ApplyPool("tiny", "10.89.0.190/32");
        await CreateService("first", annotations: "metallb.io/address-pool: tiny");
        await CreateService("second", annotations: "metallb.io/address-pool: tiny");
    }

    private async Task EnlargeAndAdvertisePool()
    {
        await ApplyPool("tiny", "10.89.0.190-10.89.0.199");
        await RunShell("""
            kubectl patch -n metallb-system l2advertisement/lan --type=merge -p 'spec: {ipAddressPools: [lan, tiny]}'
            """);
    }

    private async Task CreateAddressConflict()
    {
        await ChangeClientAddress("add");
        await CreateService("conflicting", annotations: $"metallb.io/loadBalancerIPs: {ConflictingAddress}");
    }

    private async Task ReplaceSpeaker(PodSummary speaker)
    {
        await RunShell($"kubectl delete pod -n metallb-system {speaker.Name}");
        await Clarion.WaitUntilReadyAsync(Cancellation);
    }

    private Task<string> ChangeClientAddress(string operation) => Client
        .CreateCommand("ip", "address", operation, $"{ConflictingAddress}/32", "dev", Client.Interface)
        .RunOrThrowAsync(Cancellation);

    private Task<string> ApplyPool(string name, string addresses) => Apply(
        $$"""
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: {{name}}, namespace: metallb-system}
        spec: {addresses: [{{addresses}}], autoAssign: false}
        """);

    [GeneratedRegex(@"for: \d+m$", RegexOptions.Multiline)]
    private static partial Regex PendingPeriod();

    private sealed record AlertFault(string[] Alerts, Func<Task> Inject, Func<Task> Repair);
}
