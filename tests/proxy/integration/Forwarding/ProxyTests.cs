using System.Net;
using System.Net.Sockets;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Backends;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests how the proxy forwards requests and responses.</summary>
public sealed class ProxyTests : ManualTimeProxyTest
{
    [Theory]
    [InlineData("/a%2Fb//c?x=%7e&y=1", "/a%2Fb//c?x=%7e&y=1")]
    [InlineData("/../../%61dmin/.?../%61", "/admin/?../%61")]
    public async Task Backend_receives_a_path_below_the_root_and_the_unchanged_query(string sent, string received)
    {
        await ServeAsync(CreateRule());
        var response = await SendRawAsync($"GET {sent} HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n\r\n");
        Assert.Contains($"GET {received}\n", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/admin#x")]
    [InlineData("/public/%%32e%%32e/admin")]
    [InlineData("/..%2Fadmin")]
    [InlineData("/..\\admin")]
    [InlineData("/%2e%2e%5cadmin")]
    public async Task Ambiguous_path_is_rejected_with_400(string sent)
    {
        await ServeAsync(CreateRule());
        Assert.StartsWith(
            "HTTP/1.1 400", await SendRawAsync($"GET {sent} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hop_by_hop_headers_are_removed_and_the_client_IP_cannot_be_forged()
    {
        await ServeAsync(CreateRule());
        var response = await SendRawAsync(
            "GET / HTTP/1.0\r\nHost: a.example:8080\r\nConnection: x-hop, host\r\nX-Hop: 1\r\nX-Passed: 2\r\n"
            + "X-Forwarded-For: 8.8.8.8\r\nX-Forwarded-Host: evil\r\nX-Real-IP: 8.8.8.8\r\n"
            + "Forwarded: for=8.8.8.8\r\nx-action: hop\r\n\r\n");
        foreach (var header in new[]
        {
            "Host: a.example:8080", "X-Forwarded-For: 127.0.0.1", "X-Forwarded-Host: a.example:8080",
            "X-Forwarded-Proto: http", "X-Passed: 2",
        })
            Assert.Contains($"\n{header}\n", response, StringComparison.Ordinal);
        Assert.DoesNotContain("X-Hop", response, StringComparison.Ordinal);
        Assert.DoesNotContain("8.8.8.8", response, StringComparison.Ordinal);
        Assert.Contains("X-Pod: yes", response, StringComparison.Ordinal);
        Assert.DoesNotContain("X-Secret", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Consecutive_POST_requests_succeed_on_pooled_connections()
    {
        await ServeAsync(CreateRule());
        for (var i = 0; i < 500; i++)
        {
            using var response = await Client.PostAsync($"http://127.0.0.1:{Port}/", null, Cancellation);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        }
    }

    [Fact]
    public async Task Each_kind_of_routing_or_backend_failure_gets_its_status_code()
    {
        await ServeAsync(CreateRule() with { Hostnames = ["b.example"] });
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("/")).StatusCode);
        await ServeAsync(CreateRule() with { Backends = [new WeightedBackend(null, 1, [])] });
        Assert.Equal(HttpStatusCode.InternalServerError, (await GetAsync("/")).StatusCode);
        await ServeAsync(CreateRule() with { Backends = [] });
        Assert.Equal(HttpStatusCode.InternalServerError, (await GetAsync("/")).StatusCode);
        await ServeAsync(CreateRule() with { Backends = [new WeightedBackend("none", 1, [])] });
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await GetAsync("/")).StatusCode);
        await ServeAsync(CreateRule() with { Backends = [new WeightedBackend("dead", 1, [])] });
        Assert.Equal(HttpStatusCode.BadGateway, (await GetAsync("/")).StatusCode);
    }

    [Fact]
    public async Task Unreachable_endpoint_causes_no_failed_requests()
    {
        // With the accept queue full, the kernel ignores further connection attempts.
        using var unresponsive = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        unresponsive.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        unresponsive.Listen(0);
        using var queuedConnection = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await queuedConnection.ConnectAsync(unresponsive.LocalEndPoint!, Cancellation);
        await ServeAsync(
            CreateRule() with { Backends = [new WeightedBackend("faulty", 1, [])] }, $"{unresponsive.LocalEndPoint}");
        var failoverTimeout = TimeSpan.FromMilliseconds(250);
        for (var i = 0; i < 4; i++)
        {
            var request = GetAsync("/");
            await Task.WhenAny(request, Time.WaitForTimerAsync(due => due == failoverTimeout, Cancellation));
            Time.Advance(failoverTimeout);
            Assert.Equal(HttpStatusCode.OK, (await request).StatusCode);
        }

        await ServeAsync(CreateRule() with { Backends = [new WeightedBackend("partial", 1, [])] });
        for (var i = 0; i < 20; i++)
            Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
    }

    [Fact]
    public async Task Client_that_expects_100_Continue_receives_it()
    {
        await ServeAsync(CreateRule());
        using var client = new HttpClient(new SocketsHttpHandler { Expect100ContinueTimeout = TimeSpan.FromHours(1) });
        client.DefaultRequestHeaders.ExpectContinue = true;
        using var body = new StringContent("body");
        using var response = await client.PostAsync($"http://127.0.0.1:{Port}/", body, Cancellation);
        Assert.EndsWith("\nbody", await response.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gateway_source_ranges_apply_to_existing_and_new_connections()
    {
        await ServeAsync(CreateRule());
        Assert.Equal(200, (int)(await GetAsync("/")).StatusCode);
        await ServeAsync(CreatePort(CreateRule()) with { Gateway = "b/other", AllowedSources = [] });
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync("/"));
        using var newClient = new HttpClient();
        await Assert.ThrowsAsync<HttpRequestException>(
            () => newClient.GetAsync($"http://127.0.0.1:{Port}/", Cancellation));
    }

    [Fact]
    public async Task Punycode_hostname_is_forwarded_unchanged()
    {
        const string Host = "xn--bcher-kva.example";
        await ServeAsync(CreateRule() with { Hostnames = [Host] });
        var response = await SendRawAsync($"GET / HTTP/1.1\r\nHost: {Host}\r\nConnection: close\r\n\r\n");
        Assert.Contains($"X-Forwarded-Host: {Host}\n", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Endpoint_that_repeatedly_aborts_requests_is_ejected()
    {
        var abortCount = 0;
        using var broken = new LoopbackListener(async client =>
        {
            Interlocked.Increment(ref abortCount);
            using (client)
                await client.ReceiveAsync(new byte[1_000]);
        });
        await ServeAsync(CreateRule() with { Backends = [new WeightedBackend("faulty", 1, [])] }, broken.Endpoint);
        Assert.Equal(5, await CountFailuresAsync());

        // When the ejection expires, the endpoint receives one more request.
        Time.Advance(TimeSpan.FromSeconds(4.9));
        Assert.Equal(0, await CountFailuresAsync());
        Time.Advance(TimeSpan.FromSeconds(0.1));
        Assert.Equal(1, await CountFailuresAsync());

        async Task<int> CountFailuresAsync()
        {
            for (var i = 0; i < 100; i++)
            {
                using var response = await GetAsync("/");
                Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            }

            return Interlocked.Exchange(ref abortCount, 0);
        }
    }

    [Fact]
    public async Task Truncated_response_does_not_look_complete()
    {
        await ServeAsync(CreateRule());
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{Port}/");
        request.Headers.Add("x-action", "abort");
        request.Headers.Host = "a.example";
        // The proxy returns 502 if the backend aborts before the proxy has received the response headers.
        var status = HttpStatusCode.BadGateway;
        var failure = await Record.ExceptionAsync(
            async () => status = (await Client.SendAsync(request, Cancellation)).StatusCode);
        Assert.True(failure is HttpRequestException || status == HttpStatusCode.BadGateway, $"{failure} {status}");
    }

    [Theory]
    [InlineData(1, 10_000_000)]
    [InlineData(2, 10_000_000)]
    public async Task Large_bodies_are_forwarded_in_both_directions_over_HTTP_1_and_HTTP_2(int version, int length)
    {
        await ServeAsync(CreateRule());
        var sent = new byte[length];
        new Random(7).NextBytes(sent);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{Port}/")
        {
            Version = new(version, version == 1 ? 1 : 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(sent),
        };
        request.Headers.Host = "a.example";
        request.Headers.Add("x-action", "later");
        using var response = await Client.SendAsync(request, Cancellation);
        Assert.Equal(version, response.Version.Major);
        var received = await response.Content.ReadAsByteArrayAsync(Cancellation);
        Assert.True(received.AsSpan().EndsWith(sent), "The echoed body differs from the request body.");
    }

    [Fact]
    [Slow]
    public async Task Requests_are_split_by_backend_weight()
    {
        await ServeAsync(
            CreateRule() with { Backends = [new WeightedBackend("pod", 9, []), new WeightedBackend(null, 1, [])] });
        var statuses = new List<HttpStatusCode>();
        for (var i = 0; i < 5_000; i++)
            statuses.Add((await GetAsync("/")).StatusCode);
        WeightedSplitTests.AssertShare(
            statuses.Count(status => status == HttpStatusCode.InternalServerError), statuses.Count, 0.1);
    }

    [Fact]
    public async Task In_flight_request_completes_during_graceful_shutdown()
    {
        var requestReceived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var echo = await TestBackend.StartAsync(async context =>
        {
            requestReceived.TrySetResult();
            using var body = new StreamReader(context.Request.Body);
            await context.Response.WriteAsync(await body.ReadToEndAsync(Cancellation), Cancellation);
        });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule())], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [echo.Endpoint] }));
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(
            "POST / HTTP/1.1\r\nHost: a.example\r\nContent-Length: 4\r\n\r\nbo"u8.ToArray(), Cancellation);
        await requestReceived.Task.WaitAsync(TimeSpan.FromSeconds(60), Cancellation);
        _ = Proxy.DrainAsync();
        Assert.True((await GetAsync("/")).Headers.ConnectionClose);
        var stopTask = Proxy.StopAsync(Cancellation);
        await stream.WriteAsync("dy"u8.ToArray(), Cancellation);
        using var reader = new StreamReader(stream);
        var response = await reader.ReadToEndAsync(Cancellation);
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.EndsWith("body", response.TrimEnd('\r', '\n', '0'), StringComparison.Ordinal);
        await stopTask;
    }

    [Fact]
    public async Task Port_is_closed_when_no_Gateway_uses_it()
    {
        await ServeAsync(CreateRule());
        await Proxy.ApplySnapshotAsync(RoutingSnapshot.Empty);
        Client.CancelPendingRequests();

        // A child process that another test starts holds a copy of the listening socket until its exec.
        await Eventually.WaitUntilAsync(
            "the port refuses connections", TimeSpan.FromSeconds(30),
            async token =>
            {
                using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                return await Record.ExceptionAsync(() => socket.ConnectAsync(IPAddress.Loopback, Port, token).AsTask());
            },
            error => error is SocketException { SocketErrorCode: SocketError.ConnectionRefused }, Cancellation);
    }
}
