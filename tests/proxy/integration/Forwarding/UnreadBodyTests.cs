using System.Threading.Channels;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests that a body that a server leaves unread or receives only in part affects no other request.</summary>
public sealed class UnreadBodyTests
{
    private const string Hidden = "GET /hidden HTTP/1.1\r\nHost: a\r\n\r\n";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("GET", "hello", "close")]
    [InlineData("OPTIONS", "hello", "close")]
    [InlineData("DELETE", "hello", "close")]
    [InlineData("HEAD", "", "close")]
    [InlineData("GET", "", "")]
    [InlineData("DELETE", "", "")]
    [InlineData("POST", "hello", "")]
    [InlineData("PROPFIND", "hello", "")]
    public async Task Every_server_receives_Connection_close_with_HEAD_or_an_unusual_body(
        string method, string body, string expected)
    {
        var auth = new HttpExternalAuth("HTTP", new BackendReference("")) { ForwardBody = new(100) };
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        rig.Rule = rig.Rule with { Mirrors = [new Mirror("pod", 1, 1)], AuthServers = [new AuthServer("pod", auth)] };

        var values = await RecordHeaderAsync(
            rig, "Connection", 3, $"{method} / HTTP/1.1\r\nHost: a\r\nContent-Length: {body.Length}\r\n\r\n{body}");

        Assert.Equal([expected, expected, expected], values);
    }

    [Theory]
    [InlineData("GET", "hello", "close")]
    [InlineData("HEAD", "", "")]
    public async Task Login_keeps_its_connection_after_HEAD_but_not_after_an_unusual_body(
        string method, string body, string expected)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);

        var values = await RecordHeaderAsync(
            rig, "Connection", 1, $"{method} / HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM TlRMTVNTUAAB\r\n"
                + $"Content-Length: {body.Length}\r\n\r\n{body}");

        Assert.Equal([expected], values);
    }

    [Theory]
    [InlineData(UpstreamProtocol.Http1)]
    [InlineData(UpstreamProtocol.H2c)]
    public async Task Expect_reaches_neither_an_endpoint_nor_a_mirror(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        rig.Rule = rig.Rule with { Mirrors = [new Mirror("pod", 1, 1, rig.IsHttp2)] };

        var values = await RecordHeaderAsync(
            rig, "Expect", 2, "POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\nab");

        Assert.Equal(["", ""], values);
    }

    [Fact]
    public async Task Body_on_a_closed_client_connection_is_not_routed_as_a_request()
    {
        var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await using (rig)
        {
            var arrival = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await rig.ServeAsync(connection =>
            {
                arrival.TrySetResult();
                return connection.DiscardAsync();
            });

            using var client = await rig.SendRawAsync("GET /slow HTTP/1.1\r\nHost: a\r\n\r\n"
                + $"POST /outer HTTP/1.1\r\nHost: a\r\nContent-Length: {Hidden.Length}\r\n\r\n{Hidden}");
            await arrival.Task.WaitAsync(UpstreamRig.WaitTimeout, Cancellation);
            client.Close();
            await rig.WaitForLogAsync("/slow");
        }

        Assert.DoesNotContain(rig.Logs.Lines, line => line.Contains("/hidden", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Body_on_a_connection_that_the_proxy_has_aborted_is_not_routed_as_a_request()
    {
        var post = $"POST /outer HTTP/1.1\r\nHost: a\r\nContent-Length: {Hidden.Length}\r\n\r\n{Hidden}";
        var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await using (rig)
        {
            await rig.ServeAsync(async connection =>
            {
                var isPost = await connection.ReadBodyAsync() > 0;
                await connection.StartBodyAsync();
                await (isPost ? connection.EndBodyAsync() : connection.CloseAsync());
            });

            // Kestrel's parser races with the notifications of the abort.
            for (var i = 0; i < 100; i++)
            {
                using var client = await rig.SendRawAsync($"{post}GET /truncated HTTP/1.1\r\nHost: a\r\n\r\n{post}");
                await Record.ExceptionAsync(() => client.ReadToEndAsync(Cancellation));
            }
        }

        Assert.Contains(rig.Logs.Lines, line => line.Contains("/truncated", StringComparison.Ordinal));
        Assert.DoesNotContain(rig.Logs.Lines, line => line.Contains("/hidden", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Mirror_that_closes_its_connection_does_not_receive_a_POST_again()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        var copies = 0;
        var mirror = rig.CreateEndpoint(connection =>
        {
            Interlocked.Increment(ref copies);
            return connection.CloseAsync();
        });
        rig.OtherBackends["mirror"] = [mirror.Address];
        rig.Rule = rig.Rule with { Mirrors = [new Mirror("mirror", 1, 1)] };
        await rig.ServeAsync(connection => connection.RespondAsync("ok"));

        using var response = await rig.PostAsync(0);
        await rig.WaitForLogAsync("Mirror mirror: ");

        Assert.Equal(1, copies);
    }

    [Theory]
    [InlineData(UpstreamProtocol.Http1, "zz\r\n")]
    [InlineData(UpstreamProtocol.Http1, "ffffffff\r\n")]
    [InlineData(UpstreamProtocol.H2c, "ffffffff\r\n")]
    public async Task Invalid_chunk_is_rejected_while_the_endpoint_waits_for_the_body(
        UpstreamProtocol protocol, string chunk)
    {
        await using var rig = new UpstreamRig(protocol);
        rig.Policies["a/stream"] = new ProxyPolicy { Upstream = new UpstreamRule { BuffersBody = false } };
        rig.Rule = rig.Rule with { Policies = ["a/stream"] };
        await rig.ServeAsync(connection => connection.DiscardAsync());

        using var client = await rig.SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n{chunk}");
        var statusLine = client.ReadLineAsync(Cancellation).AsTask();

        Assert.Equal("HTTP/1.1 400 Bad Request", await statusLine.WaitAsync(UpstreamRig.WaitTimeout, Cancellation));
    }

    /// <summary>Sends a request, and returns a header of each of the requests that it causes.</summary>
    private static async Task<List<string>> RecordHeaderAsync(UpstreamRig rig, string name, int count, string request)
    {
        var values = Channel.CreateUnbounded<string>();
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            values.Writer.TryWrite(context.Request.Headers[name].ToString());
        });
        await rig.SetEndpointsAsync(rig.IsHttp2 ? backend.Http2Endpoint : backend.Endpoint);
        using var client = await rig.SendRawAsync(request);
        return await values.Reader.ReadAllAsync(Cancellation).Take(count).ToListAsync(Cancellation).AsTask()
            .WaitAsync(UpstreamRig.WaitTimeout, Cancellation);
    }
}
