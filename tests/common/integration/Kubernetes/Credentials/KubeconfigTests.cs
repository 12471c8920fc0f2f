using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Kubernetes.Credentials;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Kubernetes.Credentials;

public sealed class KubeconfigTests : IDisposable
{
    private const string ValidKubeconfig = """
        apiVersion: v1
        kind: Config
        current-context: one
        contexts:
        - name: one
          context: {cluster: c1, user: u1, namespace: metallb-system}
        - name: two
          context: {cluster: c2, user: u2}
        clusters:
        - name: c1
          cluster: {server: "https://10.0.0.1:6443", certificate-authority: ca.pem}
        - name: c2
          cluster:
            server: https://[fd00::1]:6443/prefix
            insecure-skip-tls-verify: true
            tls-server-name: kubernetes
        users:
        - name: u1
          user: {token: "123"}
        - name: u2
          user: {}
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-kubeconfig-").FullName;

    [Fact]
    public void Load_uses_the_current_context_and_resolves_paths_relative_to_the_file()
    {
        var configuration = Load(ValidKubeconfig);
        Assert.Equal(new Uri("https://10.0.0.1:6443"), configuration.Server);
        Assert.Equal("metallb-system", configuration.Namespace);
        Assert.Equal("123", configuration.Token!.Read(Instant.Zero, forceReload: false));
        Assert.Equal(Path.Combine(folder, "ca.pem"), configuration.CertificateAuthority!.ToString());
        Assert.False(configuration.InsecureSkipTlsVerify);
    }

    [Fact]
    public void Load_uses_the_named_context()
    {
        var configuration = Load(ValidKubeconfig, "two");
        Assert.Equal(new Uri("https://[fd00::1]:6443/prefix"), configuration.Server);
        Assert.Equal("default", configuration.Namespace);
        Assert.Equal("kubernetes", configuration.TlsServerName);
        Assert.True(configuration.InsecureSkipTlsVerify);
        Assert.Null(configuration.Token);
    }

    [Fact]
    public void Load_prefers_the_first_entry_of_several_files_and_skips_missing_files()
    {
        var first = Write(
            "first", "current-context: two\nclusters:\n- {name: c2, cluster: {server: 'https://first'}}\n");
        var second = Write("second", ValidKubeconfig);
        var isLoaded = Kubeconfig.TryLoad(
            [first, Path.Combine(folder, "missing"), second], null, out var configuration, out var error);
        Assert.True(isLoaded, error);
        Assert.Equal(new Uri("https://first"), configuration!.Server);
    }

    [Fact]
    public void Load_reads_a_client_certificate_with_its_key_and_chain()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=alice", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        var issuer = new CertificateRequest("CN=issuer", key, HashAlgorithmName.SHA256);
        using var issuerCertificate = issuer.CreateSelfSigned(
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        var data = Convert.ToBase64String(Encoding.UTF8.GetBytes(
            $"{certificate.ExportCertificatePem()}\n{issuerCertificate.ExportCertificatePem()}\n"));
        Write("client.key", key.ExportPkcs8PrivateKeyPem());
        var yaml = ValidKubeconfig.Replace(
            "{token: \"123\"}",
            $"{{client-certificate-data: {data}, client-key: client.key}}",
            StringComparison.Ordinal);
        var configuration = Load(yaml);
        using var clientCertificate = configuration.ClientCertificate;
        Assert.Equal("CN=issuer", Assert.Single(configuration.ClientCertificateChain).Subject);
        Assert.Equal("CN=alice", clientCertificate!.Subject);
        Assert.True(clientCertificate.HasPrivateKey);
    }

    [Theory]
    [InlineData("current-context: one", "", "no current-context: set one with --context")]
    [InlineData("name: c1", "name: cx", "no entry \"c1\" under clusters")]
    [InlineData("name: u1", "name: ux", "no entry \"u1\" under users")]
    [InlineData("https://10.0.0.1:6443", "ftp://x", "clusters \"c1\", server: \"ftp://x\" is not an https URL")]
    [InlineData("{token: \"123\"}", "{exec: {}}", "users \"u1\", exec, apiVersion: it is missing")]
    [InlineData("{token: \"123\"}", "{exec: 1}", "users \"u1\", exec: it must be a mapping")]
    [InlineData(
        "{token: \"123\"}", "{exec: {apiVersion: client.authentication.k8s.io/v1alpha1, command: x}}",
        "exec, apiVersion: client.authentication.k8s.io/v1alpha1 is not supported")]
    [InlineData(
        "{token: \"123\"}", "{exec: {apiVersion: client.authentication.k8s.io/v1, command: x}}",
        "exec, interactiveMode: it is missing: use Never, IfAvailable or Always")]
    [InlineData(
        "{token: \"123\"}", "{exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: x, env: [1]}}",
        "exec, env: each item must be a mapping with name and value")]
    [InlineData("{token: \"123\"}", "{auth-provider: {name: gcp}}", "kubectl supports only oidc, not \"gcp\"")]
    [InlineData("{token: \"123\"}", "{auth-provider: {name: oidc}}", "id-token: it is missing: run any kubectl")]
    [InlineData(
        "{token: \"123\"}", "{auth-provider: {name: oidc, config: {id-token: e30.eyJleHAiOjF9.c2ln}}}",
        "id-token: it has expired: run any kubectl")]
    [InlineData(
        "{token: \"123\"}", "{auth-provider: {name: oidc, config: {id-token: opaque}}}", "id-token: it is not a JWT")]
    [InlineData("{token: \"123\"}", "{as-uid: x}", "users \"u1\", as: it is missing, but as-uid")]
    [InlineData(
        "{token: \"123\"}", "{client-certificate-data: '*'}",
        "users \"u1\", client-certificate-data: it is not valid base64")]
    [InlineData("{token: \"123\"}", "{client-key-data: eA==}", "users \"u1\", client-certificate: it is missing")]
    [InlineData("{token: \"123\"}", "{token: \"1\\n23\"}", "users \"u1\", token: it contains a line break or")]
    [InlineData("{token: \"123\"}", "{as: \"jane\\r\\ndoe\"}", "users \"u1\", as: it contains a line break or")]
    [InlineData(
        "{token: \"123\"}", "{as: jane, as-groups: [\"a\\nb\"]}", "users \"u1\", as-groups: it contains a line break")]
    [InlineData("{token: \"123\"}", "{tokenFile: /no/such/token}", "users \"u1\", tokenFile: /no/such/token does")]
    [InlineData("certificate-authority: ca.pem", "proxy-url: ftp://p", "proxy-url: \"ftp://p\" is not an http")]
    [InlineData("kind: Config", "kind: Config\nkind: Config", "line 3, column 1: duplicate key \"kind\"")]
    public void Load_error_names_the_file_entry_and_field(string original, string replacement, string expectedError)
    {
        var path = Write("config", ValidKubeconfig.Replace(original, replacement, StringComparison.Ordinal));
        Assert.False(Kubeconfig.TryLoad([path], null, out _, out var error));
        Assert.StartsWith($"kubeconfig {path}", error, StringComparison.Ordinal);
        Assert.Contains(expectedError, error, StringComparison.Ordinal);
    }

    [Fact]
    public void Load_reads_impersonation_basic_authentication_and_the_proxy_URL()
    {
        var configuration = Load(ValidKubeconfig
            .Replace(
                "{token: \"123\"}",
                "{username: u, password: p, as: jane, as-uid: '7', as-groups: [a, b], as-user-extra: {Team: [p, q]}}",
                StringComparison.Ordinal)
            .Replace("certificate-authority: ca.pem", "proxy-url: 'socks5://10.0.0.9:1080'", StringComparison.Ordinal));
        Assert.Equal(
            ["Impersonate-User=jane", "Impersonate-Uid=7", "Impersonate-Group=a", "Impersonate-Group=b",
                "Impersonate-Extra-team=p", "Impersonate-Extra-team=q"],
            configuration.Impersonation!.GetHeaders().Select(header => $"{header.Key}={header.Value}"));
        Assert.Equal(Convert.ToBase64String("u:p"u8), configuration.BasicCredentials);
        Assert.Equal(new Uri("socks5://10.0.0.9:1080"), configuration.Proxy);
    }

    [Fact]
    public void Load_ignores_an_empty_file_among_several()
    {
        Assert.True(
            Kubeconfig.TryLoad(
                [Write("empty", ""), Write("full", ValidKubeconfig)], null, out var configuration, out var error),
            error);
        Assert.Equal(new Uri("https://10.0.0.1:6443"), configuration.Server);
    }

    [Fact]
    public void Load_trims_a_trailing_newline_from_the_token() => Assert.Equal(
        "123",
        Load(ValidKubeconfig.Replace("\"123\"", "\"123\\n\"", StringComparison.Ordinal))
            .Token!.Read(Instant.Zero, forceReload: false));

    [Fact]
    public void Load_fails_when_the_path_is_a_directory()
    {
        Assert.False(Kubeconfig.TryLoad([folder], null, out _, out var error));
        Assert.Equal($"cannot read kubeconfig {folder}: it is a directory", error);
    }

    [Fact]
    public void Load_error_names_a_missing_file()
    {
        var path = Path.Combine(folder, "missing");
        Assert.False(Kubeconfig.TryLoad([path], null, out _, out var error));
        Assert.StartsWith($"cannot read kubeconfig {path}", error, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private ClientConfiguration Load(string yaml, string? context = null)
    {
        Assert.True(Kubeconfig.TryLoad([Write("config", yaml)], context, out var configuration, out var error), error);
        return configuration;
    }

    private string Write(string name, string content)
    {
        var path = Path.Combine(folder, name);
        File.WriteAllText(path, content);
        return path;
    }
}
