using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>
/// A client connection that can send what no HTTP library would. Strings hold one byte per character (Latin-1).
/// </summary>
/// <param name="random">Decides how the requests are grouped, split and delayed.</param>
internal abstract class FuzzConnection(Random random, CancellationToken cancellation) : IDisposable
{
    private Stream stream = Stream.Null;
    private string unread = "";

    /// <summary>The response to each request that the client has started to send.</summary>
    public Dictionary<FuzzRequest, FuzzResponse> Responses { get; } = [];

    protected Random Random => random;

    protected Socket Socket { get; } =
        new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    /// <summary>Sends the requests in pipelined or multiplexed batches until the proxy closes the connection.</summary>
    /// <exception cref="InvalidDataException">The proxy sent something that is not a response.</exception>
    public async Task RunAsync(int port, IReadOnlyList<FuzzRequest> requests)
    {
        Socket.Bind(new IPEndPoint(new IPAddress([127, 0, 1, (byte)requests[0].Client]), 0));
        await Socket.ConnectAsync(IPAddress.Loopback, port, cancellation);
        stream = new NetworkStream(Socket);
        try
        {
            if (requests[0].Protocol == ClientProtocol.Http2OverTls)
                await StartTlsAsync();
            foreach (var batch in requests.Chunk(random.Next(1, 4)))
            {
                foreach (var request in batch)
                    Responses[request] = new FuzzResponse();
                var sending = SendAsync(batch);
                await Task.WhenAll(ReceiveAsync([.. batch.Where(request => !request.IsReset)]), sending);
            }
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            // The proxy may close a connection. The oracle checks the responses that have arrived until then.
        }
    }

    /// <summary>Resets the connection, which also keeps a long run from using up the ports.</summary>
    public void Dispose()
    {
        Socket.Close(timeout: 0);
        stream.Dispose();
    }

    protected abstract Task SendAsync(FuzzRequest[] batch);

    protected abstract Task ReceiveAsync(FuzzRequest[] batch);

    /// <summary>Splits data into up to three parts.</summary>
    protected IEnumerable<string> Split(string data)
    {
        var first = random.Next(data.Length + 1);
        var second = random.Next(first, data.Length + 1);
        string[] parts = random.Next(3) == 0 ? [data] : [data[..first], data[first..second], data[second..]];
        return parts.Where(part => part.Length > 0);
    }

    /// <summary>Sends data, and sometimes pauses so that the proxy forwards it before more arrives.</summary>
    protected async Task WriteAsync(string data)
    {
        await stream.WriteAsync(Encoding.Latin1.GetBytes(data), cancellation);
        if (random.Next(3) == 0)
            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(1, 5)), TimeProvider.System, cancellation);
    }

    protected async Task<string> ReadAsync(int length)
    {
        while (unread.Length < length)
            await ReadMoreAsync();
        var data = unread[..length];
        unread = unread[length..];
        return data;
    }

    protected async Task<string> ReadLineAsync()
    {
        int length;
        while ((length = unread.IndexOf("\r\n", StringComparison.Ordinal)) < 0)
            await ReadMoreAsync();
        return (await ReadAsync(length + 2))[..length];
    }

    private async Task ReadMoreAsync()
    {
        var buffer = new byte[2_048];
        var length = await stream.ReadAtLeastAsync(buffer, 1, throwOnEndOfStream: true, cancellation);
        unread += Encoding.Latin1.GetString(buffer, 0, length);
    }

    private Task StartTlsAsync()
    {
        var tls = new SslStream(stream);
        stream = tls;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = FuzzRequest.Host,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
        return tls.AuthenticateAsClientAsync(options, cancellation);
    }
}
