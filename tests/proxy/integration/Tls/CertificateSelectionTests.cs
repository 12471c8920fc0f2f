using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Clarion.Proxy.Tls;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests listeners with several certificates, and clients without SNI.</summary>
public sealed class CertificateSelectionTests : ProxyTest
{
    private static readonly Dictionary<string, TlsCertificate> Certificates = CreateCertificates();

    [Theory]
    [InlineData("www.example.com", false, "wild")]
    [InlineData("www.example.com", true, "rsa")]
    [InlineData("WWW.example.org", false, "org")]
    [InlineData("shop.example.com", false, "shop")]
    [InlineData("shop.example.com", true, "rsa")]
    [InlineData("a.b.example.com", false, "rsa")]
    [InlineData("", false, "rsa")]
    public async Task Certificate_is_selected_by_SNI_and_key_type(string host, bool isRsaOnly, string expected)
    {
        var https = new GatewayListener("a", "", [CreateRule()], ["rsa", "expired", "broken", "wild", "org", "shop"]);
        var tls = https with { Rules = [], Streams = [new StreamRule("a/tls", [""], CreateRule().Backends)] };
        foreach (var listener in new[] { https, tls })
        {
            await ServeListenersAsync(listener);
            await using var connection = await ConnectAsync(host, isRsaOnly);
            Assert.Equal($"CN={expected}", connection.RemoteCertificate!.Subject);
        }
    }

    [Theory]
    [InlineData("0304", "C02B", "0017", "0804", "Rsa")]
    [InlineData("0304", "C02F", "001D", "04030401", "EcdsaP256")]
    [InlineData("0303", "C02BC02F", "0018", "04030401", "Rsa, EcdsaP384")]
    [InlineData("", "C02BC02F", "0017", "0401", "Rsa")]
    [InlineData("", "C02B", "", "", "Ecdsa")]
    public void Key_types_depend_on_the_offered_version_cipher_suites_curves_and_signatures(
        string versions, string cipherSuites, string groups, string signatures, string expected)
    {
        var offer = new TlsOffer
        {
            Versions = Convert.FromHexString(versions),
            CipherSuites = Convert.FromHexString(cipherSuites),
            Groups = Convert.FromHexString(groups),
            SignatureAlgorithms = Convert.FromHexString(signatures),
        };
        Assert.Equal(expected, offer.GetKeyTypes().ToString());
    }

    [Theory]
    [InlineData("www.example.org", 200)]
    [InlineData("shop.example.com", 200)]
    [InlineData("unknown.example", 404)]
    [InlineData("login.example", 500)]
    [InlineData("mutual.example", 421)]
    [InlineData("passthrough.example", 421)]
    [InlineData("no-certificate.example", 421)]
    public async Task Client_without_SNI_is_routed_by_host_and_cannot_skip_the_checks_of_a_listener(
        string host, int status)
    {
        var unresolvedServer = new AuthServer(null, new Api.Gateways.HttpExternalAuth("HTTP", new("login")));
        await ServeListenersAsync(
            new GatewayListener("pass", "passthrough.example", []) { Streams = [], IsPassthrough = true },
            CreateListener("no-certificate.example") with { Certificates = null },
            CreateListener("www.example.org") with { Certificates = ["org"] },
            CreateListener("shop.example.com"),
            CreateListener("login.example") with { AuthServers = [unresolvedServer] },
            CreateListener("mutual.example") with { ClientValidation = new(Certificates["org"].Chain, false) });

        await using var connection = await ConnectAsync("");
        await connection.WriteAsync(Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n"), Cancellation);
        using var reader = new StreamReader(connection);

        Assert.Equal("CN=org", connection.RemoteCertificate!.Subject);
        Assert.StartsWith($"HTTP/1.1 {status}", await reader.ReadLineAsync(Cancellation), StringComparison.Ordinal);
    }

    private static GatewayListener CreateListener(string hostname) => new(hostname, hostname, [CreateRule()], ["shop"]);

    private static Dictionary<string, TlsCertificate> CreateCertificates()
    {
        using var rsa = RSA.Create(2048);
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new Dictionary<string, TlsCertificate>
        {
            ["rsa"] = TestCertificateAuthority.SelfSign("rsa", "*.example.com", rsa),
            ["expired"] = TestCertificateAuthority.SelfSign("expired", "www.example.com", ecdsa, validYears: 1),
            ["broken"] = new TlsCertificate("none", "none"),
            ["wild"] = TestCertificateAuthority.SelfSign("wild", "*.example.com", ecdsa),
            ["org"] = TestCertificateAuthority.SelfSign("org", "www.example.org", ecdsa),
            ["shop"] = TestCertificateAuthority.SelfSign("shop", "shop.example.com", ecdsa),
        };
    }

    private Task ServeListenersAsync(params GatewayListener[] listeners) => Proxy.ApplySnapshotAsync(
        new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, listeners, PortProtocol.Tls)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
        {
            Certificates = Certificates,
        });

    private async Task<SslStream> ConnectAsync(string host, bool isRsaOnly = false)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        };
        // Without a TLS 1.3 cipher suite, the client offers only TLS 1.2.
        if (isRsaOnly && OperatingSystem.IsLinux())
            options.CipherSuitesPolicy = new CipherSuitesPolicy([TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]);
        await stream.AuthenticateAsClientAsync(options, Cancellation);
        return stream;
    }
}
