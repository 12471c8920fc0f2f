using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Tests.Integration;

/// <summary>An HTTPS server on loopback that responds to one request with an empty JSON object.</summary>
internal sealed class TlsResponder : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);

    public TlsResponder(X509Certificate2 certificate, params X509Certificate2[] intermediates)
    {
        listener.Start();
        Completion = RespondAsync(SslStreamCertificateContext.Create(certificate, [.. intermediates], offline: true));
    }

    public Uri Url => new($"https://{listener.LocalEndpoint}");

    /// <summary>Completes when the client has closed its connection.</summary>
    public Task Completion { get; }

    public void Dispose() => listener.Dispose();

    private async Task RespondAsync(SslStreamCertificateContext certificate)
    {
        try
        {
            await using var stream = new SslStream(new NetworkStream(await listener.AcceptSocketAsync(), true));
            await stream.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions { ServerCertificateContext = certificate });
            await stream.ReadAtLeastAsync(new byte[4096], 1);
            await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}"u8.ToArray());
            await stream.CopyToAsync(Stream.Null);
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException)
        {
            // The client has rejected the certificate.
        }
    }
}
