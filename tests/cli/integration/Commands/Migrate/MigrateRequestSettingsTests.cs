using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the reports on ingress-nginx's settings for the headers and bodies of requests.</summary>
public sealed class MigrateRequestSettingsTests
{
    [Theory]
    [InlineData("use-forwarded-headers: true", "X-Forwarded-Host and X-Forwarded-Port", true)]
    [InlineData("use-forwarded-headers: true, compute-full-forwarded-for: true", "and no proxies", true)]
    [InlineData("compute-full-forwarded-for: true", "compute-full-forwarded-for", false)]
    [InlineData("forwarded-for-header: CF-Connecting-IP", "and not CF-Connecting-IP", true)]
    [InlineData("proxy-request-buffering: 'off'", "proxy-request-buffering", false)]
    [InlineData("proxy-body-size: 2m", "proxy-body-size", false)]
    [InlineData("large-client-header-buffers: 4 128k", "instead of 512 KiB", true)]
    [InlineData("large-client-header-buffers: 128k", "Invalid value", true)]
    public async Task Key_is_reported_if_Clarion_differs(string config, string phrase, bool isReported)
    {
        var report = await MigrateAsync($"controller: {{config: {{{config}}}}}");

        Assert.Equal(isReported, $"{report["lost"]}".Contains(phrase, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("4 16k", null)]
    [InlineData("3 32k", "128Ki")]
    [InlineData("4 128k", "256Ki")]
    public async Task Header_buffers_raise_the_header_limit(string buffers, string? expected)
    {
        var report = await MigrateAsync(
            $"controller: {{config: {{proxy-body-size: 1m, large-client-header-buffers: {buffers}}}}}");

        var policy = report["output"]!.AsArray().Single(item => (string?)item!["kind"] == "TrafficPolicy");
        Assert.Equal(expected, (string?)policy!["spec"]!["limits"]!["headerSize"]);
    }

    [Fact]
    public async Task Disabled_request_buffering_becomes_a_default_of_the_class()
    {
        var report = await MigrateAsync("controller: {config: {proxy-request-buffering: 'off'}}");

        var policy = report["output"]!.AsArray().Single(item => (string?)item!["kind"] == "TrafficPolicy");
        Assert.False((bool?)policy!["spec"]!["upstream"]!["bufferRequestBody"]);
    }

    private static async Task<JsonNode> MigrateAsync(string input)
    {
        var run = await CliRun.RunAsync(["migrate", "-", "-o", "json"], input);
        return JsonNode.Parse(run.Output)!["objects"]![0]!;
    }
}
