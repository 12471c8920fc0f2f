using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Clarion.Tests.Integration.Proxy.Support;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>A server that follows a <see cref="ServerScript"/>.</summary>
internal sealed class StallingServer : IDisposable
{
    private const int DnsPort = 53;

    private readonly StalledSockets sockets = new();
    private readonly List<IDisposable> listeners = [];
    private readonly ServerScript script;
    private readonly Func<bool> isReached;
    private int requestCount;

    public StallingServer(ServerScript script, IPAddress address)
    {
        this.script = script;
        switch (script.Behavior)
        {
            case ServerBehavior.DropsQueries:
                var nameServer = Own(new UdpClient(DnsPort));
                Endpoint = "dns:stalled.example:80";
                isReached = () => nameServer.Available > 0;
                break;
            case ServerBehavior.DropsSyn:
                // One connection fills the accept queue.
                var full = Own(new TcpListener(address, 0));
                full.Start(backlog: 0);
                var endpoint = (IPEndPoint)full.LocalEndpoint;
                Own(new TcpClient()).Connect(endpoint);
                Endpoint = $"{endpoint}";
                isReached = () => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
                    .Any(entry => entry.State == TcpState.SynSent && entry.RemoteEndPoint.Port == endpoint.Port);
                break;
            default:
                Endpoint = Own(new LoopbackListener(ServeAsync, address)).Endpoint;
                isReached = () => RequestCount > 0;
                break;
        }
    }

    public string Endpoint { get; }

    /// <summary>Whether the proxy has sent a request, a query or a SYN to the server.</summary>
    public bool IsReached => isReached();

    public int RequestCount => Volatile.Read(ref requestCount);

    public void Dispose()
    {
        listeners.ForEach(listener => listener.Dispose());
        sockets.Dispose();
    }

    private T Own<T>(T listener)
        where T : IDisposable
    {
        listeners.Add(listener);
        return listener;
    }

    private async Task ServeAsync(Socket socket)
    {
        var stream = sockets.Add(socket);
        try
        {
            await (script.Behavior == ServerBehavior.RepliesToStreams ? ServeStreamsAsync(stream) : ReplyAsync(stream));
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            // The proxy has closed the connection, or the test has ended.
            socket.Dispose();
        }
    }

    private async Task ReplyAsync(Stream stream)
    {
        await stream.ReadAtLeastAsync(new byte[4096], 1);
        var number = Interlocked.Increment(ref requestCount);
        await stream.WriteAsync(script.CreateReply(0));
        if (script.Behavior == ServerBehavior.ReadsEverything)
            await stream.CopyToAsync(Stream.Null, 16 * 1024);
        else if (number % 2 == 0)
            await StalledSockets.TrickleAsync(stream, script.Trickle);
    }

    private async Task ServeStreamsAsync(Stream stream)
    {
        const int MagicLength = 24;
        await stream.ReadExactlyAsync(new byte[MagicLength]);
        await stream.WriteAsync(Encode(SettingsFrame, 0, 0, []));
        await stream.WriteAsync(Encode(SettingsFrame, AckFlag, 0, []));
        await stream.WriteAsync(Encode(WindowUpdateFrame, 0, 0, [0x40, 0, 0, 0]));
        while (true)
        {
            var frame = await ReadAsync(stream, CancellationToken.None);
            if (frame.Type != HeadersFrame)
                continue;
            Interlocked.Increment(ref requestCount);
            await stream.WriteAsync(script.CreateReply(frame.Stream));
        }
    }
}
