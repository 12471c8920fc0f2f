using System.Collections.Concurrent;
using Clarion.Hosting.Otlp;
using Clarion.Tests.Integration.Gateway;

namespace Clarion.Tests.Integration.Hosting;

/// <summary>Runs alone: whoever listens to spans has every proxy of the process make them.</summary>
[CollectionDefinition(nameof(OtlpTests), DisableParallelization = true)]
[Collection(nameof(OtlpTests))]
public sealed class OtlpTests : ProxyTest
{
    private const string Trace = "0af7651916cd43dd8448eb211c80319c";
    private const string Parent = "b7ad6b7169203331";

    [Fact]
    public async Task A_collector_gets_the_metrics_and_a_span_between_those_of_the_client_and_the_pod()
    {
        var posted = new ConcurrentDictionary<string, string>();
        await using var collector = await Pod.StartAsync(async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            posted[context.Request.Path] = await body.ReadToEndAsync(context.RequestAborted);
        });
        await ServeAsync(Rule());
        using var meter = Statistics.CreateMeter();
        string answer;
        await using (OtlpExporter.Start($"http://{collector.Endpoint}", new("gateway-proxy", "1"), meter, 0, Logs))
        {
            await SayAsync("GET /unsampled HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
            answer = await SayAsync(
                $"GET /x HTTP/1.1\r\nHost: a\r\ntraceparent: 00-{Trace}-{Parent}-01\r\nConnection: close\r\n\r\n");
        }

        var own = answer.Split($"00-{Trace}-")[1][..Parent.Length];
        Assert.NotEqual(Parent, own);
        foreach (var part in new[] { Trace, Parent, own, "GET a/www", "clarion-gateway-proxy" })
            Assert.Contains(part, posted["/v1/traces"], StringComparison.Ordinal);
        Assert.DoesNotContain("/unsampled", posted["/v1/traces"], StringComparison.Ordinal);
        Assert.Contains("clarion_gateway_requests_total", posted["/v1/metrics"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_collector_that_is_not_there_is_named_in_the_log()
    {
        using var meter = Statistics.CreateMeter();
        await OtlpExporter.Start($"http://127.0.0.1:{Port}", new("speaker", "1"), meter, 0, Logs)!.DisposeAsync();
        Assert.StartsWith("Cannot send metrics to the", Assert.Single(Logs.Lines), StringComparison.Ordinal);
    }
}
