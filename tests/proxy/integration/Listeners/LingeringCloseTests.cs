using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Proxy.Listeners;

/// <summary>
/// Tests the end of a connection whose client is still sending. A socket that is closed too early responds with a
/// reset, and discards the part of the response that the kernel has not sent yet.
/// </summary>
public sealed class LingeringCloseTests : ManualTimeProxyTest
{
    /// <summary>A size that fits in the initial HTTP/2 window and in the proxy's socket buffer.</summary>
    private const int BodyBytes = 30_000;

    private const string LastRequest = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";

    private static readonly byte[] WindowUpdate = Encode(WindowUpdateFrame, 0, 0, [0, 0, 0, 1]);

    private TestBackend download = null!;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        download = await TestBackend.StartAsync(async context =>
        {
            context.Response.ContentLength = BodyBytes;
            await context.Response.Body.WriteAsync(new byte[BodyBytes]);
        });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule())],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [download.Endpoint] }));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await download.DisposeAsync();
    }

    [Theory]
    [InlineData("shutdown")]
    [InlineData("GOAWAY")]
    public async Task Slow_HTTP2_client_receives_the_end_of_its_last_response(string cause)
    {
        await using var stream = await ConnectAsync();
        var request = Encode(HeadersFrame, EndStreamFlag | EndHeadersFlag, 1, [0x82, 0x86, 0x84, 1, 1, (byte)'a']);
        await stream.WriteAsync((byte[])[.. Preface, .. request], Cancellation);
        while ((await ReadAsync(stream, Cancellation)).Type != HeadersFrame)
            continue;

        var stop = cause == "shutdown" ? Proxy.StopAsync(Cancellation) : Task.CompletedTask;
        if (cause == "GOAWAY")
            await stream.WriteAsync(Encode(GoAwayFrame, 0, 0, new byte[8]), Cancellation);
        await WaitForHalfCloseAsync();

        var receivedBytes = 0;
        while (receivedBytes < BodyBytes)
        {
            await stream.WriteAsync(WindowUpdate, Cancellation);
            if (await ReadAsync(stream, Cancellation) is (DataFrame, _, var payload))
                receivedBytes += payload.Length;
        }

        Assert.Equal(BodyBytes, receivedBytes);
        stream.Close();
        await stop;
    }

    [Fact]
    public async Task Slow_HTTP1_client_that_sends_another_request_receives_the_end_of_its_last_response()
    {
        await using var stream = await ConnectAsync(LastRequest);
        await WaitForHalfCloseAsync();

        // The limit of 30 s starts only when the kernel has sent the response.
        Time.Advance(TimeSpan.FromMinutes(1));
        await SendForAsync(stream, TimeSpan.FromSeconds(2));

        Assert.EndsWith(new string('\0', BodyBytes), await ReadToEndAsync(stream), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Content-Length: 1000000000", "403")]
    [InlineData("Content-Length: invalid", "400")]
    public async Task Client_can_finish_a_rejected_upload_before_it_reads_the_response(string header, string status)
    {
        await ServeAsync(CreateRule() with { Policies = AllowOnly() });
        await using var stream = await ConnectAsync($"POST / HTTP/1.1\r\nHost: a\r\n{header}\r\n\r\n");

        // Kestrel skips an unread body for five seconds of real time.
        await WaitForHalfCloseAsync(sender: stream);
        await stream.WriteAsync(new byte[20_000_000], Cancellation);

        Assert.StartsWith($"HTTP/1.1 {status}", await ReadToEndAsync(stream), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 30)]
    [InlineData(false, 300)]
    public async Task Client_that_never_stops_sending_loses_its_connection(bool readsResponse, int seconds)
    {
        await using var stream = await ConnectAsync(LastRequest);
        await WaitForHalfCloseAsync();
        if (readsResponse)
            await ReadToEndAsync(stream);
        await SendForAsync(stream, TimeSpan.FromSeconds(2));

        Time.Advance(TimeSpan.FromSeconds(seconds));

        await Assert.ThrowsAsync<IOException>(() => SendForAsync(stream, TimeSpan.FromSeconds(30)));
        await WaitForReleaseAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Connection_is_released_when_its_client_closes_or_stays_silent(bool closes)
    {
        await using var stream = await ConnectAsync(LastRequest);
        await ReadToEndAsync(stream);

        if (closes)
            stream.Close();

        await WaitForReleaseAsync();
    }

    [Fact]
    public async Task End_of_the_shutdown_ends_a_lingering_connection()
    {
        await using var stream = await ConnectAsync(LastRequest);
        await WaitForHalfCloseAsync();

        await Proxy.StopAsync(new CancellationToken(canceled: true));

        await Assert.ThrowsAsync<IOException>(() => SendForAsync(stream, TimeSpan.FromSeconds(30)));
    }

    private static async Task<string> ReadToEndAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        return await reader.ReadToEndAsync(Cancellation);
    }

    private static async Task SendForAsync(Stream stream, TimeSpan duration)
    {
        var pause = TimeSpan.FromMilliseconds(100);
        for (var elapsed = TimeSpan.Zero; elapsed < duration; elapsed += pause)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes(LastRequest), Cancellation);
            await Task.Delay(pause, TimeProvider.System, Cancellation);
        }
    }

    private async Task<NetworkStream> ConnectAsync(string request = "")
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), Cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Waits until the proxy has queued its FIN, which a client sees only after the response.</summary>
    /// <param name="sender">A connection that keeps sending in the meantime, or null.</param>
    private Task<bool> WaitForHalfCloseAsync(Stream? sender = null) => Eventually.WaitUntilAsync(
        "the proxy has finished sending", TimeSpan.FromMinutes(1),
        async token =>
        {
            await (sender ?? Stream.Null).WriteAsync(new byte[1], token);
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections().Any(connection =>
                connection.LocalEndPoint.Port == Port && connection.State is TcpState.FinWait1 or TcpState.FinWait2);
        },
        Cancellation);

    private Task<bool> WaitForReleaseAsync() => Eventually.WaitUntilAsync(
        "the proxy has released the connection", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Proxy.Capacity.Connections.Count == 0), Cancellation);
}
