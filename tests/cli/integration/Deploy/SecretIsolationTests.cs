using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Output;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Sends requests as each of Clarion's ServiceAccounts to a real API server, to find out which Secrets and identities
/// a compromised component can reach. Every request that is expected to succeed is documented in
/// docs/security-guarantees.md.
/// </summary>
[NeedsApiServer]
public sealed class SecretIsolationTests(DeployServer server) : IClassFixture<DeployServer>
{
    private const string Controller = "metallb-system/controller";
    private const string Speaker = "metallb-system/speaker";
    private const string Viewer = "metallb-system/clarion-viewer";
    private const string GatewayController = "clarion-gateway/gateway-controller";
    private const string Proxy = "clarion-gateway/gateway-proxy";

    private const string Gossip = "metallb-system/clarion-gossip";
    private const string Webhook = "metallb-system/clarion-webhook";
    private const string Password = "metallb-system/bgp-password";
    private const string Authority = "clarion-gateway/clarion-gateway-authority";
    private const string ProxyCredentials = "clarion-gateway/clarion-gateway-proxy";
    private const string ViewerToken = "clarion-gateway/clarion-gateway-viewer";
    private const string TenantKey = "default/site";

    private const string Manifests = "-f deploy/manifests/clarion-native.yaml -f deploy/manifests/clarion-gateway.yaml";

