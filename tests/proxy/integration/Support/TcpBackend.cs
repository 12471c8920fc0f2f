using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>
/// A TCP backend on loopback. It sends its name, waits for the client to half-close, echoes all received data and
/// closes. If the client sends <c>reset</c>, the backend resets the connection.
/// </summary>
internal sealed class TcpBackend : IDisposable
{
    private readonly LoopbackListener listener;
    private readonly string name;
    private readonly X509Certificate2? certificate;

    /// <param name="certificate">The TLS certificate, or <c>null</c> for plain TCP.</param>
    public TcpBackend(string name, X509Certificate2? certificate = null)
    {
        this.name = name;
        this.certificate = certificate;
        listener = new LoopbackListener(HandleConnectionAsync);
    }

    public string Endpoint => listener.Endpoint;

    public void Dispose() => listener.Dispose();

    private async Task HandleConnectionAsync(Socket client)
    {
        try
        {
            Stream stream = new NetworkStream(client, ownsSocket: true);
            if (certificate is not null)
            {
                var sslStream = new SslStream(stream);
                await sslStream.AuthenticateAsServerAsync(certificate);
                stream = sslStream;
            }

            await using (stream)
            {
                await stream.WriteAsync(Encoding.ASCII.GetBytes(name));
                var received = new MemoryStream();
                var buffer = new byte[1_000];
                while (await stream.ReadAsync(buffer) is var length and > 0)
                {
                    received.Write(buffer, 0, length);
                    if (!buffer.AsSpan(0, length).StartsWith("reset"u8))
                        continue;
                    client.LingerState = new LingerOption(true, 0);
                    client.Dispose();
                    return;
                }

                await stream.WriteAsync(received.ToArray());
            }
        }
        catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException
            or System.Security.Authentication.AuthenticationException)
        {
            // The client has disconnected.
        }
    }
}
