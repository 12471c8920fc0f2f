using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Commands.Check;

/// <summary>Tests <c>clarion check</c> and <c>clarion status</c> after an installation.</summary>
public sealed class InstallationCheckTests
{
    private static readonly Dictionary<string, Action<RecordedApiServer>> Changes = new()
    {
        ["no-controller"] = api => api.Remove("Pod", "controller-5b"),
        ["pending-controller"] = api => Set(api, "Pod/controller-5b/status", """
            {"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False",
              "message": "0/1 nodes are available: 1 node(s) had untolerated taint(s)."}]}
            """),
        ["no-speaker"] = api => api.Remove("Pod", "speaker-1"),
        ["pending-speaker"] = api => Set(api, "Pod/speaker-1/status", """{"phase": "Pending"}"""),
        ["excluded"] = api => Set(api, "Node/n1/metadata", """
            {"name": "n1", "labels": {"node.kubernetes.io/exclude-from-external-load-balancers": ""}}
            """),
        ["cordoned"] = api => Set(api, "Node/n1/spec", """{"unschedulable": true}"""),
        ["out-of-service"] = api => Set(api, "Node/n1/spec", """
            {"taints": [{"key": "node.kubernetes.io/out-of-service", "effect": "NoExecute"}]}
            """),
        ["not-ready"] = api => Set(api, "Node/n1/status", """{"conditions": [{"type": "Ready", "status": "False"}]}"""),
        ["no-network"] = api => Set(api, "Node/n1/status", """
            {"conditions": [{"type": "Ready", "status": "True"}, {"type": "NetworkUnavailable", "status": "True"}]}
            """),
        ["unselected"] = api =>
            Set(api, "L2Advertisement/all/spec", """{"nodeSelectors": [{"matchLabels": {"typo": "true"}}]}"""),
        ["second-node"] = api => api.Add("""
            {kind: Node, metadata: {name: n2}, status: {conditions: [{type: Ready, status: "True"}]}}
            """),
        ["second-speaker"] = api => api.Add("""
            {kind: Pod, spec: {nodeName: n2}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]},
             metadata: {name: speaker-2, namespace: metallb-system, labels: {app: metallb, component: speaker}}}
            """),
        ["no-pool"] = api => api.Remove("IPAddressPool"),
        ["no-advertisement"] = api => api.Remove("L2Advertisement"),
        ["acknowledged"] = api => api.Modify("IPAddressPool", "first", pool =>
            pool["metadata"]!["annotations"] = new JsonObject { ["clarion-lb.dev/acknowledge"] = "UnannouncedPool" }),
        ["ignore-label"] = api => AddSpeakerOption(api, "--ignore-exclude-lb"),
        ["drain-on-cordon"] = api => AddSpeakerOption(api, "--drain-on-cordon"),
        ["pods-forbidden"] = api => api.Forbid("pods"),
        ["nodes-forbidden"] = api => api.Forbid("nodes"),
    };

    [Theory]
    [InlineData("no-controller", "No controller is Ready")]
    [InlineData("pending-controller", "untolerated taint.*controller.tolerations")]
    [InlineData("no-speaker", "describe daemonset speaker")]
    [InlineData("no-speaker no-advertisement", "describe daemonset speaker")]
    [InlineData("no-speaker acknowledged", "describe daemonset speaker")]
    [InlineData("no-speaker no-advertisement acknowledged no-controller", "No controller or speaker")]
    [InlineData("pending-speaker", "No speaker is Ready .speaker-1: Pending")]
    [InlineData("not-ready", "No node can announce.*not Ready")]
    [InlineData("excluded no-advertisement", "No node can announce.*n1.*clarion undrain")]
    [InlineData("excluded second-node", "No node can announce.*n1.*clarion undrain")]
    [InlineData("cordoned drain-on-cordon", "No node can announce.*kubectl uncordon")]
    [InlineData("out-of-service", "No node can announce.*kubectl taint")]
    [InlineData("no-network", "No node can announce.*NetworkUnavailable")]
    [InlineData("unselected", "nodeSelectors")]
    public async Task Broken_installation_fails_with_and_without_Services(string changes, string expected)
    {
        await using var api = await StartAsync(changes);

        await AssertFailsAsync();
        api.Remove("Service");
        await AssertFailsAsync();

        async Task AssertFailsAsync()
        {
            var check = await RecordedCli.RunAsync(api, "check --no-connect -v");
            var status = await RecordedCli.RunAsync(api, "status");
            Assert.Equal((ExitCode.ProblemFound, ExitCode.ProblemFound), (check.ExitCode, status.ExitCode));
            Assert.Matches($"Components +failed .*{expected}", check.Output);
            Assert.DoesNotMatch("(Components|Result) +passed", check.Output);
            Assert.Matches($"(?s){expected}", status.Output);
        }
    }

