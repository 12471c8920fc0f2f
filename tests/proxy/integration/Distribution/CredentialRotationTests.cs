using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Distribution;
using Clarion.Distribution.Server;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Clocks;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Proxy.Distribution;

/// <summary>
/// Tests the certificates between two gateway controller replicas and a proxy, with real TLS handshakes and a fake
/// clock. A folder stands in for the proxy's Secret volume.
/// </summary>
public abstract class CredentialRotationTests(ServerFixture api) : IAsyncLifetime
{
    private const string AuthoritySecret = ProxyCredentialProvisioner.AuthoritySecretName;
    private const string ProxySecret = ProxyCredentialProvisioner.ProxySecretName;

    private readonly ManualTime time = new();
    private readonly TestLogs logs = new();
    private readonly DirectoryInfo volume = Directory.CreateTempSubdirectory("clarion-credentials-");
    private KubernetesClient? client;
    private string ns = "";
    private ProxyCredentialProvisioner[] replicas = [];

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : CredentialRotationTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : CredentialRotationTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        client = await api.CreateClientAsync();
        ns = await api.CreateNamespaceAsync(Cancellation);
        foreach (var name in (string[])[AuthoritySecret, ProxySecret, Api.Views.ProxyFailuresView.TokenSecret])
            await SendAsync(HttpMethod.Post, "", $$"""{"metadata": {"name": "{{name}}"} }""");
        replicas = [CreateReplica(), CreateReplica()];
        await ReconcileAllAsync();
        await RefreshVolumeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        volume.Delete(recursive: true);
        logs.Dispose();
        if (client is not null)
            await client.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    [Slow]
    public async Task Proxy_with_outdated_files_reaches_every_replica_throughout_the_rotation_of_the_CA()
    {
        var signature = await SignAsync(replicas[0]);
        var firstCas = ReadFile(ProxyTrust.CaFile);
        var clientCertificates = new HashSet<string>();
        var step = TimeSpan.FromHours(7);
        for (var elapsed = TimeSpan.Zero; elapsed < ProxyTrust.CaLifetime + step; elapsed += step)
        {
            time.Advance(step);
            // The second replica and the volume are now one step behind.
            Assert.Null(await replicas[0].ReconcileAsync(Cancellation));
            foreach (var replica in replicas)
                Assert.True(await CanConnectAsync(replica.Server), $"Old files were rejected after {elapsed}.");
            await RefreshVolumeAsync();
            Assert.True(await CanConnectAsync(replicas[1].Server), $"New files were rejected after {elapsed}.");
            Assert.Null(await replicas[1].ReconcileAsync(Cancellation));
            clientCertificates.Add(ReadFile(ProxyTrust.CertificateFile));
            Array.Reverse(replicas);
        }

        Assert.DoesNotContain(firstCas, ReadFile(ProxyTrust.CaFile), StringComparison.Ordinal);
        Assert.InRange(clientCertificates.Count, 50, 54);
        Assert.Equal(signature, await SignAsync(CreateReplica()));
    }

    [Fact]
    public async Task Proxy_Secret_has_no_CA_key_and_its_certificate_cannot_act_as_a_controller()
    {
        Assert.Equal(
            ["ca.crt", "tls.crt", "tls.key", "viewer-token.sha256"],
            volume.GetFiles().Select(file => file.Name).Order());
        var cas = new X509Certificate2Collection();
        cas.ImportFromPem(ReadFile(ProxyTrust.CaFile));
        using var stolen =
            X509Certificate2.CreateFromPem(ReadFile(ProxyTrust.CertificateFile), ReadFile(ProxyTrust.KeyFile));
        Assert.DoesNotContain(cas, ca => ca.GetPublicKeyString() == stolen.GetPublicKeyString());
        var impostor = replicas[0].Server.CreateOptions();
        impostor.ServerCertificateContext = SslStreamCertificateContext.Create(stolen, null, offline: true);

        Assert.False(await CanConnectAsync(impostor, ProxyTrust.CreateClientOptions(volume.FullName, time)));
    }

    [Fact]
    public async Task Controller_rejects_a_server_certificate_from_a_client()
    {
        var impostor = ProxyTrust.CreateClientOptions(volume.FullName, time);
        impostor.ClientCertificateContext = replicas[1].Server.CreateOptions().ServerCertificateContext;

        Assert.False(await CanConnectAsync(replicas[0].Server.CreateOptions(), impostor));
    }

    [Fact]
    public async Task Expired_client_certificate_is_rejected_and_its_connection_is_closed()
    {
        time.Advance(ProxyTrust.CertificateLifetime - (ServerCredentials.VerifyInterval * 1.5));
        await ReconcileAllAsync();
        var isClosed = false;
        using var verification = await WatchConnectionAsync(replicas[0].Server, () => isClosed = true);
        time.Advance(ServerCredentials.VerifyInterval);
        Assert.False(isClosed);

        time.Advance(ServerCredentials.VerifyInterval);

        Assert.True(isClosed);
        Assert.False(await CanConnectAsync(replicas[0].Server));
        await RefreshVolumeAsync();
        Assert.True(await CanConnectAsync(replicas[0].Server));
    }

