using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Tests.Integration.Speaker.Support;

namespace Clarion.Tests.Integration.Commands;

/// <summary>Tests the inspection commands against an API server with running speakers.</summary>
public abstract class ClusterTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : ClusterTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : ClusterTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Explain_command_matches_what_the_speakers_announce()
    {
        await using var cluster = await StartAnnouncingClusterAsync();
        var explanation = await RunJsonAsync(cluster, $"explain {cluster.Namespace}/web");
        Assert.Equal(["10.7.0.1"], ToStrings(explanation["service"]!["addresses"]!));
        var owner = Assert.Single(ToStrings(explanation["announcement"]!["announcedBy"]!));
        Assert.Equal($"{owner} Owner", DescribeRow(explanation["nodes"]!, "node", owner, "reason"));
        Assert.Equal("all Applies", DescribeRow(explanation["l2Advertisements"]!, "name", "all", "reason"));
        Assert.Equal(1, (int)explanation["traffic"]!["endpoints"]!["usable"]!);
    }

    [Fact]
    public async Task Services_command_lists_the_Service_and_explain_finds_it_by_IP()
    {
        await using var cluster = await StartAnnouncingClusterAsync();
        var services = await RunJsonAsync(cluster, "services");
        Assert.Equal("web Announced", DescribeRow(services["services"]!, "name", "web", "state"));
        var address = await RunJsonAsync(cluster, "explain 10.7.0.1");
        Assert.Equal([$"{cluster.Namespace}/web"], ToStrings(address["address"]!["services"]!));
        Assert.Equal("first", (string?)address["address"]!["pool"]);
    }

    [Fact]
    public async Task Status_command_reports_a_problem_when_no_controller_is_running()
    {
        // Use a network that no other test uses, because the pool would also count the IPs of other tests' Services on
        // the shared server.
        await using var cluster = await StartAnnouncingClusterAsync("10.17.0");
        var status = await RunJsonAsync(cluster, "status", ExitCode.ProblemFound);
        Assert.Contains("ControllerNotReady", GetWarningCodes(status));
        Assert.Equal(1, (int)status["summary"]!["services"]!["withAddress"]!);
        Assert.Equal("{\"used\":1}", status["pools"]![0]!["used"]!["ipv4"]!.ToJsonString());
    }

    [Fact]
    public async Task Warnings_command_reports_an_invalid_pool_and_a_speaker_that_is_down()
    {
        await using var cluster = await StartAnnouncingClusterAsync();
        await cluster.CreatePoolAsync("younger", "10.7.0.0/24");
        await cluster.SetPodReadyAsync("b", false);
        var warnings = await RunJsonAsync(cluster, "warnings", ExitCode.ProblemFound);
        Assert.Contains("OverlappingAddresses", GetWarningCodes(warnings));
        Assert.Contains("SpeakerNotReady", GetWarningCodes(warnings));
        var nodes = await RunJsonAsync(cluster, "nodes", ExitCode.ProblemFound);
        Assert.Equal(
            $"{cluster.GetNodeName("a")} Ready",
            DescribeRow(nodes["nodes"]!, "name", cluster.GetNodeName("a"), "speaker"));
    }

    [Fact]
    public async Task Status_command_exits_with_3_when_the_API_server_is_unreachable()
    {
        await using var cluster = await StartAsync();
        var run = await RunAsync(cluster, "status", port: 1);
        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Contains("no connection to https://127.0.0.1:1", run.Error, StringComparison.Ordinal);
    }

    private async Task<Cluster> StartAsync() =>
        await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a", "b");

    private async Task<Cluster> StartAnnouncingClusterAsync(string network = "10.7.0")
    {
        var cluster = await StartAsync();
        await cluster.CreatePoolAsync("first", $"{network}.0/28");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", $"{network}.1", pool: "first");
        cluster.StartSpeaker("a");
        cluster.StartSpeaker("b");
        await cluster.WaitForStatusAsync("web");
        await Eventually.WaitUntilAsync(
            "the speakers' reports make the Service Announced", TimeSpan.FromMinutes(1),
            async _ => (await RunAsync(cluster, $"services {cluster.Namespace}/web")).Output,
            output => output.Contains("Announced", StringComparison.Ordinal), Cancellation);
        return cluster;
    }

    private async Task<JsonNode> RunJsonAsync(Cluster cluster, string line, int expectedExitCode = -1)
    {
        var run = await RunAsync(cluster, $"{line} -o json");
        if (expectedExitCode >= 0)
            Assert.Equal(expectedExitCode, run.ExitCode);
        return JsonNode.Parse(run.Output)!;
    }

    private async Task<CliRun> RunAsync(Cluster cluster, string line, int? port = null)
    {
        var server = await api.GetServerAsync();
        using var kubeconfig = TemporaryKubeconfig.Create(server, port);
        return await CliRun.RunAsync(
            $"{line} --clarion-namespace {cluster.Namespace} --kubeconfig {kubeconfig.Path}");
    }

    private static IEnumerable<string> ToStrings(JsonNode list) => list.AsArray().Select(item => (string)item!);

    private static IEnumerable<string> GetWarningCodes(JsonNode document) =>
        document["warnings"]!.AsArray().Select(item => (string)item!["finding"]!["code"]!);

    /// <summary>
    /// Finds the single row in which <c>keyProperty</c> equals <c>value</c>. Returns <c>value</c> followed by the row's
    /// <c>otherProperty</c>.
    /// </summary>
    private static string DescribeRow(JsonNode rows, string keyProperty, string value, string otherProperty) =>
        Assert.Single(rows.AsArray()
            .Where(row => (string?)row![keyProperty] == value)
            .Select(row => $"{value} {(string?)row![otherProperty]}"));
}
