namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests that the late body of one response cannot become the response to another client.</summary>
public sealed class ResponseFramingTests
{
    [Theory]
    [InlineData("HEAD", 200, "content-length: 5")]
    [InlineData("HEAD", 200, "content-type: text/plain")]
    [InlineData("GET", 304, "content-length: 5")]
    [InlineData("GET", 304, "transfer-encoding: chunked")]
    [InlineData("GET", 205, "content-length: 5")]
    [InlineData("GET", 205, "transfer-encoding: chunked")]
    [InlineData("GET", 205, "content-type: text/plain")]
    [InlineData("GET", 204, "content-length: 5")]
    [InlineData("GET", 204, "transfer-encoding: chunked")]
    public async Task Connection_is_not_reused_while_a_declared_body_can_follow(
        string method, int status, string framingHeader)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        string? firstConnection = null;
        await rig.ServeAsync(connection => Interlocked.CompareExchange(ref firstConnection, connection.Id, null) is null
            ? connection.SendHeadersAsync(status, framingHeader)
            : connection.RespondAsync(connection.Id));

        using var response = await rig.SendRawAsync($"{method} / HTTP/1.1\r\nHost: a.example\r\n\r\n");
        var statusLine = await response.ReadLineAsync(TestContext.Current.CancellationToken);

        Assert.StartsWith($"HTTP/1.1 {status}", statusLine, StringComparison.Ordinal);
        Assert.NotEqual(firstConnection, await rig.GetStringAsync());
    }
}
