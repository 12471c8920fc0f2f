using Clarion.Output;

namespace Clarion.Tests.Integration.Commands;

/// <summary>Compares the output of every inspection command in every output format with golden files.</summary>
public sealed class GoldenTests
{
    [Theory]
    [InlineData("status", "unhealthy", "status")]
    [InlineData("status", "healthy", "status-healthy")]
    [InlineData("pools", "unhealthy", "pools")]
    [InlineData("services", "unhealthy", "services")]
    [InlineData("nodes", "unhealthy", "nodes")]
    [InlineData("warnings", "unhealthy", "warnings")]
    [InlineData("warnings", "healthy", "warnings-healthy")]
    [InlineData("explain shop/web", "unhealthy", "explain-announced")]
    [InlineData("explain shop/web", "healthy", "explain-healthy")]
    [InlineData("explain shop/waiting", "unhealthy", "explain-waiting")]
    [InlineData("explain shop/local", "unhealthy", "explain-local")]
    [InlineData("explain shop/inner", "unhealthy", "explain-inner")]
    [InlineData("l2 owners", "uneven", "l2-owners")]
    [InlineData("bgp sessions", "unhealthy", "bgp-sessions")]
    [InlineData("bgp neighbors", "unhealthy", "bgp-neighbors")]
    [InlineData("bgp routes", "unhealthy", "bgp-routes")]
    [InlineData("bgp routes 192.0.2.11", "unhealthy", "bgp-routes-silent")]
    [InlineData("explain 192.0.2.10", "unhealthy", "explain-address")]
    [InlineData("explain 192.0.2.14", "unhealthy", "explain-neighbor")]
    [InlineData("status", "gateways", "status-gateways")]
    [InlineData("explain gateway/front", "gateways", "explain-gateway")]
    [InlineData("explain gateway/back", "gateways", "explain-gateway-waiting")]
    [InlineData("explain httproute/shop/www", "gateways", "explain-route")]
    public async Task Command_output_matches_the_golden_file_in_every_format(
        string commandLine, string recordingName, string goldenName)
    {
        await using var api = await RecordedApiServer.StartAsync(recordingName);
        var verbose = commandLine.StartsWith("explain", StringComparison.Ordinal) ? " --verbose" : "";
        Golden.Verify($"{goldenName}.table", (await RecordedCli.RunAsync(api, commandLine + verbose)).ToString());
        Golden.Verify(
            $"{goldenName}.terminal", (await RecordedCli.RunAsync(api, commandLine, isTerminal: true)).ToString());
        Golden.Verify($"{goldenName}.json", (await RecordedCli.RunAsync(api, $"{commandLine} -o json")).ToString());
        Golden.Verify($"{goldenName}.yaml", (await RecordedCli.RunAsync(api, $"{commandLine} -o yaml")).ToString());
    }

    [Theory]
    [InlineData("status")]
    [InlineData("nodes")]
    [InlineData("explain shop/web")]
    public async Task Command_shows_partial_results_with_the_controller_service_account(string commandLine)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid("servicel2statuses", "serviceaccounts/token", "events");
        var run = await RecordedCli.RunAsync(api, commandLine);
        Golden.Verify($"{commandLine.Split(' ')[0]}-in-the-pod.table", run.ToString());
    }

    [Fact]
    public async Task Nodes_command_reports_unqueried_speakers_when_the_pod_proxy_is_forbidden()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid("pods/proxy");
        Golden.Verify("nodes-not-queried.table", (await RecordedCli.RunAsync(api, "nodes")).ToString());
    }
}
