using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes.Credentials;

/// <summary>Verifies server certificate validation and client authentication against a real kube-apiserver.</summary>
[NeedsApiServer]
public sealed class TlsTests(ApiServerFixture api) : IAsyncLifetime
{
    private readonly CapturingLogger log = new();
    private LocalApiServer server = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => server = await api.GetApiServerAsync();

    public ValueTask DisposeAsync()
    {
        log.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Client_rejects_a_server_certificate_from_another_CA_and_reports_why()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=another", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var otherCa = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        var ca = CertificateAuthority.FromPem(otherCa.ExportCertificatePem());
        var error = await GetConnectionErrorAsync(server.CreateConfiguration() with { CertificateAuthority = ca });
        Assert.EndsWith(
            $"the certificate of 127.0.0.1:{server.Port} is not signed by the certificate authority in the kubeconfig",
            error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_trusts_only_the_system_CAs_when_no_CA_is_configured()
    {
        var error = await GetConnectionErrorAsync(server.CreateConfiguration() with { CertificateAuthority = null });
        Assert.EndsWith(
            "is not signed by a certificate authority that this machine trusts", error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_rejects_a_server_certificate_for_another_name()
    {
        var error = await GetConnectionErrorAsync(server.CreateConfiguration() with { TlsServerName = "example.org" });
        Assert.EndsWith(", not for example.org", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_reports_a_CA_file_that_cannot_be_read()
    {
        var ca = CertificateAuthority.FromFile("/nowhere/ca.crt");
        var error = await GetConnectionErrorAsync(server.CreateConfiguration() with { CertificateAuthority = ca });
        Assert.Contains("Could not find", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_accepts_any_certificate_and_warns_when_verification_is_disabled()
    {
        var insecure = server.CreateConfiguration() with { CertificateAuthority = null, InsecureSkipTlsVerify = true };
        await using var client = KubernetesClient.Connect(insecure, TimeProvider.System, log);
        Assert.True(
            (await client.GetAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", "default"), Cancellation)).IsSuccess);
        Assert.Single(log.GetMessages(1000));
    }

    [Fact]
    public async Task Client_authenticates_with_a_client_certificate()
    {
        using var certificate = server.ClientCa.IssueCertificate("carol");
        var configuration = server.CreateConfiguration() with { Token = null, ClientCertificate = certificate };
        await using var client = KubernetesClient.Connect(configuration, TimeProvider.System, log);
        var error = (await client.GetAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", "default"), Cancellation))
            .Error!;
        Assert.Contains("User \"carol\" cannot get resource", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_sends_intermediate_CAs_with_its_certificate()
    {
        var (certificate, issuer) = server.ClientCa.IssueWithIntermediate("carol");
        using (certificate)
        using (issuer)
        {
            var configuration = server.CreateConfiguration() with
            {
                Token = null, ClientCertificate = certificate, ClientCertificateChain = [issuer],
            };
            await using var client = KubernetesClient.Connect(configuration, TimeProvider.System, log);
            var error = (await client.GetAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", "default"), Cancellation))
                .Error!;
            Assert.Contains("User \"carol\" cannot get resource", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Client_uses_the_mounted_ServiceAccount_and_reloads_its_token()
    {
        var folder = Directory.CreateTempSubdirectory("clarion-account-").FullName;
        File.Copy(Path.Combine(server.Folder, "certificates", "apiserver.crt"), Path.Combine(folder, "ca.crt"));
        await File.WriteAllTextAsync(Path.Combine(folder, "token"), LocalApiServer.BobToken, Cancellation);
        await File.WriteAllTextAsync(Path.Combine(folder, "namespace"), "metallb-system", Cancellation);
        var isLoaded = InClusterCredentials.TryLoad(
            folder, "127.0.0.1", $"{server.Port}", out var configuration, out var error);
        Assert.True(isLoaded, error);
        Assert.Equal("metallb-system", configuration!.Namespace);
        await using var client = KubernetesClient.Connect(configuration, TimeProvider.System, log);
        Assert.Equal(
            ApiErrorReason.Forbidden,
            (await client.GetAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", "default"), Cancellation))
                .Error!.Reason);

        await File.WriteAllTextAsync(Path.Combine(folder, "token"), LocalApiServer.AdminToken, Cancellation);
        await using var laterClient = KubernetesClient.Connect(configuration, new AdvancedTimeProvider(), log);
        Assert.True(
            (await laterClient.GetAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", "default"), Cancellation))
                .IsSuccess);
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public void In_cluster_configuration_suggests_a_fix_when_no_token_is_mounted()
    {
        Assert.False(InClusterCredentials.TryLoad("/nowhere", "fd00::1", "443", out _, out var error));
        Assert.Equal(
            "/nowhere/token is missing: give the pod a service account (automountServiceAccountToken)", error);
    }

    private async Task<ApiError> GetConnectionErrorAsync(ClientConfiguration configuration)
    {
        await using var client = KubernetesClient.Connect(configuration, TimeProvider.System, log);
        var configMap =
            new Api.Core.ConfigMap { Metadata = new Api.Meta.ObjectMeta() { Namespace = "default", Name = "a" } };
        var error = (await client.CreateAsync(Kinds.ConfigMap, configMap, Cancellation)).Error!;
        Assert.Equal(ApiErrorReason.Unreachable, error.Reason);
        return error;
    }

    /// <summary>A time provider that runs two minutes ahead of the system clock.</summary>
    private sealed class AdvancedTimeProvider : TimeProvider
    {
        public override long GetTimestamp() => base.GetTimestamp() + (120 * TimestampFrequency);
    }
}