    [Theory]
    [InlineData(AuthoritySecret, "ca.key")]
    [InlineData(AuthoritySecret, "ca.crt")]
    [InlineData(ProxySecret, "tls.key")]
    public async Task Unreadable_certificate_is_replaced_and_the_cause_is_logged(string name, string entry)
    {
        Assert.Empty(logs.Warnings);
        var key = new ObjectKey(ns, name);
        Assert.True((await client!.GetAsync(Kinds.Secret, key, Cancellation)).TryGet(out var secret, out _));
        var data = new Dictionary<string, string>(secret.Data!) { [entry] = Convert.ToBase64String("garbage"u8) };
        Assert.True((await client.FillSecretAsync(key, secret, data, Cancellation)).IsSuccess);

        await ReconcileAllAsync();
        await RefreshVolumeAsync();

        var warning = Assert.Single(logs.Warnings);
        Assert.Contains($"Secret {key}", warning, StringComparison.Ordinal);
        Assert.Contains("PEM", warning, StringComparison.Ordinal);
        Assert.True(await CanConnectAsync(replicas[0].Server));
    }

    [Fact]
    public async Task Erasing_the_authority_revokes_all_certificates_and_keeps_the_EndpointSlice_signatures()
    {
        var signature = await SignAsync(replicas[0]);
        var isClosed = false;
        using var verification = await WatchConnectionAsync(replicas[1].Server, () => isClosed = true);

        await SendAsync(HttpMethod.Put, $"/{AuthoritySecret}", $$"""{"metadata": {"name": "{{AuthoritySecret}}"} }""");
        await ReconcileAllAsync();
        time.Advance(ServerCredentials.VerifyInterval);

        Assert.True(isClosed);
        Assert.False(await CanConnectAsync(replicas[1].Server));
        await RefreshVolumeAsync();
        Assert.True(await CanConnectAsync(replicas[1].Server));
        Assert.Equal(signature, await SignAsync(CreateReplica()));
    }

    [Fact]
    public async Task Replicas_recover_together_after_an_outage_that_outlasts_the_CA()
    {
        time.Advance(ProxyTrust.CaLifetime * 2);

        // Both replicas generate a CA at once, and the one that loses the race retries.
        await Task.WhenAll(replicas.Select(replica => replica.ReconcileAsync(Cancellation)));
        await ReconcileAllAsync();

        await RefreshVolumeAsync();
        foreach (var replica in replicas)
            Assert.True(await CanConnectAsync(replica.Server));
    }

    private static async Task<string> SignAsync(ProxyCredentialProvisioner replica)
    {
        Assert.Null(await replica.ReconcileAsync(Cancellation));
        return (await replica.CreateSignerAsync(Cancellation))("text");
    }

    private static async Task<bool> CanConnectAsync(
        SslServerAuthenticationOptions serverOptions, SslClientAuthenticationOptions clientOptions,
        Action<SslStream>? onAccepted = null)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var connection = new TcpClient { NoDelay = true };
        await connection.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Cancellation);
        using var accepted = await listener.AcceptTcpClientAsync(Cancellation);
        await using var proxy = new SslStream(connection.GetStream());
        await using var controller = new SslStream(accepted.GetStream());
        var results = await Task.WhenAll(
            TryHandshakeAsync(proxy.AuthenticateAsClientAsync(clientOptions, Cancellation), connection),
            TryHandshakeAsync(controller.AuthenticateAsServerAsync(serverOptions, Cancellation), accepted));
        if (results is not [true, true])
            return false;
        onAccepted?.Invoke(controller);
        return true;
    }

    private static async Task<bool> TryHandshakeAsync(Task handshake, TcpClient connection)
    {
        try
        {
            await handshake;
            return true;
        }
        catch (Exception exception) when (exception is AuthenticationException or IOException)
        {
            connection.Close();
            return false;
        }
    }

    private Task<bool> CanConnectAsync(ServerCredentials server, Action<SslStream>? onAccepted = null) =>
        CanConnectAsync(server.CreateOptions(), ProxyTrust.CreateClientOptions(volume.FullName, time), onAccepted);

    private async Task<ITimer> WatchConnectionAsync(ServerCredentials server, Action onClose)
    {
        ITimer? verification = null;
        Assert.True(await CanConnectAsync(server, stream => verification = server.CloseWhenUntrusted(stream, onClose)));
        return verification!;
    }

    private ProxyCredentialProvisioner CreateReplica() => new(client!, ns, time, logs);

    private async Task ReconcileAllAsync()
    {
        foreach (var replica in replicas)
            Assert.Null(await replica.ReconcileAsync(Cancellation));
    }

    private async Task RefreshVolumeAsync()
    {
        var result = await client!.GetAsync(Kinds.Secret, new ObjectKey(ns, ProxySecret), Cancellation);
        Assert.True(result.TryGet(out var secret, out _));
        foreach (var (name, value) in secret.Data!)
        {
            await File.WriteAllBytesAsync(
                Path.Combine(volume.FullName, name), Convert.FromBase64String(value), Cancellation);
        }
    }

    private string ReadFile(string name) => File.ReadAllText(Path.Combine(volume.FullName, name));

    private async Task SendAsync(HttpMethod method, string path, string json) =>
        await (await api.GetServerAsync()).SendAsync(
            method, $"/api/v1/namespaces/{ns}/secrets{path}", json, Cancellation);
}
