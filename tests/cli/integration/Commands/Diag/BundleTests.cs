using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands.Diag;

/// <summary>Tests how the diagnostics bundle is collected from a cluster with speakers, and what it contains.</summary>
public sealed class BundleTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-diag-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string BundlePath => Path.Combine(folder, "fault.tar.gz");

    [Fact]
    public async Task Bundle_contains_speaker_state_and_omits_unrelated_pods()
    {
        await using var api = await RecordedApiServer.StartAsync("unhealthy");
        api.Add("{kind: Pod, metadata: {name: unrelated-pod, namespace: metallb-system}, spec: {nodeName: n1}}");
        await RecordedCli.RunAsync(api, $"diag --file {BundlePath}");
        var files = await TarGzReader.ReadAsync(BundlePath, Cancellation);
        Assert.Contains("\"requestsReceived\": 42", files["fault/speakers/n1.json"], StringComparison.Ordinal);
        Assert.Contains("name: speaker-1", files["fault/objects/pods.yaml"], StringComparison.Ordinal);
        Assert.DoesNotContain("unrelated-pod", files["fault/objects/pods.yaml"], StringComparison.Ordinal);
        Assert.Contains("name: web.1", files["fault/objects/events-of-services.yaml"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bundle_has_the_messages_of_a_proxy_and_none_of_the_requests_that_follow_them()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.ServesAllProxyQueries = true;
        api.AddGatewayController().Add("""
            kind: Pod
            metadata: {name: proxy, namespace: metallb-system, labels: {app: metallb, component: gateway-proxy}}
            spec: {nodeName: n1, containers: [{name: gateway-proxy}]}
            status: {phase: Running}
            """).Add("{kind: ProxyFailuresView, node: n1, messages: [Rotated away]}");
        string[] messages = ["""{"level":"warn","msg":"Request failed","id":1521}""", "   at Program.Main()"];
        string[] requests =
        [
            """{"ts":"2027-01-04T12:00:00.000Z","level":"info","msg":"Request","id":1520,"target":"/a"}""",
            """{"ts":"2027-01-04T12:00:00.000Z","level":"info","msg":"Connection","id":1518,"client":"::1"}""",
            """end of a split line","bytesIn":0,"bytesOut":5}""",
            """::1 - ann [04/Jan/2027:12:00:00 +0000] "GET /a HTTP/1.1" 200 5 "-" "-" 9 0.001 [a-b-80] [] - - - - -""",
            """end of a split line" 9 0.001 [a-b-80] [] - - - - -""",
            "[::1] [04/Jan/2027:12:00:00 +0000] TCP 200 9 5 0.001",
        ];
        api.LogLines["proxy"] = [.. messages, .. Enumerable.Repeat(requests, 2_000).SelectMany(lines => lines)];

        await RecordedCli.RunAsync(api, $"diag --file {BundlePath}");

        var files = await TarGzReader.ReadAsync(BundlePath, Cancellation);
        Assert.Equal(string.Join('\n', messages) + "\n", files["fault/logs/proxy.gateway-proxy.log"]);
        Assert.Equal("Rotated away\n", files["fault/logs/proxy.messages.log"]);
    }

    [Fact]
    public async Task Diag_command_runs_the_credential_plugin_only_once()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        using var script = new PluginScript();
        script.WriteCredential("""{"token": "t"}""");
        await File.WriteAllTextAsync(
            api.KubeconfigPath,
            (await File.ReadAllTextAsync(api.KubeconfigPath, Cancellation))
                .Replace("\"cluster\": \"c\"", "\"cluster\": \"c\", \"user\": \"u\"", StringComparison.Ordinal)
                .Replace(
                    "{\"current-context\"",
                    "{\"users\": [{\"name\": \"u\", \"user\": {\"exec\": {\"command\": \"" + script.Path
                        + "\", \"apiVersion\": \"client.authentication.k8s.io/v1\", "
                        + "\"interactiveMode\": \"Never\"}}}], \"current-context\"",
                    StringComparison.Ordinal),
            Cancellation);
        var run = await RecordedCli.RunAsync(api, $"diag --file {BundlePath}");
        Assert.Equal(("", 1), (run.Error, script.RunCount));
        Assert.Contains(
            "exit code 0", (await TarGzReader.ReadAsync(BundlePath, Cancellation))["fault/commands/status.txt"],
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Diag_command_collects_the_rest_when_the_server_version_is_forbidden()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid("version");
        var run = await RecordedCli.RunAsync(api, $"diag --file {BundlePath}");
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains(
            "API server unknown", (await TarGzReader.ReadAsync(BundlePath, Cancellation))["fault/versions.txt"],
            StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
