using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Kubernetes.Credentials;

/// <summary>Verifies that a kubeconfig gives the client the same identity as kubectl.</summary>
[NeedsApiServer]
public sealed class KubectlComparisonTests(ApiServerFixture api) : IDisposable
{
    private const string Cluster = "server: 'https://HOST', certificate-authority: CA_FILE";
    private const string Admin = $"token: {LocalApiServer.AdminToken}";

    private const string Exec =
        "exec: {apiVersion: client.authentication.k8s.io/v1, command: ./plugin, interactiveMode: Never}";

    private readonly PluginScript plugin = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("server: 'https://HOST/', insecure-skip-tls-verify: yes")]
    [InlineData("server: 'https://HOST', certificate-authority-data: CA_DATA, certificate-authority: ''")]
    [InlineData($"{Cluster}, tls-server-name: kubernetes.default, proxy-url: '', disable-compression: true")]
    [InlineData($"{Cluster}, extensions: [{{name: tool, extension: {{version: 1}}}}]")]
    public Task Cluster_works_as_with_kubectl(string cluster) => CompareAsync(cluster, Admin);

    [Theory]
    [InlineData("tokenFile: token")]
    [InlineData($"{Admin}, tokenFile: token")]
    [InlineData($"{Admin}, tokenFile: missing")]
    [InlineData($"{Admin}, auth-provider: null, exec: null, as-groups: null, as-user-extra: null")]
    [InlineData($"{Admin}, as: jane, as-uid: '7', as-groups: ['cn=staff,dc=example']")]
    [InlineData($"{Admin}, as: jane, as-groups: [staff, admins]")]
    [InlineData($"{Admin}, as: jane, as-user-extra: {{example.com/team: [red, blue]}}")]
    [InlineData($"{Admin}, as: jürgen, as-groups: [büro]")]
    [InlineData($"{Admin}, {Exec}")]
    [InlineData("client-certificate: client.crt, client-key: client.key")]
    [InlineData(Exec)]
    [InlineData("auth-provider: {name: oidc, config: {idp-issuer-url: 'https://HOST', client-id: c, id-token: JWT}}")]
    public Task User_works_as_with_kubectl(string user) => CompareAsync(Cluster, user);

    public void Dispose() => plugin.Dispose();

    private async Task CompareAsync(string cluster, string user)
    {
        var server = await api.GetApiServerAsync();
        var path = await WriteFilesAsync(server, cluster, user);
        var kubectl = Command.Bash($"{TestTools.GetPath("kubectl")} --kubeconfig {path} auth whoami -o json");
        var expected = JsonNode.Parse(await kubectl.RunOrThrowAsync(Cancellation))!["status"]!;

        Assert.True(Kubeconfig.TryLoad([path], null, out var configuration, out var error), error);
        await using var client = KubernetesClient.Connect(
            configuration, TimeProvider.System, NullLoggerFactory.Instance);
        var response = await client.ReviewSelfAsync(ClientLimits.WriteTimeout, Cancellation);

        var actual = JsonNode.Parse(response.ValueOrThrow)!["status"]!;
        Assert.True(JsonNode.DeepEquals(expected, actual), $"kubectl: {expected}, Clarion: {actual}");
    }

    /// <summary>Writes the kubeconfig and the files that it can refer to, and returns the kubeconfig's path.</summary>
    private async Task<string> WriteFilesAsync(LocalApiServer server, string cluster, string user)
    {
        var (certificate, issuer) = server.ClientCa.IssueWithIntermediate("carol");
        using (certificate)
        using (issuer)
        using (var key = certificate.GetRSAPrivateKey()!)
        {
            var chain = $"{certificate.ExportCertificatePem()}\n{issuer.ExportCertificatePem()}";
            var keyPem = key.ExportRSAPrivateKeyPem();
            await WriteAsync("client.crt", chain);
            await WriteAsync("client.key", keyPem);
            plugin.WriteCredential(
                new JsonObject { ["clientCertificateData"] = chain, ["clientKeyData"] = keyPem }.ToJsonString());
        }

        await WriteAsync("token", $"{LocalApiServer.BobToken}\n");
        var text = new StringBuilder($$$"""
            {apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c, user: c}}],
             clusters: [{name: c, cluster: { {{{cluster}}} }}], users: [{name: c, user: { {{{user}}} }}]}
            """);
        text.Replace("HOST", $"127.0.0.1:{server.Port}").Replace("CA_FILE", server.CaFile)
            .Replace("CA_DATA", Convert.ToBase64String(await File.ReadAllBytesAsync(server.CaFile, Cancellation)));
        if (user.Contains("JWT", StringComparison.Ordinal))
        {
            // The token of a ServiceAccount is a JWT that the API server accepts without an identity provider.
            var ns = await server.CreateNamespaceAsync(Cancellation);
            await server.RunKubectlAsync($"create serviceaccount -n {ns} user", null, Cancellation);
            var token = await server.RunKubectlAsync($"create token -n {ns} user", null, Cancellation);
            text.Replace("JWT", token.Trim());
        }

        await WriteAsync("config", $"---\n{text}");
        return plugin.GetFilePath("config");
    }

    private Task WriteAsync(string name, string text) =>
        File.WriteAllTextAsync(plugin.GetFilePath(name), text, Cancellation);
}
