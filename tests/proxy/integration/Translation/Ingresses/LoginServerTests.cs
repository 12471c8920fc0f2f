using Clarion.Api.Meta;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the headers that a login server receives from other proxies through its own Ingress.</summary>
public sealed class LoginServerTests : AnnotationTest
{
    private const string Url = "http://shop.example/check";

    private static readonly Dictionary<string, string> Sent = new()
    {
        ["X-Original-URL"] = "https://nas.example/a%2Fb?c",
        ["X-Original-Method"] = "PUT",
        ["X-Forwarded-Uri"] = "/a%2Fb?c",
        ["X-Forwarded-Host"] = "nas.example",
        ["X-Forwarded-For"] = "192.0.2.1, 192.0.2.2",
        ["Proxy-Authorization"] = "Basic YTpi",
    };

    private static readonly string PreserveAll = $"headers: {{preserve: [{string.Join(", ", Sent.Keys)}]}}";

    [Theory]
    [InlineData("clarion")]
    [InlineData("nginx")]
    public async Task Only_the_Ingress_with_the_policy_receives_the_headers_unchanged(string className)
    {
        Cluster.ConfigureClass("serve-nginx-class=true");
        var classField = $"ingressClassName: {className}";
        Cluster.PutIngress("a/site", $"{classField}, rules: [{IngressCluster.Rule("shop.example", "Prefix / web")}]");
        Cluster.PutIngress("a/api", $"{classField}, rules: [{IngressCluster.Rule("shop.example", "Prefix /a api")}]");
        Cluster.PutPolicy("a/login", "site", PreserveAll);

        Assert.Equal(Sent.Keys, await GetUnchangedHeadersAsync(Url));
        Assert.Empty(await GetUnchangedHeadersAsync("http://shop.example/a"));
        Assert.Contains("X-Forwarded-Host: shop.example", await GetLinesAsync(Url));
    }

    [Fact]
    public async Task Only_the_headers_that_the_policies_list_are_preserved()
    {
        PutSite();
        Cluster.PutPolicy("a/first", "site", "headers: {preserve: [x-original-url]}");
        Cluster.PutPolicy("a/second", "site", "headers: {preserve: [X-Forwarded-Uri]}");

        Assert.Equal(["X-Original-URL", "X-Forwarded-Uri"], await GetUnchangedHeadersAsync(Url));
    }

    [Fact]
    public async Task Trusting_a_proxy_for_the_client_IP_preserves_no_header()
    {
        PutSite();
        Cluster.PutPolicy("edge/defaults", null, "clientIP: {trustedProxies: [127.0.0.0/8]}");
        Cluster.PutClass(
            "clarion", "ingressclass.kubernetes.io/is-default-class: 'true'",
            "controller: clarion-lb.dev/ingress, parameters: {apiGroup: clarion-lb.dev, kind: TrafficPolicy, "
                + "name: defaults, namespace: edge, scope: Namespace}");

        Assert.Contains("X-Real-IP: 192.0.2.2", await GetLinesAsync(Url, AddHeaders));
        Assert.Empty(await GetUnchangedHeadersAsync(Url));
    }

    [Theory]
    [InlineData("192.0.2.0/24", "403")]
    [InlineData("127.0.0.0/8", "a/web")]
    public async Task Preserved_header_does_not_change_the_client_IP(string range, string expected)
    {
        PutSite($"whitelist-source-range={range}");
        Cluster.PutPolicy("a/login", "site", PreserveAll);

        Assert.Equal(expected, await GetOutcomeAsync(Url, AddHeaders));
    }

    [Fact]
    public async Task Preserved_header_reaches_no_authorization_server_and_replaces_none_of_its_headers()
    {
        var received = new List<string>();
        await StartServiceAsync("a/auth", handler: context =>
        {
            received.AddRange(context.Request.Headers.Select(header => $"{header.Key}: {header.Value}"));
            context.Response.Headers["X-Forwarded-User"] = "ann";
            return Task.CompletedTask;
        });
        PutSite("auth-url=http://auth.a.svc.cluster.local/");
        Cluster.PutPolicy("a/login", "site", PreserveAll);
        Cluster.PutPolicy(
            "a/user", "site",
            "headers: {preserve: [X-Forwarded-User]}, externalAuth: {backendRef: {name: auth, port: 80}}");

        Assert.Equal(Sent.Keys, await GetUnchangedHeadersAsync(Url));

        Assert.Equal(["Proxy-Authorization"], FindUnchangedHeaders(received));
        Assert.Contains($"X-Original-URL: {Url}", received);
        Assert.Contains("X-Forwarded-Uri: /check", received);
        Assert.Contains("X-Forwarded-User: ann", await GetLinesAsync(Url, Header("X-Forwarded-User", "forged")));
    }

    [Fact]
    public async Task Preserved_header_does_not_supply_an_identity_that_the_server_has_omitted()
    {
        PutSite("auth-url=http://api.a.svc/", "auth-response-headers=x-forwarded-user");
        Cluster.PutPolicy("a/user", "site", "headers: {preserve: [X-Forwarded-User]}");

        var lines = await GetLinesAsync(Url, Header("X-Forwarded-User", "forged"));

        Assert.Equal("GET /check HTTP/1.1", lines[0]);
        Assert.DoesNotContain("X-Forwarded-User: forged", lines);
    }

    [Fact]
    public async Task Other_proxy_receives_the_challenge_of_the_login_server()
    {
        await StartServiceAsync("a/auth", handler: context =>
        {
            context.Response.StatusCode = 407;
            context.Response.Headers.ProxyAuthenticate = "Basic";
            return Task.CompletedTask;
        });
        Put("a/site", "Prefix / auth");

        using var response = await SendAsync(Url);

        Assert.Equal("Basic", GetHeader(response, "Proxy-Authenticate"));
    }

    [Theory]
    [InlineData("X-Real-IP")]
    [InlineData("Transfer-Encoding")]
    [InlineData("X-Forwarded-*")]
    [InlineData("X-Forwarded-Client_Cert")]
    public async Task Policy_that_lists_another_header_is_rejected(string name)
    {
        PutSite();
        Cluster.PutPolicy("a/login", "site", $"headers: {{preserve: [X-Original-URL, '{name}']}}");

        Assert.Empty(await GetUnchangedHeadersAsync(Url));
        var status = Cluster.Translate().TrafficPolicies[new ObjectKey("a", "login")].Status;
        Assert.Contains(
            $"spec.headers.preserve has the invalid value \"{name}\"", status.Ancestors!.Single().Conditions[0].Message,
            StringComparison.Ordinal);
    }

    private static void AddHeaders(HttpRequestMessage request)
    {
        foreach (var (name, value) in Sent)
            request.Headers.TryAddWithoutValidation(name, value);
    }

    private static List<string> FindUnchangedHeaders(IReadOnlyList<string> lines) =>
        [.. Sent.Keys.Where(name => lines.Contains($"{name}: {Sent[name]}", StringComparer.OrdinalIgnoreCase))];

    private async Task<List<string>> GetUnchangedHeadersAsync(string url)
    {
        var lines = await GetLinesAsync(url, AddHeaders);
        Assert.Contains("Host: shop.example", lines);
        return FindUnchangedHeaders(lines);
    }
}