    [Fact]
    public async Task Proxy_without_the_load_balancer_is_no_problem()
    {
        await using var api = await StartAsync("no-speaker no-controller no-pool no-advertisement");
        Assert.Contains("not installed", (await RecordedCli.RunAsync(api, "warnings")).Error);
        api.AddGatewayController();

        foreach (var command in (string[])["warnings", "status", "check --no-connect -v"])
        {
            var run = await RecordedCli.RunAsync(api, command);
            Assert.NotEmpty(run.Output);
            Assert.False(Regex.IsMatch(run.Output, "[Ss]peaker|all pools|Create an IPAddressPool"), run.Output);
        }
    }

    [Theory]
    [InlineData("no-pool no-advertisement", "Result +passed")]
    [InlineData("excluded ignore-label", "Result +passed")]
    [InlineData("cordoned", "Result +passed")]
    [InlineData("no-speaker no-advertisement acknowledged", "Result +passed")]
    [InlineData("excluded second-node second-speaker", "Components +passed")]
    [InlineData("pods-forbidden", "(?s)Components +inconclusive.*Result +inconclusive")]
    [InlineData("nodes-forbidden", "(?s)Components +inconclusive.*Result +inconclusive")]
    public async Task Working_installation_does_not_fail(string changes, string expected)
    {
        await using var api = await StartAsync(changes);
        api.Remove("Service");

        var check = await RecordedCli.RunAsync(api, "check --no-connect -v");

        Assert.Matches(expected, check.Output);
        Assert.True(check.ExitCode != ExitCode.ProblemFound, check.Output);
        Assert.Equal(ExitCode.Success, (await RecordedCli.RunAsync(api, "status")).ExitCode);
    }

    [Fact]
    public async Task Plain_check_fails_with_the_findings_of_the_warnings_command_and_hides_the_steps()
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");

        var check = await RecordedCli.RunAsync(api, "check --no-connect -o json");
        var warnings = await RecordedCli.RunAsync(api, "warnings -o json");
        var table = await RecordedCli.RunAsync(api, "check --no-connect");

        Assert.Equal(ExitCode.ProblemFound, check.ExitCode);
        Assert.Equal(
            JsonNode.Parse(warnings.Output)!["warnings"]!.ToJsonString(),
            JsonNode.Parse(check.Output)!["warnings"]!.ToJsonString());
        Assert.Matches("^Result: +failed", table.Output);
        Assert.DoesNotContain("1 Service", table.Output, StringComparison.Ordinal);
    }

    private static async Task<RecordedApiServer> StartAsync(string changes)
    {
        var api = await RecordedApiServer.StartAsync("healthy");
        foreach (var change in changes.Split(' '))
            Changes[change](api);
        return api.SetReport("n1", "layer2", "{}");
    }

    /// <summary>Replaces the field at a path of the form <c>KIND/NAME/FIELD</c>.</summary>
    private static void Set(RecordedApiServer api, string path, string json)
    {
        var parts = path.Split('/');
        api.Modify(parts[0], parts[1], item => item[parts[2]] = JsonNode.Parse(json));
    }

    private static void AddSpeakerOption(RecordedApiServer api, string option) => api.Modify(
        "Pod", "speaker-1", pod => pod["spec"]!["containers"]![0]!["args"] = new JsonArray("speaker", option));
}
