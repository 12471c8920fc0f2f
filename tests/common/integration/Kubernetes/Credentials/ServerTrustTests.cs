using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Clocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Kubernetes.Credentials;

/// <summary>Verifies that every certificate of the CA file is a trust anchor, as in Go.</summary>
public sealed class ServerTrustTests : IDisposable
{
    private static readonly TestCertificate ClusterCa = new("cluster") { IsCa = true };
    private static readonly TestCertificate Server = new("server");

    /// <summary>Name constraints that permit only the IP addresses in 10.0.0.0/8.</summary>
    private static readonly X509Extension OtherAddresses =
        new("2.5.29.30", Convert.FromHexString("300EA00C300A87080A000000FF000000"), critical: true);

    private readonly X509Certificate2 root = new TestCertificate("root") { IsCa = true }.Create();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Intermediate_CA_is_trusted_without_its_root(bool sendsChain)
    {
        using var ca = ClusterCa.Create(root);
        using var server = Server.Create(ca);

        Assert.Null(await ConnectAsync(ca, server, sendsChain ? [ca, root] : []));
    }

    [Fact]
    public async Task Certificate_of_the_server_itself_is_trusted_without_its_CA()
    {
        using var server = Server.Create(root);

        Assert.Null(await ConnectAsync(server, server));
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData(0, false, false)]
    [InlineData(null, true, false)]
    public async Task CA_below_the_trusted_intermediate_must_be_valid(int? depth, bool isForged, bool isAccepted)
    {
        using var ca = (ClusterCa with { MaxIntermediates = depth }).Create(root);
        using var namesake = ClusterCa.Create(root);
        using var lower = new TestCertificate("lower") { IsCa = true }.Create(isForged ? namesake : ca);
        using var server = Server.Create(lower);

        Assert.Equal(isAccepted, await ConnectAsync(ca, server, lower) is null);
    }

    [Theory]
    [InlineData("namesake")]
    [InlineData("sibling")]
    [InlineData("root")]
    [InlineData("expired CA")]
    [InlineData("no CA")]
    [InlineData("constrained CA")]
    [InlineData("expired server")]
    [InlineData("client certificate")]
    public async Task Other_checks_still_apply_with_an_intermediate_CA(string fault)
    {
        var clientUsage = new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.2")], critical: false);
        using var ca = (fault switch
        {
            "expired CA" => ClusterCa with { IsExpired = true },
            "no CA" => ClusterCa with { IsCa = false },
            "constrained CA" => ClusterCa with { Extensions = [OtherAddresses] },
            _ => ClusterCa,
        }).Create(root);
        using var other = (fault == "namesake" ? ClusterCa : ClusterCa with { Name = "other" }).Create(root);
        using var server = fault switch
        {
            "namesake" or "sibling" => Server.Create(other),
            "root" => Server.Create(root),
            "expired server" => (Server with { IsExpired = true }).Create(ca),
            "client certificate" => (Server with { Extensions = [clientUsage] }).Create(ca),
            _ => Server.Create(ca),
        };

        var error = await ConnectAsync(ca, server, fault == "sibling" ? [other, root] : []);

        Assert.Contains("is not signed by the certificate authority", error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_downloads_no_issuer()
    {
        using var trap = new IssuerDownloadTrap();
        using var server = trap.CreateCertificate();

        Assert.NotNull(await ConnectAsync(root, server));
        Assert.False(trap.WasContacted);
    }

    public void Dispose() => root.Dispose();

    private static async Task<ApiError?> ConnectAsync(
        X509Certificate2 trusted, X509Certificate2 certificate, params X509Certificate2[] intermediates)
    {
        using var server = new TlsResponder(certificate, intermediates);
        var configuration = new ClientConfiguration
        {
            Server = server.Url,
            CertificateAuthority = CertificateAuthority.FromPem(trusted.ExportCertificatePem()),
        };
        await using var client = KubernetesClient.Connect(configuration, new ManualTime(), NullLoggerFactory.Instance);
        var result = await client.CreateAsync(
            Kinds.ConfigMap, new Api.Core.ConfigMap(), TestContext.Current.CancellationToken);
        return result.Error;
    }
}
