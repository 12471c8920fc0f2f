using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests the TLS requirements for backends, and health checks that use TLS or HTTP/2.</summary>
public sealed class BackendProtocolTests : TlsProxyTest
{
    private volatile int healthStatus = 500;

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Health_check_uses_the_protocols_of_its_backend(bool usesTls, bool usesHttp2)
    {
        await using var pod = await TestBackend.StartAsync(context =>
        {
            context.Response.StatusCode = healthStatus;
            return Task.CompletedTask;
        });
        var check = new HealthCheckRule("/", TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30), UnhealthyThreshold: 1);
        var rule = CreateRule() with
        {
            Backends = [new WeightedBackend("checked", 1, [], usesHttp2)],
            Policies = AddPolicy(new ProxyPolicy { Upstream = new UpstreamRule { HealthCheck = check } }),
        };
        // The proxy's own TLS listener is the TLS backend.
        var tlsPort = FreePorts.Take(1)[0];
        var backendTls = new Dictionary<string, BackendTlsSettings>();
        if (usesTls)
            backendTls["checked"] = new BackendTlsSettings("own", Authority.CertificatePem);
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(rule), new GatewayPort("a/back", tlsPort, tlsPort, [CreateListener("")], PortProtocol.Tls)],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [pod.Endpoint],
                ["checked"] = [usesTls ? $"127.0.0.1:{tlsPort}" : pod.Http2Endpoint],
            })
        {
            Certificates = Certificates,
            BackendTls = backendTls,
            Policies = Policies,
        });

        await WaitForUnhealthyCountAsync(1);
        healthStatus = 200;
        await WaitForUnhealthyCountAsync(0);
    }

    [Theory]
    [InlineData("1.2", 1, null)]
    [InlineData("1.3", 1, "TlsError")]
    [InlineData("1.2", 0, "CertificateUntrusted")]
    public async Task Backend_with_TLS_1_2_and_one_intermediate_CA_must_meet_the_limits(
        string minVersion, int maxIntermediates, string? cause)
    {
        using var root = Issue("root", null);
        using var intermediate = Issue("intermediate", root);
        using var leaf = Issue("leaf", intermediate);
        var certificate = SslStreamCertificateContext.Create(leaf, [intermediate], offline: true);
        using var server = new LoopbackListener(client => RespondAsync(client, certificate));
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule())], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [server.Endpoint] })
        {
            BackendTls = new Dictionary<string, BackendTlsSettings>
            {
                ["pod"] = new BackendTlsSettings("leaf", root.ExportCertificatePem())
                {
                    MinVersion = minVersion,
                    MaxIntermediates = maxIntermediates,
                },
            },
        });

        using var response = await GetAsync("/");

        Assert.Equal(cause is null ? 204 : 502, (int)response.StatusCode);
        if (cause is not null)
            await WaitUntilAsync(() => Logs.Warnings.Any(line => line.Contains(cause, StringComparison.Ordinal)));
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(name != "leaf", false, 0, true));
        if (issuer is null)
            return request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        using var certificate = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]);
        return certificate.CopyWithPrivateKey(key);
    }

    private static async Task RespondAsync(Socket client, SslStreamCertificateContext certificate)
    {
        await using var stream = new SslStream(new NetworkStream(client, ownsSocket: true));
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = certificate,
#pragma warning disable CA5398 // The test needs a server without TLS 1.3.
            EnabledSslProtocols = SslProtocols.Tls12,
#pragma warning restore CA5398
        });
        using var reader = new StreamReader(stream);
        await reader.ReadLineAsync();
        await stream.WriteAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        await reader.ReadToEndAsync();
    }

    private static Task<bool> WaitUntilAsync(Func<bool> condition) => Eventually.WaitUntilAsync(
        "the proxy reports the result", TimeSpan.FromMinutes(1), _ => Task.FromResult(condition()), Cancellation);

    private Task<bool> WaitForUnhealthyCountAsync(int count) =>
        WaitUntilAsync(() => Statistics.MeasureUnhealthyEndpoints().Sum(series => series.Value) == count);
}
