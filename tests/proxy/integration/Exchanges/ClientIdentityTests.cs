using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>Tests the headers that describe the client to backends, authorization servers and mirrors.</summary>
public sealed class ClientIdentityTests : ProxyTest
{
    private const string ProxyV2Signature = "\r\n\r\n\0\r\nQUIT\n";
    private const string ForwardedFor = "X-Forwarded-For: 198.51.100.1, 203.0.113.9\r\n";

    private static readonly string[] ProxyHeaderNames =
    [
        "X-Real-IP", "X-Forwarded-Port", "Client-Cert", "Client-Cert-Chain", "ssl-client-cert", "ssl-client-verify",
        "ssl-client-subject-dn", "ssl-client-issuer-dn", "X-SSL-Client-S-DN", "X-Client-Cert", "X-Client-Verify",
        "X-Forwarded-Client-Cert", "X-Envoy-External-Address", "X-Envoy-Internal", "X-Original-Forwarded-For",
        "X-Original-URI", "X-Original-URL", "X-Scheme", "Proxy", "Client_Cert", "SSL_CLIENT_S_DN", "X_Real_IP",
        "X.Real.IP",
    ];

    [Theory]
    [InlineData(false, "", "a:81", ForwardedFor + "X-Forwarded-Proto: https\r\n", "127.0.0.1", 8080)]
    [InlineData(true, "", "a", ForwardedFor, "203.0.113.9", 8080)]
    [InlineData(true, "", "a", ForwardedFor + "X-Forwarded-Proto: https\r\n", "203.0.113.9", 443)]
    [InlineData(true, "", "[::1]", ForwardedFor + "X-Forwarded-Proto: http\r\n", "203.0.113.9", 80)]
    [InlineData(true, "", "a:8443", ForwardedFor + "X-Forwarded-Proto: https\r\n", "203.0.113.9", 8443)]
    [InlineData(true, "PROXY TCP4 192.0.2.7 192.0.2.1 5000 81\r\n", "a", ForwardedFor, "192.0.2.7", 81)]
    [InlineData(true, "PROXY TCP6 2001:db8::7 2001:db8::1 5000 82\r\n", "a", "", "2001:db8::7", 82)]
    [InlineData(true, ProxyV2Signature + "\x21\x11\0\x0c\xc0\0\x02\x07\xc0\0\x02\x01\x13\x88\0\x53", "a", "",
        "192.0.2.7", 83)]
    [InlineData(true, "PROXY UNKNOWN\r\n", "a", "", "127.0.0.1", 8080)]
    public async Task Backend_receives_the_IP_of_the_client_and_the_port_that_it_connected_to(
        bool isTrusted, string proxyHeader, string host, string headers, string address, int port)
    {
        Assert.True(Prefix.TryParse(isTrusted ? "127.0.0.0/8" : "10.0.0.0/8", out var range));
        await ServeAsync(CreatePort(CreateRule()) with { Port = 8080, TrustedProxies = [range] });
        var response = await SendRawAsync(
            $"{proxyHeader}GET / HTTP/1.0\r\nHost: {host}\r\n{headers}"
            + "X-Real-IP: 192.0.2.66\r\nX-Forwarded-Port: 66\r\n\r\n");
        Assert.Contains($"\nX-Real-IP: {address}\n", response, StringComparison.Ordinal);
        Assert.Contains($"\nX-Forwarded-Port: {port}\n", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.0/8")]
    [InlineData("10.0.0.0/8")]
    public async Task Forged_identity_reaches_no_backend_authorization_server_or_mirror(string trustedProxies)
    {
        var requests = new ConcurrentQueue<string>();
        var allReceived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var recorder = await TestBackend.StartAsync(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            var request = context.Request;
            var trailer = request.CheckTrailersAvailable() ? request.GetTrailer("Client-Cert") : default;
            requests.Enqueue($"{string.Join('\n', request.Headers)}\n{trailer}");
            if (requests.Count == 3)
                allReceived.TrySetResult();
        });
        var auth = new HttpExternalAuth(
            "HTTP", new BackendReference(""), new ExternalAuthSettings(ProxyHeaderNames[1..], ["X_User"]));
        var rule = CreateRule() with
        {
            AuthServers = [new AuthServer("pod", auth)],
            Mirrors = [new Mirror("pod", 1, 1)],
        };
        Assert.True(Prefix.TryParse(trustedProxies, out var range));
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(rule) with { TrustedProxies = [range] }],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [recorder.Endpoint] }));

        var forged = string.Concat(ProxyHeaderNames.Append("X_User").Select(name => $"{name}: forged\r\n"));
        await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a\r\nConnection: close, X-Real-IP, X-Forwarded-Port\r\n{forged}"
            + $"Transfer-Encoding: chunked\r\nTrailer: Client-Cert\r\n\r\n4\r\nbody\r\n0\r\n{forged}\r\n");

        await allReceived.Task.WaitAsync(TimeSpan.FromSeconds(60), Cancellation);
        Assert.All(requests, request =>
        {
            Assert.DoesNotContain("forged", request, StringComparison.Ordinal);
            Assert.Contains("[X-Real-IP, 127.0.0.1]", request, StringComparison.Ordinal);
            Assert.Contains($"[X-Forwarded-Port, {Port}]", request, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData(1, false, "trusted")]
    [InlineData(2, false, "trusted")]
    [InlineData(1, true, "trusted")]
    [InlineData(1, true, "untrusted")]
    [InlineData(2, true, "untrusted")]
    [InlineData(1, true, "none")]
    public async Task Only_a_verified_client_certificate_is_forwarded(
        int version, bool allowsInsecureFallback, string issuer)
    {
        using var authority = new TestCertificateAuthority();
        using var otherAuthority = new TestCertificateAuthority();
        var receivedByAuthServer = "";
        await using var authServer = await TestBackend.StartAsync(context =>
        {
            receivedByAuthServer = context.Request.Headers["Client-Cert"].ToString();
            return Task.CompletedTask;
        });
        var listener = new GatewayListener("https", "", [CreateRule()], ["site"])
        {
            ClientValidation = new ClientValidation(authority.CertificatePem, allowsInsecureFallback),
            AuthServers = [new AuthServer("auth", new HttpExternalAuth("HTTP", new BackendReference("")))],
        };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Tls)],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["auth"] = [authServer.Endpoint],
            })
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue("a.example") },
        });
        using var certificate = TestCertificateAuthority.LoadWithKey(
            (issuer == "trusted" ? authority : otherAuthority).Issue("alice"));
        using var client = new HttpClient(new SocketsHttpHandler
        {
            SslOptions = new SslClientAuthenticationOptions
            {
                RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
                ClientCertificates = issuer == "none" ? null : [certificate],
            },
        });
        client.DefaultRequestVersion = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20;
        client.DefaultRequestHeaders.Add("Client-Cert", ":Zm9yZ2Vk:");

        var echo = await client.GetStringAsync($"https://127.0.0.1:{Port}/", Cancellation);

        var expected = issuer == "trusted" ? $":{Convert.ToBase64String(certificate.RawData)}:" : "";
        var line = echo.Split('\n').SingleOrDefault(text => text.StartsWith("Client-Cert: ", StringComparison.Ordinal));
        Assert.Equal(expected, line?["Client-Cert: ".Length..] ?? "");
        Assert.Equal(expected, receivedByAuthServer);
    }
}
