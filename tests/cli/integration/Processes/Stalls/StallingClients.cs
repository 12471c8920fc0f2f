using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>Opens connections that follow a <see cref="ClientScript"/>.</summary>
/// <param name="sharesAddress">Whether all clients have the bystander's address, as they do behind a tunnel.</param>
internal sealed class StallingClients(StallState state, StallRoutes routes, bool sharesAddress) : IDisposable
{
    /// <summary>The number of addresses and namespaces over which an attack is spread.</summary>
    public const int Spread = 12;

    private const int StreamsPerConnection = 128;

    private static readonly TimeSpan QuietTime = TimeSpan.FromMilliseconds(200);

    private readonly StalledSockets sockets = new();

    private readonly byte[][] payloads =
    [
        .. Enumerable.Range(0, state.NamespaceCount)
            .Select(site => state.Client.CreatePayload(StallRoutes.GetHost(site), StreamsPerConnection)),
    ];

    public int Count { get; private set; }

    /// <summary>Runs the script for a single request, and reports what the proxy does with it.</summary>
    /// <returns>
    /// The status code or "ServerHello", if any, followed by "(closed)" if the proxy does not keep waiting.
    /// </returns>
    public async Task<string> ProbeAsync()
    {
        var stream = await ConnectAsync(0);
        _ = stream.WriteAsync(state.Client.CreatePayload(StallRoutes.GetHost(0), 1)).AsTask();
        using var timeout = new CancellationTokenSource(state.Reply is null or "" ? QuietTime : Bystander.Timeout);
        var reply = "";
        try
        {
            reply = await ReadReplyAsync(stream, timeout.Token);
            timeout.CancelAfter(QuietTime);
            if (state.Client.IsHttp2)
                reply += await ReadHttp2StatusAsync(stream, timeout.Token);
            else
                await stream.ReadExactlyAsync(new byte[64 * 1024], timeout.Token);
            return reply;
        }
        catch (OperationCanceledException)
        {
            return reply;
        }
        catch (IOException)
        {
            return $"{reply}(closed)";
        }
    }

    /// <summary>Opens more connections. It waits only briefly for payloads that the proxy leaves unread.</summary>
    public async Task AddAsync(int count)
    {
        var indexes = Enumerable.Range(Count, count);
        Count += count;
        // On a busy machine, hundreds of concurrent handshakes would time out.
        foreach (var batch in indexes.Chunk(state.Client.Transport == ClientTransport.Tls ? 30 : count))
            await Task.WhenAll(batch.Select(StartAsync)).WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System);
    }

    public void Dispose() => sockets.Dispose();

    private static async Task<string> ReadHttp2StatusAsync(Stream stream, CancellationToken cancellation)
    {
        const byte IndexedStatus200 = 0x88;
        while (true)
        {
            var (type, _, payload) = await Http2Frames.ReadAsync(stream, cancellation);
            if (type is Http2Frames.ResetFrame or Http2Frames.GoAwayFrame)
                throw new IOException("The proxy has ended the stream.");
            if (type == Http2Frames.HeadersFrame)
                return payload[0] == IndexedStatus200 ? "200" : "another status than 200";
        }
    }

    private async Task<string> ReadReplyAsync(Stream stream, CancellationToken cancellation)
    {
        const byte HandshakeRecord = 22;
        if (state.Client.IsHttp2)
            return await ReadHttp2StatusAsync(stream, cancellation);
        var start = new byte["HTTP/1.1 200".Length];
        await stream.ReadExactlyAsync(start, cancellation);
        return start[0] == HandshakeRecord ? "ServerHello" : Encoding.ASCII.GetString(start)[^3..];
    }

    /// <summary>The attackers arrive one after another, so that each takes a share of what the others left.</summary>
    private int GetAttacker(int index) => index * Spread / state.Client.Connections % Spread;

    private async Task StartAsync(int index)
    {
        try
        {
            var stream = await ConnectAsync(index);
            var payload = stream.WriteAsync(payloads[GetAttacker(index) % payloads.Length]).AsTask();
            if (index % 2 == 0)
                _ = TrickleAsync(stream, payload);
            await payload.WaitAsync(StalledSockets.TrickleInterval)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException
            or SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.ConnectionRefused })
        {
            // The proxy has evicted the connection, or has crashed. The oracle detects a crash.
        }
    }

    private async Task TrickleAsync(Stream stream, Task payload)
    {
        await payload;
        await StalledSockets.TrickleAsync(stream, state.Client.Trickle);
    }

    private async Task<Stream> ConnectAsync(int index)
    {
        var source = sharesAddress ? Bystander.Address : $"127.0.1.{1 + GetAttacker(index)}";
        var site = GetAttacker(index) % state.NamespaceCount;
        var stream = sockets.Add(await LoopbackClient.ConnectAsync(source, routes.GetAttackedPort(site)));
        if (state.Client.Transport != ClientTransport.Tls)
            return stream;
        var options = StallRoutes.CreateTlsOptions();
        options.TargetHost = StallRoutes.GetHost(site);
        options.ApplicationProtocols = state.Client.IsHttp2 ? [SslApplicationProtocol.Http2] : null;
        var tls = new SslStream(stream);
        await tls.AuthenticateAsClientAsync(options);
        return tls;
    }
}
