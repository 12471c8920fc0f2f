using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests that a malformed response from a backend affects only the client that sent the request.</summary>
public sealed class HostileBackendTests : ProxyTest
{
    private const string OkStatusLine = "HTTP/1.1 200 OK\r\n";

    private const string InjectedResponse = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil";

    [Theory]
    [InlineData(OkStatusLine + "Content-Length: 2\r\n\r\nok" + InjectedResponse, "200", "ok")]
    [InlineData(OkStatusLine + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n" + InjectedResponse,
        "200", "\r\n\r\n")]
    [InlineData("HTTP/1.1 204 No Content\r\nContent-Length: 4\r\n\r\nbody" + InjectedResponse, "204", "\r\n\r\n")]
    [InlineData("HTTP/1.1 100 Continue\r\n\r\n" + OkStatusLine + "Content-Length: 2\r\n\r\nok", "200", "ok")]
    [InlineData("HTTP/1.1 101 Switching Protocols\r\nUpgrade: any\r\n\r\n" + InjectedResponse, "502", "")]
    [InlineData(OkStatusLine + "Content-Length: 2\r\nContent-Length: 3\r\n\r\nabc", "502", "")]
    [InlineData(OkStatusLine + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", "502", "")]
    [InlineData(OkStatusLine + "X-Any: a\r\n folded\r\n\r\n", "502", "")]
    [InlineData("what?\r\n\r\n", "502", "")]
    [InlineData(OkStatusLine + "X-Any: a\r\n...", "502", "")]
    public async Task Malformed_or_excess_response_data_does_not_reach_the_next_client(
        string rawResponse, string status, string expectedSuffix)
    {
        using var backend = new RawBackend(rawResponse);
        await ServeAsync(backend);
        var response = await SendRawAsync("GET /first HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        Assert.StartsWith($"HTTP/1.1 {status} ", response, StringComparison.Ordinal);
        Assert.EndsWith(expectedSuffix, response, StringComparison.Ordinal);
        Assert.DoesNotContain("evil", response, StringComparison.Ordinal);
        using var nextResponse = await GetAsync("/next");
        Assert.Equal("next", await nextResponse.Content.ReadAsStringAsync(Cancellation));
    }

    [Fact]
    public async Task Backend_can_reject_an_upload_before_it_ends()
    {
        using var backend = new RawBackend("HTTP/1.1 413 Content Too Large\r\nContent-Length: 3\r\n\r\nbig");
        await ServeAsync(backend);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await using var client = new NetworkStream(socket);
        await client.WriteAsync(Encoding.Latin1.GetBytes(
            $"POST /first HTTP/1.1\r\nHost: a\r\nContent-Length: 10000000\r\n\r\n{new string('x', 100_000)}"),
                Cancellation);
        using var reader = new StreamReader(client);
        Assert.StartsWith("HTTP/1.1 413 ", await reader.ReadLineAsync(Cancellation), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, "200")]
    [InlineData(101, "502")]
    public async Task Number_of_informational_responses_is_limited(int count, string status)
    {
        var hints = string.Concat(Enumerable.Repeat("HTTP/1.1 103 Early Hints\r\n\r\n", count));
        using var backend = new RawBackend(hints + OkStatusLine + "Content-Length: 0\r\n\r\n");
        await ServeAsync(backend);
        var response = await SendRawAsync("GET /first HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        Assert.StartsWith($"HTTP/1.1 {status} ", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Response_with_endless_trailers_is_aborted()
    {
        using var backend = new RawBackend(
            OkStatusLine + "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-Any: a\r\n...");
        await ServeAsync(backend);
        await Record.ExceptionAsync(() => SendRawAsync("GET /first HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"));
        await backend.Aborted.WaitAsync(Cancellation);
    }

    private Task ServeAsync(RawBackend backend) => Proxy.ApplySnapshotAsync(new Routing.Snapshots.RoutingSnapshot(
        [new Routing.Snapshots.GatewayPort(
            "a/front", Port, Port, [new Routing.Snapshots.GatewayListener("http", "", [CreateRule()])])],
        new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));

    /// <summary>
    /// A backend that responds to <c>/first</c> with the given raw bytes and to all other requests normally. If the
    /// bytes end in "...", it repeats a header line forever.
    /// </summary>
    private sealed class RawBackend : IDisposable
    {
        private readonly LoopbackListener listener;
        private readonly TaskCompletionSource aborted = new();
        private readonly string rawResponse;

        public RawBackend(string rawResponse)
        {
            this.rawResponse = rawResponse;
            listener = new LoopbackListener(HandleConnectionAsync);
        }

        public string Endpoint => listener.Endpoint;

        /// <summary>Completes when the proxy aborts the connection.</summary>
        public Task Aborted => aborted.Task;

        public void Dispose() => listener.Dispose();

        private async Task HandleConnectionAsync(Socket client)
        {
            using var connection = client;
            var buffer = new byte[10_000];
            try
            {
                while (await client.ReceiveAsync(buffer) > 0)
                {
                    var isFirst = buffer.AsSpan().IndexOf("/first"u8) is > 0 and < 10;
                    await client.SendAsync(Encoding.ASCII.GetBytes(
                        isFirst ? rawResponse.TrimEnd('.') : OkStatusLine + "Content-Length: 4\r\n\r\nnext"));
                    while (isFirst && rawResponse.EndsWith("...", StringComparison.Ordinal))
                        await client.SendAsync("X-Any: a\r\n"u8.ToArray());
                }
            }
            catch (SocketException)
            {
                aborted.TrySetResult();
            }
        }
    }
}
