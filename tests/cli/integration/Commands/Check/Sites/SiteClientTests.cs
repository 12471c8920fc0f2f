using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Api.Core;
using Clarion.Checks.Probes;
using Clarion.Commands.Check.Sites;
using Clarion.Primitives;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Commands.Check.Sites;

/// <summary>Sends the requests of <c>clarion check HOSTNAME</c> to a server on loopback.</summary>
public sealed class SiteClientTests
{
    private const string Hostname = "www.shop.example";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Response_has_the_absolute_location_and_the_reason_of_the_proxy()
    {
        var response = await SendAsync("http", RespondAsync);

        Assert.Equal((302, "/other", "Denied"), (response.Status, response.Location?.AbsolutePath, response.Reason));
    }

    /// <param name="served">The number of certificates that the server sends, of leaf, issuer and root.</param>
    [Theory]
    [InlineData(Hostname, 2, null, "PrivateCa")]
    [InlineData(Hostname, 1, null, "UnknownIssuer")]
    [InlineData(Hostname, 1, "issuer", "MissingIntermediate")]
    [InlineData(Hostname, 1, "root", "UnknownIssuer")]
    [InlineData("other.example", 2, null, "WrongName")]
    public async Task Chain_is_verified_as_served(string name, int served, string? stored, string expected)
    {
        using var root = CreateCertificate("root", null);
        using var issuer = CreateCertificate("issuer", root);
        using var leaf = CreateCertificate(name, issuer);

        var certificate = await FetchCertificateAsync(leaf, served > 1 ? [issuer] : []);

        Secret[] secrets = stored switch
        {
            null => [],
            "root" => [CreateSecret(root)],
            _ => [CreateSecret(issuer)],
        };
        var state = certificate.State == ChainState.UnknownIssuer ? certificate.FindIssuer(secrets) : certificate;
        Assert.Equal(expected, $"{state.State}");
    }

    [Fact]
    public async Task Certificate_that_a_root_in_the_Secret_has_signed_is_from_a_private_CA()
    {
        using var root = CreateCertificate("root", null);
        using var leaf = CreateCertificate(Hostname, root);

        var certificate = await FetchCertificateAsync(leaf, []);

        Assert.Equal(ChainState.PrivateCa, certificate.FindIssuer([CreateSecret(root)]).State);
    }

    [Theory]
    [InlineData("https://a.example/x/y", "k=v", "https://a.example/x/z", "k=v")]
    [InlineData("https://a.example/x/y", "k=v", "https://a.example/xy", "")]
    [InlineData("https://a.example/", "k={\"a\": 1, \"b\": 2}", "https://a.example/z", "k={\"a\": 1, \"b\": 2}")]
    [InlineData("https://a.example/", "k=v", "https://b.a.example/", "")]
    [InlineData("https://b.a.example/", "k=v; Domain=.a.example", "https://c.a.example/", "k=v")]
    [InlineData("https://a.example/", "k=v; Domain=b.example", "https://b.example/", "")]
    [InlineData("https://a.example/", "k=v; Secure", "http://a.example/", "")]
    [InlineData("http://a.example/", "k=v; Secure", "https://a.example/", "")]
    [InlineData("https://a.example/", "k=v; Max-Age=0", "https://a.example/", "")]
    [InlineData("https://a.example/", "k=v; Expires=Thu, 01 Jan 1970 00:00:00 GMT", "https://a.example/", "")]
    public void Cookie_is_returned_only_where_a_browser_returns_it(
        string source, string cookie, string target, string expected)
    {
        var jar = new CookieJar(ManualTime.Start);

        jar.Store(new Uri(source), cookie);

        Assert.Equal(expected, jar.GetHeader(new Uri(target)));
    }

    [Fact]
    public void Padded_requests_of_step_5_carry_the_hostname()
    {
        var address = IpAddress.From(IPAddress.Loopback);
        var get = ApplicationRequest.Create(ApplicationProtocol.Http, address, 1_400, Hostname);
        var hello = ApplicationRequest.Create(ApplicationProtocol.Tls, address, 1_400, Hostname);
        Assert.Contains($"\r\nHost: {Hostname}\r\n", Encoding.ASCII.GetString(get), StringComparison.Ordinal);
        // The extension has type 0, and three nested lengths precede the 16 bytes of the name.
        Assert.Contains(
            $"\0\0\0\u0015\0\u0013\0\0\u0010{Hostname}", Encoding.Latin1.GetString(hello), StringComparison.Ordinal);
        Assert.Equal(1_400, hello.Length);
    }

    private static X509Certificate2 CreateCertificate(string name, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        var end = DateTimeOffset.UnixEpoch.AddYears(99);
        if (issuer is null)
            return request.CreateSelfSigned(DateTimeOffset.UnixEpoch, end);
        using var certificate = request.Create(issuer, DateTimeOffset.UnixEpoch, end, [1]);
        return certificate.CopyWithPrivateKey(key);
    }

    private static Secret CreateSecret(X509Certificate2 certificate) => new()
    {
        Data = new Dictionary<string, string>
        {
            ["ca.crt"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(certificate.ExportCertificatePem())),
        },
    };

    private static async Task<CertificateVerdict> FetchCertificateAsync(
        X509Certificate2 leaf, X509Certificate2Collection intermediates)
    {
        var response = await SendAsync("https", async stream =>
        {
            await using var tls = new SslStream(stream);
            var context = SslStreamCertificateContext.Create(leaf, intermediates, offline: true);
            await tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions { ServerCertificateContext = context }, Cancellation);
            Assert.Equal(Hostname, tls.TargetHostName);
            await RespondAsync(tls);
        });
        return response.Certificate!;
    }

    private static async Task RespondAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        var lines = new List<string>();
        while (await reader.ReadLineAsync(Cancellation) is { Length: > 0 } line)
            lines.Add(line);
        Assert.Equal("GET /cart HTTP/1.1", lines[0]);
        Assert.Contains(lines, line => line.StartsWith($"Host: {Hostname}:", StringComparison.Ordinal));
        const string Response = "HTTP/1.1 302 X\r\nLocation: /other\r\nContent-Length: 0\r\n"
            + "Proxy-Status: clarion; error=http_request_denied; details=\"Denied\"\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(Response), Cancellation);
    }

    private static async Task<SiteResponse> SendAsync(string scheme, Func<Stream, Task> serve)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var url = new Uri($"{scheme}://{Hostname}:{((IPEndPoint)listener.LocalEndpoint).Port}/cart");
        var result = new SiteClient(new ManualTime())
            .SendAsync(new SiteRequest(IpAddress.From(IPAddress.Loopback), url), Cancellation);
        using var connection = await listener.AcceptTcpClientAsync(Cancellation);
        await serve(connection.GetStream());
        return await result;
    }
}
