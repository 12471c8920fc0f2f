using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Commands.Summaries;

/// <summary>Tests the output for one cause that affects many Services.</summary>
public sealed class WarningGroupTests
{
    private const int ServiceCount = 500;
    private const int NodeCount = 5;

    [Theory]
    [InlineData("warnings")]
    [InlineData("status")]
    public async Task Wrong_sysctl_on_all_nodes_is_printed_once(string command)
    {
        await using var api = await StartClusterAsync(_ => "eth0");

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Equal(1, run.Output.Split("forwarding=0").Length - 1);
        Assert.Matches(
            @"problem +5 Nodes +net.ipv4.conf.eth0.forwarding=0 drops requests. Affects 5 Nodes "
                + @"\(n1, n2, n3, n4, n5\), 500 Services \(shop/s000, shop/s001, shop/s002 and 497 more\). Set net",
            string.Join(' ', run.Output.Split('\n', StringSplitOptions.TrimEntries)));
    }

    [Fact]
    public async Task Different_settings_stay_separate()
    {
        await using var api = await StartClusterAsync(node => node == NodeCount ? "bond0" : "eth0");

        var run = await RecordedCli.RunAsync(api, "warnings");

        var text = string.Join(' ', run.Output.Split('\n', StringSplitOptions.TrimEntries));
        Assert.Matches(@"4 Nodes +net.ipv4.conf.eth0.forwarding=0 .*\(n1, n2, n3, n4\), 400 Services", text);
        Assert.Matches("Node/n5 .*net.ipv4.conf.bond0.forwarding=0 drops requests. Affects 100 Services", text);
    }

    [Theory]
    [InlineData("no endpoints", "500 Services +No endpoint is ready. Affects 500 Services .shop/s000")]
    [InlineData("terminating endpoints", "500 Services +All endpoints are terminating. Affects 500 Services")]
    [InlineData("no advertisement", "500 Services ")]
    [InlineData("no speakers", "500 Services ")]
    [InlineData("exhausted pool", "499 Services ")]
    public async Task One_cause_is_not_printed_for_each_Service(string cause, string expected)
    {
        await using var api = await StartClusterAsync(_ => "eth0");
        _ = cause switch
        {
            "no endpoints" => api.Remove("EndpointSlice"),
            "terminating endpoints" => Enumerable.Range(0, ServiceCount).Aggregate(api, (server, index) =>
                server.Modify("EndpointSlice", $"s{index}", slice => slice["endpoints"]![0]!["conditions"] =
                    new JsonObject { ["ready"] = false, ["serving"] = true, ["terminating"] = true })),
            "no advertisement" => api.Remove("L2Advertisement").Remove("BGPAdvertisement").Remove("SpeakerReport"),
            "no speakers" => api.Remove("Pod").Remove("SpeakerReport"),
            _ => api.Modify(
                "IPAddressPool", "first", pool => pool["spec"]!["addresses"] = new JsonArray("10.1.8.1/32")),
        };

        var run = await RecordedCli.RunAsync(api, "warnings");

        Assert.Matches(expected, string.Join(' ', run.Output.Split('\n', StringSplitOptions.TrimEntries)));
        Assert.DoesNotContain("shop/s250", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task JSON_has_one_row_that_lists_every_affected_Service()
    {
        await using var api = await StartClusterAsync(_ => "eth0");

        var run = await RecordedCli.RunAsync(api, "warnings -o json");

        var warning = Assert.Single(JsonNode.Parse(run.Output)!["warnings"]!.AsArray())!;
        var finding = warning["finding"]!;
        Assert.Equal("Ipv4ForwardingDisabled Node", WarningJson.Summarize(warning));
        Assert.Equal(
            Enumerable.Range(0, ServiceCount).Select(index => $"s{index:d3}"),
            finding["affected"]!.AsArray().Where(item => (string?)item!["kind"] == "Service")
                .Select(item => (string?)item!["name"]).Order(StringComparer.Ordinal));
        Assert.Equal(("error", "Degraded"), ((string?)warning["severity"], (string?)finding["effect"]));
        Assert.StartsWith("Set net.ipv4.ip_forward", (string?)finding["fix"], StringComparison.Ordinal);
    }

    /// <summary>Starts a cluster in which no node forwards, and the nodes take turns announcing the Services.</summary>
    /// <param name="getInterface">Returns the interface name of a node, given its number from 1.</param>
    internal static async Task<RecordedApiServer> StartClusterAsync(Func<int, string> getInterface)
    {
        var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Node").Remove("Pod", "speaker-1").Remove("SpeakerReport")
            .Remove("Service").Remove("EndpointSlice").Remove("ServiceL2Status")
            .Modify("IPAddressPool", "first", pool => pool["spec"]!["addresses"] = new JsonArray("10.1.8.0/22"));
        foreach (var index in Enumerable.Range(0, ServiceCount))
        {
            api.Add($$"""
                kind: Service
                metadata: {name: s{{index:d3}}, uid: u{{index}}, namespace: shop}
                spec: {type: LoadBalancer, selector: {app: web}, clusterIPs: [10.96.0.1], ports: [{port: 80}]}
                status:
                  loadBalancer: {ingress: [{ip: "{{GetAddress(index)}}"}]}
                """);
            api.Add($$"""
                kind: EndpointSlice
                metadata:
                  name: s{{index}}
                  namespace: shop
                  labels:
                    kubernetes.io/service-name: s{{index:d3}}
                endpoints: [{nodeName: n1}]
                """);
        }

        foreach (var node in Enumerable.Range(1, NodeCount))
            AddNode(api, node, getInterface(node));
        return api;
    }

    private static void AddNode(RecordedApiServer api, int node, string link)
    {
        var announced = Enumerable.Range(0, ServiceCount).Where(index => index % NodeCount == node - 1)
            .Select(index => $"{{address: {GetAddress(index)}, interfaces: [{link}]}}");
        api.Add($$"""
            kind: Node
            metadata: {name: "n{{node}}"}
            status: {conditions: [{type: Ready, status: "True"}]}
            """);
        api.Add($$"""
            kind: Pod
            metadata: {labels: {app: metallb, component: speaker}, name: speaker-{{node}}, namespace: metallb-system}
            spec: {nodeName: n{{node}}, containers: [{name: speaker, image: "clarion:0.1.0", args: [speaker]}]}
            status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
            """);
        api.Add($$"""
            kind: SpeakerReport
            metadata: {name: n{{node}}, namespace: metallb-system}
            speaker: {pod: speaker-{{node}}, version: 0.1.0}
            host:
              interfaces: [{name: {{link}}, hasCarrier: true, addresses: [10.1.0.{{node}}/16]}]
              problems:
              - reason: Ipv4ForwardingDisabled
                interface: {{link}}
                detail: net.ipv4.conf.{{link}}.forwarding=0 drops requests
            layer2: {addresses: [{{string.Join(", ", announced)}}]}
            """);
    }

    private static string GetAddress(int index) => $"10.1.{8 + (index / 250)}.{1 + (index % 250)}";
}
