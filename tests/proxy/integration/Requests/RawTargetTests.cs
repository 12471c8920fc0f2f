using System.Net.Sockets;
using System.Text;
using Clarion.Api.Gateways;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>Tests request targets with bytes above 127. The strings have one character per byte.</summary>
public sealed class RawTargetTests : ProxyTest
{
    private const string Munich = "M\u00c3\u00bcnchen";

    [Theory]
    [InlineData($"/search?q={Munich}", "/search?q=M%C3%BCnchen")]
    [InlineData($"/{Munich}", "/M%C3%BCnchen")]
    [InlineData($"/{Munich}?a=^", "/M%C3%BCnchen?a=^")]
    [InlineData("/%c3\u00bc/\u00ff", "/%c3%BC/%FF")]
    // Some servers remove these two bytes as whitespace.
    [InlineData("/admin\u00a0?action=delete\u0085", "/admin%A0?action=delete%85")]
    [InlineData("/%\u00c3\u00bc", null)]
    [InlineData($"/{Munich}#a", null)]
    [InlineData($"/?{Munich}\u007f", null)]
    public async Task Backend_receives_the_bytes_percent_encoded(string target, string? expected)
    {
        await ServeAsync(CreateRule());
        Assert.Equal(expected, await RawTargetClient.ForwardAsync(Port, target, usesHttp2: false));
        Assert.Equal(expected, await RawTargetClient.ForwardAsync(Port, target, usesHttp2: true));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rules_match_the_decoded_characters(bool usesHttp2)
    {
        HttpRouteMatch[] matches =
        [
            new(new HttpPathMatch("Exact", "/München")), new(QueryParams: [new HttpValueMatch("q", "München")]),
        ];
        await ServeAsync(CreatePort(CreateRule(), CreateRule() with { Matches = matches, Policies = AllowOnly() }));

        Assert.Null(await RawTargetClient.ForwardAsync(Port, $"/{Munich}", usesHttp2));
        Assert.Null(await RawTargetClient.ForwardAsync(Port, $"/?q={Munich}", usesHttp2));
        Assert.NotNull(await RawTargetClient.ForwardAsync(Port, $"/{Munich}er?q={Munich}er", usesHttp2));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10_000)]
    public async Task Each_request_of_a_connection_keeps_its_own_target_and_its_body(int segmentLength)
    {
        const string Body = $"GET /{Munich} HTTP/1.1\r\n";
        var received = new List<string>();
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            using var body = new StreamReader(context.Request.Body, Encoding.Latin1);
            received.Add($"{context.Request.QueryString} {await body.ReadToEndAsync()}");
        });
        await Proxy.ApplySnapshotAsync(new Routing.Snapshots.RoutingSnapshot(
            [CreatePort(CreateRule())],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));
        var requests = $"\r\nPOST /?\u00e1 HTTP/1.1\r\nHost: a\r\nContent-Length: {Body.Length}\r\n\r\n{Body}"
            + "\r\nGET /?\u00e2 HTTP/1.1\r\nHost: a\r\n\r\n"
            + "GET /?^ HTTP/1.1\r\nHost: a\r\n\r\n"
            + "GET http://a/?\u00e3 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
        await using var client = new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), true);
        client.Socket.NoDelay = true;

        foreach (var segment in Encoding.Latin1.GetBytes(requests).Chunk(segmentLength))
        {
            await client.WriteAsync(segment, Cancellation);
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, Cancellation);
        }

        await client.CopyToAsync(Stream.Null, Cancellation);
        Assert.Equal([$"?%E1 {Body}", "?%E2 ", "?^ ", "?%E3 "], received);
    }

    [Theory]
    [InlineData("G\u00c9T / HTTP/1.1\r\nHost: a")]
    [InlineData("GET \u00e9/ HTTP/1.1\r\nHost: a")]
    [InlineData("GET /a \u00e9 HTTP/1.1\r\nHost: a")]
    [InlineData("GET /a\u00a0HTTP/1.1\r\nHost: a")]
    [InlineData("GET http://\u00e9/ HTTP/1.1\r\nHost: ^")]
    public async Task Bytes_outside_of_the_path_and_the_query_are_rejected(string request)
    {
        await ServeAsync(CreateRule());
        Assert.StartsWith("HTTP/1.1 400", await SendRawAsync($"{request}\r\n\r\n"), StringComparison.Ordinal);
    }
}
