using System.Net;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests that the proxy behaves in the same way for every upstream protocol.</summary>
public sealed class UpstreamBehaviorTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Early_response_reaches_the_client_during_the_upload(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.SendHeadersAsync(413));
        using var client = await rig.SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10000000\r\n\r\n{new string('x', 10_000)}");
        Assert.StartsWith("HTTP/1.1 413 ", await ReadLineAsync(client), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(UpstreamProtocol.Http1)]
    [InlineData(UpstreamProtocol.Http1OverTls)]
    public async Task Early_response_reaches_the_client_if_the_endpoint_then_resets(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(async connection =>
        {
            await connection.SendHeadersAsync(401);
            await connection.ResetAsync();
        });
        using var response = await rig.PostAsync(5_000_000);
        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Status_204_with_a_content_length_is_forwarded(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.SendHeadersAsync(204, "content-length: 5"));
        using var response = await rig.GetAsync();
        Assert.Equal(HttpStatusCode.NoContent, response.StatusCode);
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Responses_to_HEAD_and_status_304_keep_their_content_length(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var status = 200;
        await rig.ServeAsync(connection => connection.SendHeadersAsync(status, "content-length: 5"));
        using var request = new HttpRequestMessage(HttpMethod.Head, "/");
        using var head = await rig.Client.SendAsync(request, Cancellation);
        Assert.Equal(5, head.Content.Headers.ContentLength);
        status = 304;
        using var notModified = await rig.GetAsync();
        Assert.Equal(HttpStatusCode.NotModified, notModified.StatusCode);
        Assert.Equal(5, notModified.Content.Headers.ContentLength);
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Informational_responses_are_skipped(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(async connection =>
        {
            await connection.SendHeadersAsync(100, "x-any: a");
            await connection.SendHeadersAsync(103, "link: </style.css>");
            await connection.RespondAsync("final");
        });
        Assert.Equal("final", await rig.GetStringAsync());
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Trailers_reach_an_http2_client(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.RespondAsync("body"));
        rig.Client.DefaultRequestVersion = HttpVersion.Version20;
        rig.Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        using var response = await rig.GetAsync();
        Assert.Equal(["yes"], response.TrailingHeaders.GetValues("x-end"));
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Headers_and_each_part_of_the_body_are_forwarded_without_delay(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        using var clientProgress = new SemaphoreSlim(0);
        await rig.ServeAsync(async connection =>
        {
            await connection.StartBodyAsync();
            await clientProgress.WaitAsync(Cancellation);
            await connection.SendDataAsync("first\n");
            await clientProgress.WaitAsync(Cancellation);
            await connection.EndBodyAsync();
        });
        using var body = new StreamReader(
            await rig.Client.GetStreamAsync(new Uri("/", UriKind.Relative), Cancellation));
        clientProgress.Release();
        Assert.Equal("first", await ReadLineAsync(body));
        clientProgress.Release();
        Assert.Null(await ReadLineAsync(body));
    }

    [Fact]
    public async Task Local_reply_has_no_part_of_the_body_of_a_response_that_failed_before_it_started()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        // Kestrel cannot start a 205 response with a body. A timeout can end any response at the same point.
        await rig.ServeAsync(connection => ((ScriptedHttp2Connection)connection).SendResponseAsync(205, "stale"));

        // The proxy responds with 502 if it has not read the body yet, and otherwise aborts the response.
        for (var i = 0; i < 20; i++)
        {
            var body = "";
            var error = await Record.ExceptionAsync(async () =>
            {
                using var response = await rig.GetAsync();
                body = await response.Content.ReadAsStringAsync(Cancellation);
            });
            Assert.True(error is null or HttpRequestException, $"{error}");
            Assert.Equal("", body);
        }
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Reset_in_the_body_aborts_the_response(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var hasStarted = new TaskCompletionSource();
        await rig.ServeAsync(async connection =>
        {
            await connection.StartBodyAsync();
            await connection.SendDataAsync("half\n");
            await hasStarted.Task;
            await connection.ResetAsync();
        });
        using var body = new StreamReader(
            await rig.Client.GetStreamAsync(new Uri("/", UriKind.Relative), Cancellation));
        Assert.Equal("half", await ReadLineAsync(body));
        hasStarted.SetResult();
        await Assert.ThrowsAnyAsync<IOException>(() => ReadLineAsync(body));
        Assert.Contains("cause ConnectionReset,", await rig.WaitForLogAsync(" ms, "), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Clients_without_a_login_share_a_connection(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(async connection =>
            await connection.RespondAsync($"{connection.Id} {await connection.ReadBodyAsync()}"));
        using var first = await rig.PostAsync(0);
        await rig.WaitForLogAsync(" 200 in ");
        Assert.Equal(
            await first.Content.ReadAsStringAsync(Cancellation),
            await rig.CreateClient().GetStringAsync(new Uri("/", UriKind.Relative), Cancellation));
    }

    [Theory]
    [InlineData(UpstreamProtocol.Http1)]
    [InlineData(UpstreamProtocol.Http1OverTls)]
    public async Task Data_that_arrives_with_the_101_response_is_relayed(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.SendRawAsync(
            "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\nhello\n"));
        using var client = await rig.SendRawAsync(
            "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 101 ", await ReadLineAsync(client), StringComparison.Ordinal);
        while (await ReadLineAsync(client) is { Length: > 0 } header)
            Assert.Contains(": ", header, StringComparison.Ordinal);
        Assert.Equal("hello", await ReadLineAsync(client));
    }

    [Theory]
    [InlineData(UpstreamProtocol.Http1)]
    [InlineData(UpstreamProtocol.Http1OverTls)]
    public async Task Unsolicited_response_does_not_reach_the_next_request(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        // The body exceeds the proxy's buffer, so the excess data remains in the socket or in the TLS stream.
        var body = new string('x', 8_000);
        await rig.ServeAsync(connection => connection.SendRawAsync(
            $"HTTP/1.1 200 OK\r\nContent-Length: 8000\r\n\r\n{body}HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil"));
        Assert.Equal(body, await rig.GetStringAsync());
        Assert.Equal(body, await rig.GetStringAsync());
    }

    private static Task<string?> ReadLineAsync(StreamReader reader) =>
        reader.ReadLineAsync(Cancellation).AsTask().WaitAsync(UpstreamRig.WaitTimeout, Cancellation);
}
