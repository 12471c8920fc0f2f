using System.Net;
using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>Tests that every request ends with a response or a reset, and is recorded once.</summary>
public sealed class ResponseEndTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [Slow]
    [InlineData(UpstreamProtocol.Http1, false, "PUT")]
    [InlineData(UpstreamProtocol.Http1, true, "PUT")]
    [InlineData(UpstreamProtocol.Http1, false, "HEAD")]
    [InlineData(UpstreamProtocol.H2c, false, "PUT")]
    [InlineData(UpstreamProtocol.H2c, true, "HEAD")]
    public async Task Every_status_is_forwarded_even_if_it_must_not_have_a_body(
        UpstreamProtocol protocol, bool usesHttp2, string method)
    {
        await using var rig = new UpstreamRig(protocol);
        var status = 0;
        await rig.ServeAsync(connection => RespondAsync(connection, status));

        for (status = 200; status <= 999; status++)
        {
            using var response = await SendAsync(rig, usesHttp2, method);

            Assert.Equal(status, (int)response.StatusCode);
            var hasBody = method != "HEAD" && status is not (204 or 205 or 304);
            Assert.Equal(hasBody ? "[]" : "", await response.Content.ReadAsStringAsync(Cancellation));
            Assert.False(response.Headers.Contains("Proxy-Status"));
        }

        await rig.WaitForLogAsync(" 205 in ");
    }

    /// <summary>The translation rejects these headers. Here they make Kestrel throw at the end of a response.</summary>
    [Theory]
    [InlineData(false, 204, "Transfer-Encoding", "chunked")]
    [InlineData(false, 200, "X-Note", "a\nb")]
    [InlineData(true, 200, "X-Note", "a\nb")]
    [InlineData(true, 200, "Content-Length", "9")]
    public async Task Exception_in_Kestrel_ends_the_request_and_is_recorded_once(
        bool usesHttp2, int status, string header, string value)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        var filter = new HttpHeaderFilter { Set = [new HttpHeader(header, value)] };
        rig.Policies["a/policy"] = new ProxyPolicy { ResponseHeaders = filter };
        rig.Rule = rig.Rule with { Policies = ["a/policy"] };
        await rig.ServeAsync(connection => RespondAsync(connection, status));

        await Assert.ThrowsAsync<HttpRequestException>(() => SendAsync(rig, usesHttp2, "POST"));

        await rig.WaitForLogAsync($"reason {LocalReplyReason.Failure},");
        Assert.Single(rig.Logs.Lines, line => line.StartsWith("POST ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Missing_body_is_a_failure_of_the_HTTP2_endpoint()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        await rig.ServeAsync(connection => connection.SendHeadersAsync(200, "content-length: 5"));

        await rig.AssertFailureAsync(rig.GetAsync(), 502, FailureCause.InvalidResponse);
    }

    private static Task RespondAsync(ScriptedConnection connection, int status) =>
        connection is ScriptedHttp2Connection http2
            ? http2.SendResponseAsync(status, "[]")
            : connection.SendRawAsync($"HTTP/1.1 {status} Status\r\nContent-Length: 2\r\n\r\n[]");

    private static async Task<HttpResponseMessage> SendAsync(UpstreamRig rig, bool usesHttp2, string method)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), "/")
        {
            Version = usesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            // HttpClient would resend a request without content after a reset.
            Content = new ByteArrayContent([]),
        };
        return await rig.Client.SendAsync(request, Cancellation);
    }
}
