using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Bgp;

/// <summary>Tests how the commands report BGP sessions in an otherwise healthy cluster.</summary>
public sealed class BgpDiagnosisTests
{
    private const string Peer = """
        {kind: BGPPeer, metadata: {name: tor, namespace: metallb-system},
         spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1}}
        """;

    [Theory]
    [InlineData("state: Down, error: the peer is in unexpected AS 64999", "SessionDown BGPPeer/tor")]
    [InlineData("state: Connecting")]
    [InlineData("state: Established")]
    public async Task Warnings_and_status_commands_report_sessions_that_are_down(
        string session, params string[] expectedWarnings)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add(Peer).SetReport("n1", "bgp", $"{{sessions: [{{peer: tor, {session}}}]}}");
        api.Add("""
            {kind: BGPAdvertisement, metadata: {name: fabric, namespace: metallb-system},
             spec: {serviceSelectors: [{matchLabels: {routed: "true"}}]}}
            """);
        foreach (var command in new[] { "warnings", "status" })
        {
            var run = await RecordedCli.RunAsync(api, $"{command} -o json");
            Assert.Equal(expectedWarnings, JsonNode.Parse(run.Output)!["warnings"]!.AsArray()
                .Select(WarningJson.Summarize));
        }
    }

    [Fact]
    public async Task Service_without_an_established_session_is_Down_and_not_announced()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("L2Advertisement").Add(Peer)
            .Add("{kind: BGPAdvertisement, metadata: {name: fabric, namespace: metallb-system}, spec: {}}")
            .SetReport("n1", "layer2", "{}")
            .SetReport("n1", "bgp", "{sessions: [{peer: tor, state: Down, error: the peer is in AS 64999}]}");
        var run = await RecordedCli.RunAsync(api, "services -o json");
        var service = JsonNode.Parse(run.Output)!["services"]![0]!;
        Assert.Equal(("Down", "SessionDown"), ((string?)service["health"], (string?)service["state"]));
        Assert.Empty(service["announcedBy"]!.AsArray());
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Warnings_command_reports_incomplete_checks_when_a_speaker_has_no_report()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("SpeakerReport");
        var run = await RecordedCli.RunAsync(api, "warnings");
        Assert.StartsWith("No problems found, but some checks could not be run.", run.Output, StringComparison.Ordinal);
        Assert.Equal(1, run.Output.Split("the speaker has not written a SpeakerReport").Length - 1);
    }

    [Theory]
    [InlineData("BfdNotUp", true)]
    [InlineData("SettingWithoutEffect", false)]
    public async Task Bgp_sessions_command_fails_if_an_established_session_is_degraded(string kind, bool isProblem)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var report = $"{{sessions: [{{peer: tor, state: Established, problems: [{{kind: {kind}, detail: text}}]}}]}}";
        api.Add(Peer).Add("{kind: BgpView, node: n1, sessions: [{peer: tor, state: Established}]}")
            .SetReport("n1", "bgp", report);
        var run = await RecordedCli.RunAsync(api, "bgp sessions");
        Assert.Equal(isProblem, run.ExitCode == ExitCode.ProblemFound);
    }

    [Theory]
    [InlineData("192.0.2.10", "192.0.2.10/32   shop/twin, shop/web")]
    [InlineData("192.0.2.0/24", "192.0.2.10/32   shop/twin, shop/web")]
    [InlineData("192.0.2.11", "Service shop/local is not advertised over BGP.")]
    [InlineData("198.51.100.0/24", "No Service has an address in 198.51.100.0/24.")]
    public async Task Bgp_routes_command_lists_the_routes_in_a_prefix_or_explains_why_there_are_none(
        string prefix, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("unhealthy");
        var run = await RecordedCli.RunAsync(api, $"bgp routes {prefix}");
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.0.2.300/32", "the SpeakerReport has the invalid entry \"192.0.2.300/32\".")]
    [InlineData("10.0.0.0-10.1.0.0", "the range 10.0.0.0-10.1.0.0 has more than 65536 routes.")]
    public async Task Bgp_routes_command_names_the_entries_that_it_omits(string entry, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add(Peer).SetReport(
            "n1", "bgp", $"{{sessions: [{{peer: tor, state: Established, routes: [{{prefixes: ['{entry}']}}]}}]}}");
        var run = await RecordedCli.RunAsync(api, "bgp routes 192.0.2.1");
        Assert.Contains($"to BGPPeer tor are not listed: {expected}", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("state: Down, error: the peer is in AS 64999", "SessionDown")]
    [InlineData("state: Established", "RouteNotSent")]
    [InlineData("state: Established, routes: [{prefixes: [192.0.2.1/32]}]", "Owner")]
    public async Task Explain_command_takes_the_reason_of_a_node_from_its_report(string session, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add(Peer).Add("{kind: BGPAdvertisement, metadata: {name: fabric, namespace: metallb-system}, spec: {}}")
            .SetReport("n1", "layer2", "{}")
            .SetReport("n1", "bgp", $"{{sessions: [{{peer: tor, {session}}}]}}");
        var result = JsonNode.Parse((await RecordedCli.RunAsync(api, "explain shop/web -o json")).Output)!;
        Assert.Equal(expected, (string?)result["bgpNodes"]![0]!["reason"]);
        Assert.Equal("AnnouncementMissing", (string?)result["nodes"]![0]!["reason"]);
    }

    [Fact]
    public async Task Bgp_routes_command_reports_a_usage_error_for_an_invalid_prefix()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var run = await RecordedCli.RunAsync(api, "bgp routes 192.0.2");
        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.Contains("Invalid prefix \"192.0.2\".", run.Error, StringComparison.Ordinal);
    }
}
