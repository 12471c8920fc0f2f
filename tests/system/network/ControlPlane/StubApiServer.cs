using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane;

/// <summary>An HTTPS server on port 6443 whose certificate and status code a test can change at any time.</summary>
internal sealed class StubApiServer(Socket listener) : IDisposable
{
    private volatile SslStreamCertificateContext? context;

    public int StatusCode { get; set; } = 200;

    public TimeSpan ResponseDelay { get; set; }

    public static async Task<StubApiServer> StartAsync(LabNode node, IPAddress address)
    {
        var listener = await node.OpenSocketAsync(IPAddress.IPv6Any);
        listener.DualMode = true;
        listener.Bind(new IPEndPoint(address, 6443));
        listener.Listen();
        var server = new StubApiServer(listener);
        server.SetCertificate([ControlPlaneLan.Vip, ControlPlaneLan.Vip6]);
        _ = server.AcceptAsync();
        return server;
    }

    /// <param name="subjects">The IP addresses and DNS names.</param>
    /// <param name="startDay">The start of the validity period of two days, relative to today.</param>
    public void SetCertificate(string[] subjects, int startDay = -1, byte issuerKey = 1)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=kubernetes", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var subject in subjects)
        {
            if (IPAddress.TryParse(subject, out var address))
                names.AddIpAddress(address);
            else
                names.AddDnsName(subject);
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(new[] { issuerKey }));
        var start = TimeProvider.System.GetUtcNow().AddDays(startDay);
        var certificate = request.CreateSelfSigned(start, start.AddDays(2));
        context = SslStreamCertificateContext.Create(certificate, null, offline: true);
    }

    public void Dispose() => listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = RespondAsync(await listener.AcceptAsync());
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private async Task RespondAsync(Socket socket)
    {
        await using var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        try
        {
            var options = new SslServerAuthenticationOptions { ServerCertificateContext = context };
            await stream.AuthenticateAsServerAsync(options);
            var buffer = new byte[4096];
            while (await stream.ReadAsync(buffer) > 0)
            {
                await Task.Delay(ResponseDelay, TimeProvider.System);
                await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {StatusCode}\r\nContent-Length: 0\r\n\r\n"));
            }
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException)
        {
            // The client has disconnected.
        }
    }
}
