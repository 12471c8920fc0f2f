using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Comparison.Peers;

/// <summary>One end of a TCP connection, with or without TLS.</summary>
/// <param name="cancellation">Ends all operations.</param>
internal sealed class Wire(Socket socket, CancellationToken cancellation) : IDisposable
{
    private readonly byte[] buffer = new byte[32 * 1024];
    private ReadOnlyMemory<byte> unread;

    public Stream Stream { get; private set; } = new NetworkStream(socket);

    public CancellationToken Cancellation => cancellation;

    /// <summary>Returns whether an exception means that one of the two ends has ended the connection.</summary>
    public static bool IsDisconnect(Exception exception) => exception
        is IOException or SocketException or ObjectDisposedException or AuthenticationException
        or InvalidOperationException { Source: "System.Net.Security" };

    public Task StartClientTlsAsync(X509Certificate2 expected, bool isHttp2) => StartTls().AuthenticateAsClientAsync(
        new SslClientAuthenticationOptions
        {
            TargetHost = Site.Host,
            ApplicationProtocols = [isHttp2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11],
            // An empty trust store saves the search through the system's CAs.
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            },
            RemoteCertificateValidationCallback = (_, certificate, _, _) => expected.Equals(certificate),
        },
        cancellation);

    public Task StartServerTlsAsync(SslStreamCertificateContext certificate) => StartTls().AuthenticateAsServerAsync(
        new SslServerAuthenticationOptions { ServerCertificateContext = certificate }, cancellation);

    public async Task WriteAsync(ReadOnlyMemory<byte> data) => await Stream.WriteAsync(data, cancellation);

    /// <summary>Writes in one piece, or in two pieces if there is something to do between them.</summary>
    public async Task WriteAsync(byte[] data, Func<Task>? halfway)
    {
        var firstLength = halfway is null ? 0 : data.Length / 2;
        if (halfway is not null)
        {
            await WriteAsync(data.AsMemory(0, firstLength));
            await halfway();
        }

        await WriteAsync(data.AsMemory(firstLength));
    }

    /// <returns>Data that is valid until the next read. It is empty at the end of the stream.</returns>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(int maxLength)
    {
        if (unread.IsEmpty)
            unread = buffer.AsMemory(0, await Stream.ReadAsync(buffer, cancellation));
        var data = unread[..Math.Min(maxLength, unread.Length)];
        unread = unread[data.Length..];
        return data;
    }

    public async Task<string> ReadLineAsync()
    {
        var line = new StringBuilder();
        while (await ReadAsync(1) is { IsEmpty: false } next)
        {
            if (next.Span[0] == '\n')
                return line.ToString().TrimEnd('\r');
            line.Append((char)next.Span[0]);
        }

        throw new EndOfStreamException();
    }

    /// <summary>Sends TLS's close_notify and a FIN.</summary>
    public async Task HalfCloseAsync()
    {
        try
        {
            if (Stream is SslStream tls)
                await tls.ShutdownAsync();
        }
        catch (CryptographicException)
        {
            // OpenSSL sends no close_notify while a concurrent read is within a session ticket, or has failed.
        }

        socket.Shutdown(SocketShutdown.Send);
    }

    /// <summary>Closes a half-closed socket. The kernel resets the connection if there is further input.</summary>
    public void Close() => socket.Dispose();

    public void Reset() => socket.Close(timeout: 0);

    public void Dispose()
    {
        Reset();
        Stream.Dispose();
    }

    private SslStream StartTls()
    {
        var tls = new SslStream(Stream);
        Stream = tls;
        return tls;
    }
}
