using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the annotations for timeouts, endpoint selection and error pages.</summary>
public sealed class BackendAnnotationTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";

    [Fact]
    [Covers("upstream-vhost")]
    public async Task Upstream_vhost_replaces_the_host_header()
    {
        PutSite("upstream-vhost=internal:8080");

        Assert.Contains("Host: internal:8080", await GetLinesAsync(Shop));
    }

    [Fact]
    [Covers("proxy-read-timeout")]
    public async Task Read_timeout_ends_a_request_to_a_silent_backend()
    {
        await StartServiceAsync(
            "a/slow",
            handler: context => Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted));
        Put("a/site", "Prefix / slow", "proxy-read-timeout=1");

        await AssertOutcomesAsync($"{Shop} -> 504");
    }

    [Fact]
    [Covers("proxy-connect-timeout")]
    public async Task Connect_timeout_ends_a_handshake_that_gets_no_response()
    {
        using var listener = StartSilentService();
        using var queued = await LoopbackClient.ConnectAsync("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        Put("a/site", "Prefix / silent", "proxy-connect-timeout=1");

        // Without the annotation, a failed connection causes 502.
        await AssertOutcomesAsync($"{Shop} -> 504");
    }

    [Fact]
    [Covers("proxy-send-timeout")]
    public async Task Send_timeout_ends_an_upload_that_the_backend_does_not_read()
    {
        using var listener = StartSilentService();
        Put("a/site", "Prefix / silent", "proxy-send-timeout=1");
        using var client = await ConnectAsync();
        await client.SendAsync("PUT / HTTP/1.1\r\nHost: shop.example\r\nContent-Length: 16000000\r\n\r\n"u8.ToArray());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        stop.CancelAfter(TimeSpan.FromSeconds(50));
        Task upload = client.SendAsync(new byte[16_000_000], stop.Token).AsTask();

        var response = new byte[12];
        await client.ReceiveAsync(response, stop.Token);
        await stop.CancelAsync();
        await upload.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal("HTTP/1.1 504"u8.ToArray(), response);
    }

    [Theory]
    [Covers("affinity session-cookie-name session-cookie-path session-cookie-domain session-cookie-samesite "
        + "session-cookie-secure session-cookie-max-age session-cookie-expires")]
    [InlineData("INGRESSCOOKIE", "Path=/app; HttpOnly; Max-Age=9", "session-cookie-expires=9")]
    [InlineData(
        "route", "Path=/; HttpOnly; SameSite=None; Secure; Domain=shop.example; Max-Age=7", "session-cookie-name=route",
        "session-cookie-path=/", "session-cookie-domain=shop.example", "session-cookie-samesite=None",
        "session-cookie-secure=true", "session-cookie-max-age=7")]
    public async Task Cookie_keeps_a_client_on_its_endpoint(string name, string attributes, params string[] annotations)
    {
        await StartServiceAsync("a/many", replicas: 3);
        Put("a/site", "Prefix /app many", ["affinity=cookie", .. annotations]);

        using var first = await SendAsync($"{Shop}app");

        var cookie = GetHeader(first, "Set-Cookie").Split("; ", 2);
        Assert.Equal($"{name} {attributes}", $"{cookie[0].Split('=')[0]} {cookie[1]}");
        Assert.Equal([GetHeader(first, "X-Replica")], await GetReplicasAsync(Header("Cookie", cookie[0])));
    }

    [Fact]
    [Covers("upstream-hash-by")]
    public async Task Requests_with_the_same_key_reach_one_endpoint()
    {
        await StartServiceAsync("a/many", replicas: 3);
        Put("a/site", "Prefix /app many", "upstream-hash-by=$http_x_user");

        Assert.Single(await GetReplicasAsync(Header("X-User", "ann")));
    }

    [Fact]
    [Covers("custom-http-errors")]
    public async Task Custom_errors_come_from_the_default_backend()
    {
        await StartServiceAsync("a/broken", handler: context =>
        {
            context.Response.StatusCode = StatusCodes.Status418ImATeapot;
            return context.Response.WriteAsync("details", context.RequestAborted);
        });
        Put("a/site", "Prefix / broken", "custom-http-errors=418", "default-backend=api");
        Put("a/bare", "Prefix /bare broken", "custom-http-errors=418");

        var page = await GetLinesAsync(Shop);

        Assert.Subset(
            page.ToHashSet(), new HashSet<string> { "X-Code: 418", "X-Ingress-Name: site", "X-Namespace: a" });
        Assert.Equal([""], await GetLinesAsync($"{Shop}bare"));
        await AssertOutcomesAsync($"{Shop} -> 418");
    }

    [Fact]
    [Covers("default-backend")]
    public async Task Default_backend_serves_while_the_Service_has_no_endpoints()
    {
        Cluster.PutService("a/late");
        Put("a/site", "Prefix / late", "default-backend=api");
        await AssertOutcomesAsync($"{Shop} -> a/api");

        await StartServiceAsync("a/late");

        await AssertOutcomesAsync($"{Shop} -> a/late");
    }

    /// <summary>Starts a/silent, whose endpoint completes one TCP handshake and reads nothing.</summary>
    private TcpListener StartSilentService()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start(backlog: 0);
        Cluster.PutService("a/silent", ((IPEndPoint)listener.LocalEndpoint).Port);
        return listener;
    }

    private async Task<HashSet<string>> GetReplicasAsync(Action<HttpRequestMessage> configure)
    {
        var replicas = new HashSet<string>();
        for (var i = 0; i < 12; i++)
        {
            using var response = await SendAsync($"{Shop}app", configure);
            replicas.Add(GetHeader(response, "X-Replica"));
        }

        return replicas;
    }
}
