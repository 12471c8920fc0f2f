using System.Net;
using Clarion.Api.Gateways;
using Clarion.Distribution;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Tests.Integration;

namespace Clarion.Tests.Smoke;

/// <summary>
/// Runs <c>clarion gateway-proxy</c> in front of a backend that echoes requests. The proxy reads its routes from a
/// snapshot file, because the embedded API server does not have the resources that the gateway controller reads.
/// </summary>
public sealed class ProxySmokeTests : IDisposable
{
    private const string Site = "shop.example";

    private readonly string snapshotFile = Path.GetTempFileName();
    private readonly int proxyPort = FreePorts.Take(1)[0];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Request_reaches_the_backend_only_if_its_host_has_a_route()
    {
        await using var backend = await TestBackend.StartAsync();
        await File.WriteAllBytesAsync(snapshotFile, EncodeSnapshot(backend.Endpoint), Cancellation);
        await using var proxy = new ComponentProcess(
            "gateway-proxy", $"--snapshot-file={snapshotFile}", $"--controller=127.0.0.1:{FreePorts.Closed}");
        await proxy.WaitUntilReadyAsync(Cancellation);

        using var response = await PostOrderAsync(Site);
        using var otherHostResponse = await PostOrderAsync("other.example");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var echoedLines = (await response.Content.ReadAsStringAsync(Cancellation)).Split('\n');
        Assert.Equal("POST /orders", echoedLines[0]);
        Assert.Contains("X-Forwarded-For: 127.0.0.1", echoedLines);
        Assert.Equal("one book", echoedLines[^1]);
        Assert.Equal(HttpStatusCode.NotFound, otherHostResponse.StatusCode);
    }

    [Theory]
    [InlineData("--log-level=none", "\"target\":\"/orders\",")]
    [InlineData("--access-log", "\"target\":\"/orders?token=1\",")]
    [InlineData("--access-log-format=ingress-nginx", "\"POST /orders HTTP/1.1\" 404")]
    [InlineData("--access-log-format=off", null)]
    [InlineData("--access-log=false", null)]
    public async Task Access_log_is_on_unless_an_option_turns_it_off(string option, string? expected)
    {
        await File.WriteAllBytesAsync(snapshotFile, EncodeSnapshot("127.0.0.1:1"), Cancellation);
        await using var proxy = new ComponentProcess(
            "gateway-proxy", $"--snapshot-file={snapshotFile}", $"--controller=127.0.0.1:{FreePorts.Closed}", option);
        await proxy.WaitUntilReadyAsync(Cancellation);

        using var response = await PostOrderAsync("other.example", "?token=1");

        var log = await proxy.StopAsync(Cancellation);
        if (expected is null)
            Assert.DoesNotContain("/orders", log, StringComparison.Ordinal);
        else
            Assert.Contains(expected, log, StringComparison.Ordinal);
    }

    public void Dispose() => File.Delete(snapshotFile);

    private byte[] EncodeSnapshot(string endpoint)
    {
        var rule = new HttpRule(
            "default/shop", [Site], [new HttpRouteMatch()], [], [new WeightedBackend("shop", 1, [])]);
        var port = new GatewayPort("default/front", 80, proxyPort, [new GatewayListener("http", "", [rule])]);
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["shop"] = [endpoint] };
        return SnapshotMessages.Encode(PartitionedSnapshot.Create(new RoutingSnapshot([port], endpoints)).FullUpdate);
    }

    private async Task<HttpResponseMessage> PostOrderAsync(string host, string query = "")
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        client.DefaultRequestHeaders.Host = host;
        using var body = new StringContent("one book");
        return await client.PostAsync($"http://127.0.0.1:{proxyPort}/orders{query}", body, Cancellation);
    }
}