    private static readonly string[] Accounts = [Controller, Speaker, Viewer, GatewayController, Proxy];
    private static readonly string[] ShippedSecrets = [Gossip, Webhook, Authority, ProxyCredentials, ViewerToken];
    private static readonly string[] Secrets = [.. ShippedSecrets, Password, TenantKey];
    private static readonly string[] Namespaces = ["metallb-system", "clarion-gateway", "default"];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Controller, Gossip, Webhook)]
    [InlineData(Speaker, Gossip, Webhook, Password)]
    [InlineData(Viewer)]
    [InlineData(GatewayController, Gossip, Webhook, Authority, ProxyCredentials, ViewerToken, Password, TenantKey)]
    [InlineData(Proxy)]
    public async Task Component_reads_only_the_documented_Secrets(string account, params string[] expected)
    {
        await InstallAsync();
        Assert.Equal(expected, await FindReadableSecretsAsync(account));
    }

    [Fact]
    public async Task Only_the_gateway_controller_lists_or_watches_Secrets()
    {
        await InstallAsync();
        foreach (var (account, ns) in Accounts.SelectMany(account => Namespaces.Select(ns => (account, ns))))
        {
            foreach (var query in (string[])["", "?watch=true", "?fieldSelector=type=kubernetes.io/basic-auth"])
            {
                var isAllowed = await TryAsync(account, HttpMethod.Get, $"/api/v1/namespaces/{ns}/secrets{query}");
                Assert.True(isAllowed == (account == GatewayController), $"{account} in {ns}{query}: {isAllowed}");
            }
        }
    }

    [Theory]
    [InlineData(Controller, Gossip, Webhook)]
    [InlineData(Speaker)]
    [InlineData(Viewer)]
    [InlineData(GatewayController, Authority, ProxyCredentials, ViewerToken)]
    [InlineData(Proxy)]
    public async Task Component_writes_only_its_own_Secrets_and_deletes_none(string account, params string[] expected)
    {
        await InstallAsync();
        var writable = new List<string>();
        foreach (var secret in Secrets)
        {
            var path = $"{GetPath("secrets", secret)}?dryRun=All";
            if (await TryAsync(account, HttpMethod.Patch, path, "{}", "application/merge-patch+json"))
                writable.Add(secret);
            Assert.False(await TryAsync(account, HttpMethod.Put, path));
            Assert.False(await TryAsync(account, HttpMethod.Delete, path));
        }

        Assert.Equal(expected, writable);
    }

    [Fact]
    public async Task No_component_can_request_a_token_or_create_or_enter_a_pod()
    {
        await InstallAsync();
        string[] paths =
        [
            .. Accounts.Select(account => $"{GetPath("serviceaccounts", account)}/token"),
            .. Namespaces.SelectMany(ns => (string[])
            [
                $"/api/v1/namespaces/{ns}/secrets", $"/api/v1/namespaces/{ns}/serviceaccounts",
                $"/api/v1/namespaces/{ns}/pods", $"/api/v1/namespaces/{ns}/pods/any/exec",
                $"/apis/apps/v1/namespaces/{ns}/deployments", $"/apis/apps/v1/namespaces/{ns}/daemonsets",
                $"/apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings",
            ]),
            "/api/v1/nodes/any/proxy/run", "/apis/certificates.k8s.io/v1/certificatesigningrequests",
            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
        ];
        foreach (var (account, path) in Accounts.SelectMany(account => paths.Select(path => (account, path))))
            Assert.False(await TryAsync(account, HttpMethod.Post, path), $"{account} can post to {path}");
    }

    /// <summary>
    /// A controller can have its own Secret deleted, by giving it an owner that does not exist. Server-side apply then
    /// creates objects with the verb patch.
    /// </summary>
    [Theory]
    [InlineData(Controller, Webhook, "speaker")]
    [InlineData(GatewayController, ProxyCredentials, "gateway-proxy")]
    public async Task Controller_cannot_turn_its_Secret_into_a_ServiceAccount_token(
        string account, string secret, string victim)
    {
        await InstallAsync();
        var path = GetPath("secrets", secret);
        var token = $$"""
            {"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/service-account-token",
             "metadata": {"name": "{{GetName(secret)}}",
               "annotations": {"kubernetes.io/service-account.name": "{{victim}}"} } }
            """;
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            await SendAsAsync(account, HttpMethod.Patch, path, token, "application/merge-patch+json"));

        await server.SendAsync(HttpMethod.Delete, path, "{}");
        try
        {
            Assert.False(await TryAsync(account, HttpMethod.Post, GetCollectionPath("secrets", secret), token));
            Assert.False(await TryAsync(
                account, HttpMethod.Patch, $"{path}?fieldManager=test", token, "application/apply-patch+yaml"));
        }
        finally
        {
            await CreateSecretAsync(secret);
        }
    }

    [Fact]
    public async Task Speaker_with_named_password_Secrets_reads_no_Secret_of_another_component()
    {
        await InstallAsync();
        const string RolePath = "/apis/rbac.authorization.k8s.io/v1/namespaces/metallb-system/roles/pod-lister";
        var rules = new JsonObject
        {
            ["rules"] = (await server.GetAsync(RolePath))["rules"]!.DeepClone(),
        };
        var manifest = await server.RunHelmAsync(
            "template", "deploy/chart", "--show-only=templates/speaker.yaml",
            "--set=speaker.passwordSecrets={bgp-password}");
        var role = manifest.Split("---\n").Single(text => text.Contains("\nkind: Role\n", StringComparison.Ordinal));
        await server.SendAsync(HttpMethod.Put, RolePath, role, "application/yaml");
        try
        {
            await WaitForReadableSecretsAsync(Speaker, Gossip, Password);
        }
        finally
        {
            await server.SendAsync(HttpMethod.Patch, RolePath, rules.ToJsonString(), "application/merge-patch+json");
            await WaitForReadableSecretsAsync(Speaker, Gossip, Webhook, Password);
        }
    }

    [Fact]
    public async Task Applying_the_manifests_or_the_chart_again_preserves_the_contents_of_the_Secrets()
    {
        await InstallAsync();
        foreach (var secret in ShippedSecrets)
        {
            await server.SendAsync(
                HttpMethod.Patch, GetPath("secrets", secret), """{"data": {"key": "a2VwdA=="}}""",
                "application/merge-patch+json");
        }

        const string Release = "clarion deploy/chart --set=gateway.enabled=true,crds.enabled=false";
        await server.RunKubectlAsync($"apply --openapi-patch=false {Manifests}".Split(' '));
        await server.RunKubectlAsync($"apply --server-side --force-conflicts {Manifests}".Split(' '));
        await server.RunHelmAsync($"install {Release} --take-ownership --server-side=false".Split(' '));
        await server.RunHelmAsync($"upgrade {Release} --server-side=true --force-conflicts".Split(' '));

        foreach (var secret in ShippedSecrets)
            Assert.Equal("a2VwdA==", (string?)(await server.GetAsync(GetPath("secrets", secret)))["data"]?["key"]);
    }

    [Theory]
    [InlineData("deployments/gateway-controller")]
    [InlineData("daemonsets/gateway-proxy")]
    public async Task Gateway_pod_meets_the_restricted_Pod_Security_Standard(string workload)
    {
        await InstallAsync();
        var labels = (await server.GetAsync("/api/v1/namespaces/clarion-gateway"))["metadata"]!["labels"]!;
        Assert.Equal("restricted", (string?)labels["pod-security.kubernetes.io/enforce"]);
        var pod = (await server.GetAsync($"/apis/apps/v1/namespaces/clarion-gateway/{workload}"))["spec"]!["template"]!;
        pod["metadata"]!["name"] = "trial";

        var response = await server.SendAsync(
            HttpMethod.Post, "/api/v1/namespaces/clarion-gateway/pods?dryRun=All", pod.ToJsonString());

        Assert.Null((string?)response["message"]);
    }

    private static string GetName(string key) => key.Split('/')[1];

    private static string GetCollectionPath(string resource, string key) =>
        $"/api/v1/namespaces/{key.Split('/')[0]}/{resource}";

    private static string GetPath(string resource, string key) => $"{GetCollectionPath(resource, key)}/{GetName(key)}";

    /// <summary>Applies the manifests, unless an earlier test of this class has done so.</summary>
    private async Task InstallAsync()
    {
        if ((string?)(await server.GetAsync(GetPath("secrets", TenantKey)))["kind"] == "Secret")
            return;
        await server.CreateCrdAsync(MinimalCrds.Create(Kinds.GatewayClass));
        await server.RunKubectlAsync($"apply {Manifests}".Split(' '));
        await CreateSecretAsync(Password);
        await CreateSecretAsync(TenantKey);
        await WaitForReadableSecretsAsync(GatewayController, Secrets);
    }

    private async Task CreateSecretAsync(string secret) => await server.SendAsync(
        HttpMethod.Post, GetCollectionPath("secrets", secret), $$"""{"metadata": {"name": "{{GetName(secret)}}"} }""");

    private async Task WaitForReadableSecretsAsync(string account, params string[] expected) =>
        await Eventually.WaitUntilAsync(
            $"{account} can read exactly {string.Join(", ", expected)}", TimeSpan.FromSeconds(60),
            _ => FindReadableSecretsAsync(account), readable => readable.SequenceEqual(expected), Cancellation);

    private async Task<List<string>> FindReadableSecretsAsync(string account)
    {
        var readable = new List<string>();
        foreach (var secret in Secrets)
        {
            if (await TryAsync(account, HttpMethod.Get, GetPath("secrets", secret)))
                readable.Add(secret);
        }

        return readable;
    }

    /// <summary>Returns whether a request passes authorization. It may still fail for another reason.</summary>
    private async Task<bool> TryAsync(
        string account, HttpMethod method, string path, string body = "{}", string mediaType = "application/json") =>
        await SendAsAsync(account, method, path, body, mediaType) != HttpStatusCode.Forbidden;

    private async Task<HttpStatusCode> SendAsAsync(
        string account, HttpMethod method, string path, string body, string mediaType)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Add("Impersonate-User", $"system:serviceaccount:{account.Replace('/', ':')}");
        if (method != HttpMethod.Get)
            request.Content = new StringContent(body, Encoding.UTF8, mediaType);
        using var response =
            await server.Api.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancellation);
        return response.StatusCode;
    }
}
