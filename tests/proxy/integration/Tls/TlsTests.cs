using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests HTTPS listeners: certificate selection and the forwarding of decrypted requests.</summary>
public sealed class TlsTests : ProxyTest
{
    private int connectionCount;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await ServeAsync("first");
    }

    [Theory]
    [InlineData("a.example", "CN=a.example first")]
    [InlineData("A.EXAMPLE", "CN=a.example first")]
    [InlineData("x.b.example", "CN=*.b.example first")]
    [InlineData("bad.b.example", null)]
    [InlineData("b.example", null)]
    [InlineData("", "CN=a.example first")]
    public async Task Client_gets_the_certificate_of_the_listener_that_matches_its_SNI(string host, string? subject)
    {
        if (subject is null)
        {
            await Assert.ThrowsAnyAsync<Exception>(() => ConnectAsync(host));
            return;
        }

        await using var connection = await ConnectAsync(host);
        Assert.Equal(subject, connection.RemoteCertificate!.Subject);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Https_requests_work_over_HTTP_1_and_HTTP_2_and_set_X_Forwarded_Proto(int version)
    {
        using var client = new HttpClient(new SocketsHttpHandler
        {
            ConnectCallback = async (_, _) => new NetworkStream(await ConnectTcpAsync(), ownsSocket: true),
            SslOptions = new SslClientAuthenticationOptions
            {
                RemoteCertificateValidationCallback = IsIssuedByTestIntermediate,
            },
        });
        using var request = new HttpRequestMessage(HttpMethod.Get, "https://a.example/")
        {
            Version = new(version, version == 1 ? 1 : 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var response = await client.SendAsync(request, Cancellation);
        Assert.Equal((HttpStatusCode.OK, version), (response.StatusCode, response.Version.Major));
        Assert.Contains(
            "\nX-Forwarded-Proto: https\n", await response.Content.ReadAsStringAsync(Cancellation),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_for_the_host_of_another_listener_gets_421()
    {
        using var client = CreateClient("a.example");
        Assert.Equal(HttpStatusCode.MisdirectedRequest, await GetStatusAsync(client, "x.b.example"));
        Assert.Equal(HttpStatusCode.NotFound, await GetStatusAsync(client, "b.example"));
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(client, "a.example"));
    }

    [Fact]
    public async Task Rotated_certificate_applies_to_new_connections_and_keeps_existing_ones()
    {
        using var client = CreateClient("a.example");
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(client, "a.example"));
        await ServeAsync("second");
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(client, "a.example"));
        Assert.Equal(1, connectionCount);
        await using var connection = await ConnectAsync("a.example");
        Assert.Equal("CN=a.example second", connection.RemoteCertificate!.Subject);
    }

    [Fact]
    public async Task Client_receives_the_intermediate_certificates()
    {
        IEnumerable<string> subjects = [];
        await using var connection = await ConnectAsync("a.example", (_, certificate, chain, _) =>
        {
            subjects = [.. chain!.ChainPolicy.ExtraStore.Select(certificate => certificate.Subject)];
            return certificate is not null;
        });
        Assert.Contains("CN=between", subjects);
    }

    [Fact]
    public async Task Https_listener_rejects_cleartext_HTTP()
    {
        using var client = new HttpClient();
        using var response = await client.GetAsync($"http://127.0.0.1:{Port}/", Cancellation);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
    }

    private static TlsCertificate CreateCertificate(string name)
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = CreateAuthorityRequest("CN=root", rootKey)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        using var intermediateKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var intermediateWithoutKey = CreateAuthorityRequest("CN=between", intermediateKey).Create(
            root, root.NotBefore, root.NotAfter, [1]);
        using var intermediate = intermediateWithoutKey.CopyWithPrivateKey(intermediateKey);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var leaf = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256)
            .Create(intermediate, root.NotBefore, root.NotAfter, [2]);
        return new TlsCertificate(
            $"{leaf.ExportCertificatePem()}\n{intermediate.ExportCertificatePem()}\n", key.ExportPkcs8PrivateKeyPem());
    }

    private static bool IsIssuedByTestIntermediate(
        object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        certificate?.Issuer == "CN=between";

    private static CertificateRequest CreateAuthorityRequest(string name, ECDsa key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request;
    }

    private Task ServeAsync(string version)
    {
        GatewayListener CreateListener(string hostname) => new(
            hostname, hostname,
            [new HttpRule("a/www", [""], [new Api.Gateways.HttpRouteMatch()], [], [new WeightedBackend("pod", 1, [])])],
            [hostname]);
        string[] hostnames = ["a.example", "*.b.example", "bad.b.example"];
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [.. hostnames.Select(CreateListener)], PortProtocol.Tls)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
        {
            Certificates = new[] { "a.example", "*.b.example" }
                .ToDictionary(name => name, name => CreateCertificate($"{name} {version}"))
                .Append(new KeyValuePair<string, TlsCertificate>("bad.b.example", new TlsCertificate("none", "none")))
                .ToDictionary(),
        });
    }

    private async Task<Socket> ConnectTcpAsync()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        connectionCount++;
        return socket;
    }

    private async Task<SslStream> ConnectAsync(string host, RemoteCertificateValidationCallback? validate = null)
    {
        var stream = new SslStream(new NetworkStream(await ConnectTcpAsync(), ownsSocket: true));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host, RemoteCertificateValidationCallback = validate ?? IsIssuedByTestIntermediate,
        };
        await stream.AuthenticateAsClientAsync(options, Cancellation);
        return stream;
    }

    /// <summary>Creates a client whose connections use this SNI name, regardless of the Host header.</summary>
    private HttpClient CreateClient(string host) =>
        new HttpClient(new SocketsHttpHandler { ConnectCallback = async (_, _) => await ConnectAsync(host) });

    private static async Task<HttpStatusCode> GetStatusAsync(HttpClient client, string host)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://127.0.0.1/");
        request.Headers.Host = host;
        using var response = await client.SendAsync(request, Cancellation);
        return response.StatusCode;
    }
}
