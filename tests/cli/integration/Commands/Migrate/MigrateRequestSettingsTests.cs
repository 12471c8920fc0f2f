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
    [InlineData("proxy-request-buffering: 'off'", "delays an upload", true)]
    [InlineData("proxy-body-size: 2m", "without Content-Length", true)]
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

    [Theory]
    [InlineData("1025k", "proxy-request-buffering: 'on'", true)]
    [InlineData("0", "backend-protocol: HTTP", true)]
    [InlineData("1m", "backend-protocol: HTTP", false)]
    [InlineData("0", "backend-protocol: GRPC", false)]
    [InlineData("0", "proxy-request-buffering: 'off'", false)]
    public async Task Ingress_is_reported_if_nginx_buffers_larger_bodies(string size, string other, bool isReported)
    {
        var report = await MigrateAsync($$"""
            apiVersion: networking.k8s.io/v1
            kind: Ingress
            metadata:
              name: site
              annotations:
                nginx.ingress.kubernetes.io/proxy-body-size: "{{size}}"
                nginx.ingress.kubernetes.io/{{other}}
            spec:
              ingressClassName: nginx
              defaultBackend: {service: {name: web, port: {number: 80} } }
            """);

        Assert.Equal(isReported, $"{report["lost"]}".Contains("without Content-Length", StringComparison.Ordinal));
    }

    private static async Task<JsonNode> MigrateAsync(string input)
    {
        var run = await CliRun.RunAsync(["migrate", "-", "-o", "json"], input);
        return JsonNode.Parse(run.Output)!["objects"]![0]!;
    }
}
