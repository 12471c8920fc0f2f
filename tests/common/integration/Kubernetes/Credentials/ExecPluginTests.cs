using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Kubernetes.Credentials;

/// <summary>Verifies kubeconfig exec credential plugins against a real kube-apiserver.</summary>
[NeedsApiServer]
public sealed class ExecPluginTests(ApiServerFixture api) : IAsyncLifetime
{
    private const string NonInteractive = "interactiveMode: Never";

    private readonly PluginScript script = new();
    private LocalApiServer server = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => server = await api.GetApiServerAsync();

    public ValueTask DisposeAsync()
    {
        script.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Plugin_runs_only_once_while_its_token_is_valid()
    {
        script.WriteCredential(
            $$"""{"token": "{{LocalApiServer.BobToken}}", "expirationTimestamp": "2099-01-01T00:00:00Z"}""");
        await using var client = CreateClient(NonInteractive);
        Assert.Contains("User \"bob\" cannot", await GetForbiddenMessageAsync(client), StringComparison.Ordinal);
        Assert.Contains("User \"bob\" cannot", await GetForbiddenMessageAsync(client), StringComparison.Ordinal);
        Assert.Equal(1, script.RunCount);
    }

    [Fact]
    public async Task Plugin_runs_again_when_its_token_has_expired()
    {
        script.WriteCredential(
            $$"""{"token": "{{LocalApiServer.BobToken}}", "expirationTimestamp": "2000-01-01T00:00:00Z"}""");
        await using var client = CreateClient(NonInteractive);
        await GetForbiddenMessageAsync(client);
        await GetForbiddenMessageAsync(client);
        Assert.Equal(2, script.RunCount);
    }

    [Fact]
    public async Task Plugin_runs_again_when_its_token_is_rejected()
    {
        script.Write($"""
            [ -e $here/second ] && token={LocalApiServer.BobToken} || token=unknown
            touch $here/second
            sed s/TOKEN/$token/ $here/response
            """);
        await File.WriteAllTextAsync(script.GetFilePath("response"), """
            {"kind": "ExecCredential", "apiVersion": "client.authentication.k8s.io/v1", "status": {"token": "TOKEN"}}
            """, Cancellation);
        await using var client = CreateClient(NonInteractive);
        Assert.Contains("User \"bob\" cannot", await GetForbiddenMessageAsync(client), StringComparison.Ordinal);
        Assert.Equal(2, script.RunCount);
    }

    [Fact]
    public async Task Client_presents_the_plugin_certificate_and_renews_it_after_expiry()
    {
        await WriteCertificateAsync("carol", "2000-01-01T00:00:00Z");
        await using var client = CreateClient(NonInteractive);
        Assert.Contains("User \"carol\" cannot", await GetForbiddenMessageAsync(client), StringComparison.Ordinal);
        await WriteCertificateAsync("dave", "2099-01-01T00:00:00Z");
        Assert.Contains("User \"dave\" cannot", await GetForbiddenMessageAsync(client), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plugin_receives_its_arguments_environment_and_cluster_information()
    {
        script.Write("""
            printf '%s' "$KUBERNETES_EXEC_INFO" > $here/info
            printf '%s %s %s' "$1" "$2" "$PROFILE" > $here/arguments
            exit 1
            """);
        await using var client = CreateClient(
            $"{NonInteractive}, args: [get, 'a b'], env: [{{name: PROFILE, value: blue}}], provideClusterInfo: true");
        await client.AuthenticateAsync(Cancellation);
        Assert.Equal("get a b blue", await File.ReadAllTextAsync(script.GetFilePath("arguments"), Cancellation));
        var info = JsonNode.Parse(await File.ReadAllTextAsync(script.GetFilePath("info"), Cancellation))!;
        Assert.Equal("client.authentication.k8s.io/v1", (string?)info["apiVersion"]);
        Assert.False((bool)info["spec"]!["interactive"]!);
        var cluster = info["spec"]!["cluster"]!;
        Assert.Equal($"https://127.0.0.1:{server.Port}", (string?)cluster["server"]);
        Assert.Equal("blue", (string?)cluster["config"]!["audience"]);
        Assert.Equal(
            await File.ReadAllBytesAsync(Path.Combine(server.Folder, "certificates", "apiserver.crt"), Cancellation),
            Convert.FromBase64String((string)cluster["certificate-authority-data"]!));
    }

    [Theory]
    [InlineData("echo nonsense", NonInteractive, "it printed invalid JSON: ")]
    [InlineData("echo '{}'", NonInteractive, "it printed no object of kind ExecCredential")]
    [InlineData(
        "echo '{\"kind\":\"ExecCredential\",\"apiVersion\":\"client.authentication.k8s.io/v1beta1\"}'", NonInteractive,
        "it printed apiVersion client.authentication.k8s.io/v1beta1, but the kubeconfig specifies client.auth")]
    [InlineData("yes", NonInteractive, "it printed more than 1048576 characters")]
    [InlineData(
        "printf '%s' '{\"kind\":\"ExecCredential\",\"apiVersion\":\"client.authentication.k8s.io/v1\",'"
            + "'\"status\":{\"token\":\"a\\nb\"}}'", NonInteractive,
        "it printed a token with a line break or another control character in it")]
    [InlineData("exit 3", NonInteractive, "it exited with code 3")]
    [InlineData("true", "interactiveMode: Always", "it needs user input (interactiveMode: Always)")]
    public async Task Plugin_failure_is_reported_with_its_cause(string body, string exec, string expectedCause)
    {
        script.Write(body);
        await using var client = CreateClient(exec);
        var error = (await client.GetAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", "default"), Cancellation))
            .Error!;
        Assert.Equal(ApiErrorReason.Unauthorized, error.Reason);
        Assert.StartsWith(
            $"the kubeconfig's credential plugin {script.Path} returned no credentials: {expectedCause}",
            error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_plugin_is_reported_with_its_install_hint()
    {
        await using var client = CreateClient(
            $"{NonInteractive}, installHint: Get it from example.org.", "clarion-test-missing-plugin");
        Assert.Equal(
            "the kubeconfig's credential plugin clarion-test-missing-plugin returned no credentials: "
            + "it is not in PATH. Get it from example.org.",
            (await client.AuthenticateAsync(Cancellation))!.Message);
    }

    [Fact]
    public async Task Client_sends_requests_as_the_impersonated_user()
    {
        var configuration = server.CreateConfiguration() with
        {
            Impersonation = new("jane") { Groups = ["readers"] },
        };
        await using var client = Connect(configuration);
        Assert.Contains("User \"jane\" cannot", await GetForbiddenMessageAsync(client), StringComparison.Ordinal);
    }

    private static KubernetesClient Connect(ClientConfiguration configuration) =>
        KubernetesClient.Connect(configuration, TimeProvider.System, NullLoggerFactory.Instance);

    private static async Task<string> GetForbiddenMessageAsync(KubernetesClient client)
    {
        var error = (await client.GetAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", "default"), Cancellation))
            .Error!;
        Assert.Equal(ApiErrorReason.Forbidden, error.Reason);
        return error.Message;
    }

    private async Task WriteCertificateAsync(string user, string expiration)
    {
        using var certificate = server.ClientCa.IssueCertificate(user);
        using var key = certificate.GetRSAPrivateKey()!;
        var status = new JsonObject
        {
            ["clientCertificateData"] = certificate.ExportCertificatePem(),
            ["clientKeyData"] = key.ExportPkcs8PrivateKeyPem(),
            ["expirationTimestamp"] = expiration,
        };
        var output = new JsonObject
        {
            ["kind"] = "ExecCredential",
            ["apiVersion"] = "client.authentication.k8s.io/v1",
            ["status"] = status,
        };
        await File.WriteAllTextAsync(script.GetFilePath("output"), output.ToJsonString(), Cancellation);
        script.Write("cat $here/output");
    }

    private KubernetesClient CreateClient(string exec, string? command = null)
    {
        var path = script.GetFilePath("kubeconfig");
        File.WriteAllText(path, $$$"""
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters:
            - name: c
              cluster:
                server: https://127.0.0.1:{{{server.Port}}}
                certificate-authority: {{{Path.Combine(server.Folder, "certificates", "apiserver.crt")}}}
                extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: blue}}]
            users:
            - name: u
              user:
                exec: {apiVersion: client.authentication.k8s.io/v1, command: {{{command ?? script.Path}}}, {{{exec}}} }
            """);
        Assert.True(Kubeconfig.TryLoad([path], null, out var configuration, out var error), error);
        return Connect(configuration);
    }
}
