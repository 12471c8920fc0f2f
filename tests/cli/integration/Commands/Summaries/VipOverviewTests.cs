using System.Text.Json.Nodes;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Commands.Summaries;

/// <summary>Tests how <c>clarion status</c> and <c>clarion warnings</c> show the API server's virtual IP.</summary>
public sealed class VipOverviewTests
{
    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1", "10.0.0.5 on 10.0.0.1\n", false)]
    [InlineData("10.0.0.1", "10.0.0.2", "10.0.0.5 on 10.0.0.1 and 10.0.0.2\n", true)]
    [InlineData("", "", "10.0.0.5 (no owner)\n", true)]
    public async Task Status_shows_the_owners_that_the_agents_report(
        string firstOwner, string secondOwner, string expected, bool isProblem)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddAgent(api, "n1", firstOwner);
        AddAgent(api, "n2", secondOwner);
        var run = await RecordedCli.RunAsync(api, "status");
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(isProblem, run.ExitCode == ExitCode.ProblemFound);
    }

    [Theory]
    [InlineData("status", "VipKeyFileInvalid", "The key file is missing.")]
    [InlineData("warnings -o json", "VipKeyFileInvalid", "VipKeyFileInvalid")]
    [InlineData("warnings -o json", "CodeOfANewerAgent", "VipProblem")]
    public async Task Problem_of_an_agent_fails_the_command(string command, string reason, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddAgent(api, "n1", "10.0.0.1", $"{{reason: {reason}, message: The key file is missing., fix: Create it.}}");
        var run = await RecordedCli.RunAsync(api, command);
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Owner_is_not_checked_without_a_pod_or_without_access_to_it()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddAgent(api, "n1", "10.0.0.1");
        api.Forbid("pods/proxy").Modify(
            "Pod", "controller-5b", pod => pod["spec"]!["containers"]![0]!["args"] = new JsonArray("--vips=192.0.2.9"));
        var status = JsonNode.Parse((await RecordedCli.RunAsync(api, "status -o json")).Output)!;
        Assert.Equal(
            """[{"address":"10.0.0.5","owners":null},{"address":"192.0.2.9","owners":null}]""",
            status["summary"]!["vips"]!.ToJsonString());
        Assert.Contains("agent on n1 was not queried", $"{status["notChecked"]}", StringComparison.Ordinal);
        Assert.Contains("192.0.2.9 was not checked", $"{status["notChecked"]}", StringComparison.Ordinal);
        Assert.Equal(14, (int)status["pools"]![0]!["used"]!["ipv4"]!["free"]!);
    }

    [Fact]
    public async Task Control_plane_node_without_an_agent_is_reported()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddAgent(api, "n1", "10.0.0.1");
        api.Add("{kind: Node, metadata: {name: cp2, labels: {node-role.kubernetes.io/control-plane: ''}}}");
        var run = await RecordedCli.RunAsync(api, "warnings");
        Assert.Contains("cp2 has no clarion-vip pod", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(6443, true)]
    [InlineData(443, false)]
    public async Task Service_with_the_VIP_as_an_external_IP_is_reported_if_it_has_the_API_port(int port, bool diverts)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddAgent(api, "n1", "10.0.0.1");
        api.Add($$"""
            kind: Service
            metadata: {name: tenant, namespace: default}
            spec: {type: ClusterIP, externalIPs: [10.0.0.5], ports: [{port: {{port}}, protocol: TCP}]}
            """);
        var run = await RecordedCli.RunAsync(api, "warnings -o json");
        Assert.Equal(diverts, run.Output.Contains("VipDiverted", StringComparison.Ordinal));
    }

    private static void AddAgent(RecordedApiServer api, string node, string owner, string problem = "")
    {
        api.Add($$"""
            kind: Pod
            metadata: {name: vip-{{node}}, namespace: kube-system, labels: {app.kubernetes.io/name: clarion-vip} }
            spec: {nodeName: {{node}}, containers: [{name: vip, args: [vip, --address=10.0.0.5]}]}
            status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
            """);
        var member = owner.Length > 0 ? $"{{node: {owner}, agent: Running, level: Ready, isOwner: true}}" : "";
        api.Add($$"""
            {kind: VipReport, node: {{node}}, addresses: [10.0.0.5], apiPort: 6443, members: [{{member}}], moves: [],
             keyIds: [], problems: [{{problem}}]}
            """);
    }
}
