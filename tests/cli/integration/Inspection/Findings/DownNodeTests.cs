using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Commands.Dashboard;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests how the commands and the dashboard show node n2 after it has failed.</summary>
public sealed class DownNodeTests
{
    private const string Dead = "status: Gone, icmp: NoReply, isKernelDead: true";
    private const string Moved = "The other speakers cannot reach it. 192.0.2.1, 192.0.2.2, 192.0.2.3 moved to n1.";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Node_that_is_powered_off_is_the_only_problem_and_lists_its_IPs(bool isKubeletSilent)
    {
        await using var api = await StartAsync(Dead, isKubeletSilent);

        var warning = Assert.Single(await ListWarningsAsync(api), item => (string)item["severity"]! == "error");
        var page = await OverviewTests.CreatePageAsync(api);

        Assert.Equal("NodeDown Node/n2", WarningJson.Summarize(warning));
        Assert.StartsWith(
            $"Node n2 is down. {Moved}", $"{warning["finding"]!["detail"]}", StringComparison.Ordinal);
        Assert.Equal(("Node n2 is down", Moved), (page.Headline, page.Detail));
        string[] pods = ["NodeDown Pod/speaker-2", "NodeDown Pod/clarion-gateway/gateway-proxy-1"];
        Assert.Equal(isKubeletSilent ? pods : [], WarningJson.SummarizeAffected(warning).Skip(1));
        Assert.DoesNotContain(await ListWarningsAsync(api), item => $"{item["finding"]!["code"]}" == "NodeDead");
    }

    [Theory]
    [InlineData("status: Gone, icmp: Blocked", false, false)]
    [InlineData("status: SpeakerGone, icmp: Reachable", false, false)]
    [InlineData("status: Present, icmp: Reachable", true, false)]
    [InlineData("status: Gone, icmp: Blocked", true, true)]
    [InlineData("status: Unknown", true, true)]
    public async Task Node_is_down_only_if_more_than_its_speaker_or_its_kubelet_has_failed(
        string peer, bool isKubeletSilent, bool isDown)
    {
        await using var api = await StartAsync(peer, isKubeletSilent);

        Assert.Equal(isDown, (await ListWarningsAsync(api)).Select(WarningJson.Summarize).Contains("NodeDown Node/n2"));
    }

    [Fact]
    public async Task Node_without_a_pod_of_Clarion_is_not_reported()
    {
        await using var api = await EverydayCluster.StartAsync(cluster => cluster.Add(
            "{kind: Node, metadata: {name: n3}, status: {conditions: [{type: Ready, status: Unknown}]}}"));

        Assert.Empty(await ListWarningsAsync(api));
    }

    /// <param name="endpoints">The endpoints of the Service, which is also the backend of the sites.</param>
    [Theory]
    [InlineData("{nodeName: n2, conditions: {ready: true}}", true)]
    [InlineData("{nodeName: n2, conditions: {ready: false}}", true)]
    [InlineData("{nodeName: n2, conditions: {ready: false}}, {nodeName: n1, conditions: {ready: false}}", false)]
    [InlineData("", false)]
    public async Task Service_without_working_pods_blames_the_node_only_if_they_are_on_it(
        string endpoints, bool blamesNode)
    {
        await using var api = await StartAsync(Dead, isKubeletSilent: true);
        api.Set("EndpointSlice/web/endpoints", $"[{endpoints}]");

        var findings = (await ListWarningsAsync(api)).SelectMany(WarningJson.SummarizeAffected);

        Assert.Contains($"{(blamesNode ? "NodeDown" : "NoEndpoints")} Service/shop/web", findings);
    }

    [Fact]
    public async Task IP_without_a_new_owner_is_not_reported_as_moved()
    {
        await using var api = await StartAsync(Dead, isKubeletSilent: false);
        api.Set("SpeakerReport/n1/layer2/addresses", "[{address: 192.0.2.2, interfaces: [eth0]}]");

        Assert.Contains(
            "No node has taken over 192.0.2.1, 192.0.2.3. 192.0.2.2 moved to n1.",
            (await RecordedCli.RunAsync(api, "warnings")).Output, StringComparison.Ordinal);
    }

    /// <param name="peer">The fields of the entry that n1 reports for n2.</param>
    /// <param name="isKubeletSilent">Whether Kubernetes has noticed the failure.</param>
    private static async Task<RecordedApiServer> StartAsync(string peer, bool isKubeletSilent)
    {
        var api = await EverydayCluster.StartAsync(cluster => cluster.Add("""
            kind: Pod
            metadata: {name: proxy-n1, namespace: clarion-gateway, labels: {app: metallb, component: gateway-proxy}}
            spec: {nodeName: n1}
            status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
            """));
        api.Set("EndpointSlice/ingress-clarion/endpoints", "[{nodeName: n1, conditions: {ready: true}}]")
            .Set("SpeakerReport/n1/layer2/addresses", ListAddresses(4))
            .Set("SpeakerReport/n2/layer2/addresses", ListAddresses(3))
            .Set("SpeakerReport/n1/membership/peers", $"[{{node: n2, {peer}}}]");
        if (isKubeletSilent)
        {
            api.Set("Node/n2/status/conditions", "[{type: Ready, status: Unknown}]");
            foreach (var pod in new[] { "speaker-2", "gateway-proxy-1" })
                api.Set($"Pod/{pod}/status/conditions", "[{type: Ready, status: 'False'}]");
        }

        return api;

        static string ListAddresses(int count) => "[" + string.Join(
            ", ", Enumerable.Range(1, count).Select(host => $"{{address: 192.0.2.{host}, interfaces: [eth0]}}")) + "]";
    }

    private static async Task<List<JsonNode>> ListWarningsAsync(RecordedApiServer api)
    {
        var run = await RecordedCli.RunAsync(api, "warnings -o json");
        return [.. JsonNode.Parse(run.Output)!["warnings"]!.AsArray().OfType<JsonNode>()];
    }
}
