using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The base class for tests of TLS listeners. Each certificate's common name is its key.</summary>
public abstract class TlsProxyTest : ProxyTest
{
    /// <summary>The result of a request whose handshake failed or whose connection was closed.</summary>
    protected const string Closed = "closed";

    protected TlsProxyTest()
    {
        Certificates["own"] = Authority.Issue("own");
        Certificates["default"] = Authority.Issue("default");
    }

    protected Dictionary<string, TlsCertificate> Certificates { get; } = [];

    private protected TestCertificateAuthority Authority { get; } = new();

    public override async ValueTask DisposeAsync()
    {
        Authority.Dispose();
        await base.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected static GatewayListener CreateListener(string hostname) =>
        new(hostname, hostname, [CreateRule()], ["own"]);

    protected Task ServeTlsAsync(string? defaultCertificate, params GatewayListener[] listeners) =>
        Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [
                new GatewayPort("a/front", Port, Port, listeners, PortProtocol.Tls)
                {
                    DefaultCertificate = defaultCertificate,
                },
            ],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
        {
            Certificates = Certificates.ToDictionary(),
        });

    /// <returns>The connection, or null if the handshake failed.</returns>
    protected async Task<SslStream?> ConnectAsync(
        string serverName, SslProtocols protocols = SslProtocols.None, SslStreamCertificateContext? certificate = null)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = serverName,
            EnabledSslProtocols = protocols,
            ClientCertificateContext = certificate,
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
        try
        {
            await stream.AuthenticateAsClientAsync(options, Cancellation);
            return stream;
        }
        catch (Exception exception) when (exception is AuthenticationException or IOException)
        {
            await stream.DisposeAsync();
            return null;
        }
    }

    protected SslStreamCertificateContext IssueClientCertificate(string name, bool isTrusted = true)
    {
        using var other = new TestCertificateAuthority("other");
        var certificate = TestCertificateAuthority.LoadWithKey((isTrusted ? Authority : other).Issue(name));
        return SslStreamCertificateContext.Create(certificate, null, offline: true);
    }

    /// <summary>Sends the last request of a connection, and returns the response or <see cref="Closed"/>.</summary>
    protected static async Task<string> GetAsync(SslStream? stream, string host, string headers = "")
    {
        if (stream is null)
            return Closed;
        try
        {
            var request = $"GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n{headers}\r\n";
            using var reader = new StreamReader(stream);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(request), Cancellation);
            var response = await reader.ReadToEndAsync(Cancellation);
            return response.Length > 0 ? response : Closed;
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException)
        {
            return Closed;
        }
    }

    /// <summary>Works like <see cref="GetAsync(SslStream, string, string)"/>, but returns the status code.</summary>
    protected static async Task<string> GetStatusAsync(SslStream? stream, string host)
    {
        var response = await GetAsync(stream, host);
        return response == Closed ? Closed : response.Split(' ')[1];
    }
}
