using System.Text.Json.Nodes;
using Clarion.CommandLine;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that the verdict on a site follows from its routes. In annotations, N/ is nginx's prefix.</summary>
public sealed class MigrateVerdictTests : IDisposable
{
    private const string Tls = "tls: [{hosts: [shop.example], secretName: site}],";
    private const string Closed = "N/server-snippet: 'if ($arg_a) { return 403; }'";
    private const string Login = "N/auth-url: 'http://login.example/check'";

    private readonly string path = Path.GetTempFileName();

    public void Dispose() => File.Delete(path);

    [Theory]
    [InlineData("N/server-alias: '~^shop[0-9]+$'", "/", "server-alias", true)]
    [InlineData("N/use-regex: 'true'", "/(?!admin).*", "regular expression", true)]
    [InlineData("N/backend-protocol: FCGI", "/", "backend-protocol", true)]
    [InlineData("N/permanent-redirect: 'https://new.example/$arg_a'", "/", "permanent-redirect", false)]
    [InlineData("N/rewrite-target: '/$host'", "/", "rewrite-target", false)]
    [InlineData("N/app-root: '/$host'", "/", "app-root", false)]
    [InlineData("N/upstream-vhost: '$service_name'", "/", "upstream-vhost", false)]
    [InlineData("N/proxy-redirect-from: 'http://a/'", "/", "Location header", false)]
    [InlineData("N/auth-url: 'http://a.edge.svc/', N/auth-signin: 'https://a/$arg_a'", "/", "auth-signin", false)]
    [InlineData("N/auth-url: 'http://a.edge.svc/'", "/.well-known/acme-challenge/a", "require the login", false)]
    [InlineData("N/permanent-redirect: 'https://a', N/allowlist-source-range: 10.0.0.0/8", "/", "must pass", false)]
    public async Task Site_with_another_response_stops_working(
        string annotations, string sitePath, string cause, bool isDown)
    {
        var run = await MigrateAsync(Values, CreateSite("shop", annotations, sitePath));

        Assert.Equal(ExitCode.RequestsBroken, run.ExitCode);
        var loss = Assert.Single(GetOutages(run.Output, "shop"));
        Assert.Contains(cause, $"{loss["detail"]}");
        Assert.Equal(isDown, $"{loss["id"]}" == "leave-behind:Ingress/edge/shop");
    }

    [Theory]
    [InlineData("N/server-alias: 'a.example *.b.example', N/from-to-www-redirect: 'true'", "/")]
    [InlineData("N/rewrite-target: /$2", "/api(/|$)(.*)")]
    [InlineData("N/use-regex: 'true'", "/[[:alpha:]]+$")]
    [InlineData("N/app-root: /app", "/")]
    [InlineData("N/rewrite-target: ''", "/")]
    [InlineData("N/configuration-snippet: 'add_header X-Cache $upstream_cache_status;'", "/")]
    [InlineData("N/permanent-redirect: 'https://new.example$uri'", "/")]
    [InlineData("N/server-snippet: 'location /private { return 404; }'", "/private")]
    [InlineData("N/server-snippet: 'deny all;'", "/")]
    [InlineData("N/ssl-passthrough: 'false', N/auth-tls-secret: edge/ca", "/a b")]
    [InlineData("nginx.org/proxy-hide-headers: X-Generator", "/")]
    public async Task Site_with_the_same_responses_is_no_outage(string annotations, string sitePath)
    {
        var run = await MigrateAsync(Values, CreateSite("shop", annotations, sitePath, Tls));
        Assert.Empty(GetOutages(run.Output, "shop"));
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Theory]
    [InlineData("absent", 80, false)]
    [InlineData("web", 81, true)]
    public async Task Backend_is_an_outage_unless_its_Service_is_absent(string service, int port, bool isOutage)
    {
        await using var api = await StartClusterAsync();
        api.Add(CreateIngress("nginx").Replace("name: web", $"name: {service}", StringComparison.Ordinal)
            .Replace("number: 80", $"number: {port}", StringComparison.Ordinal));
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Equal(isOutage, GetOutages(run.Output, "shop").Count > 0);
    }

    [Theory]
    [InlineData("no-tls-redirect-locations", "/api", true)]
    [InlineData("no-tls-redirect-locations", "/", false)]
    [InlineData("no-auth-locations", "/api", true)]
    [InlineData("no-auth-locations", "/", false)]
    public async Task Exempt_path_is_an_effect_of_the_controllers_key(string key, string sitePath, bool isOutage)
    {
        var values = Values.Replace("config: {}", $"config: {{{key}: /api}}", StringComparison.Ordinal);
        var site = CreateSite("shop", "N/auth-url: 'http://a.edge.svc/'", sitePath, Tls);

        var run = await CliRun.RunAsync(["migrate", "-"], $"{values}\n---\n{site}");

        Assert.Equal(isOutage ? ExitCode.RequestsBroken : ExitCode.Success, run.ExitCode);
        Assert.Equal(isOutage, run.Error.Contains("This also stops Ingress/edge/shop.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("N/server-snippet: 'allow 192.168.0.0/16; deny all;'", true)]
    [InlineData("N/server-snippet: 'allow 10.1.0.0/16; deny all;'", false)]
    [InlineData("N/configuration-snippet: 'deny all;'", true)]
    public async Task Snippet_that_narrows_the_global_allow_list_stops_working(string annotation, bool isDown)
    {
        var values = Values.Replace("{}", "{whitelist-source-range: 10.0.0.0/8}", StringComparison.Ordinal);
        var run = await MigrateAsync(values, CreateSite("shop", annotation));
        var loss = Assert.Single(GetOutages(run.Output, "shop"));
        Assert.Equal(isDown, $"{loss["id"]}" == "leave-behind:Ingress/edge/shop");
    }

    [Theory]
    [InlineData("deny all;", true)]
    [InlineData("return 301 https://other.example/;", true)]
    [InlineData("server_tokens off;", false)]
    public async Task Later_snippet_that_nginx_ignores_stops_working(string snippet, bool isOutage)
    {
        var later = CreateSite("a", $"N/server-snippet: '{snippet}'", "/api")
            .Replace("a.example", "shop.example", StringComparison.Ordinal);
        var run = await MigrateAsync(Values, CreateSite("shop", "N/server-snippet: 'server_tokens off;'"), later);
        Assert.Equal(isOutage, GetOutages(run.Output, "a").Count > 0);
        Assert.Empty(GetOutages(run.Output, "shop"));
    }

    [Fact]
    public async Task Passthrough_that_nginx_ignores_takes_a_cleartext_backend_down()
    {
        var run = await MigrateAsync(Values, CreateSite("shop", "N/ssl-passthrough: 'true'"));
        Assert.Equal("leave-behind:Ingress/edge/shop", $"{Assert.Single(GetOutages(run.Output, "shop"))["id"]}");
    }

    [Fact]
    public async Task Redirect_without_a_certificate_stops_working_even_behind_a_trusted_proxy()
    {
        const string Config = "{use-forwarded-headers: true, ssl-reject-handshake: true}";
        var run = await MigrateAsync(
            Values.Replace("{}", Config, StringComparison.Ordinal), CreateSite("shop", "N/force-ssl-redirect: 'true'"));
        Assert.Contains("no certificate", $"{Assert.Single(GetOutages(run.Output, "shop"))["detail"]}");
    }

    [Fact]
    public async Task Fallback_does_not_hide_an_invalid_backend()
    {
        var service = "{apiVersion: v1, kind: Service, metadata: {name: shop, namespace: edge}, "
            + "spec: {ports: [{port: 81}]}}";
        var run = await MigrateAsync(Values, CreateSite("shop", "N/default-backend: errors"), service);
        Assert.NotEmpty(GetOutages(run.Output, "shop"));
    }

    [Fact]
    public async Task Redirect_that_the_controller_turns_off_and_the_class_keeps_stops_working()
    {
        var run = await MigrateAsync(
            Values.Replace("config: {}", "config: {ssl-redirect: 'false'}", StringComparison.Ordinal),
            CreateSite("shop", "", "/", Tls), """
            {apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: {controller: clarion-lb.dev/ingress},
             metadata: {name: clarion, annotations: {ingress.clarion-lb.dev/serve-classes: nginx}}}
            """);
        Assert.Contains("redirected to HTTPS", $"{Assert.Single(GetOutages(run.Output, "shop"))["detail"]}");
    }

    [Fact]
    public async Task Closed_login_server_is_one_entry_that_names_its_effects()
    {
        var text = await RunAsync();
        var json = await RunAsync("-o", "json");

        Assert.Contains("This also stops Ingress/edge/a, Ingress/edge/b, Ingress/edge/sibling.", text.Error);
        Assert.DoesNotContain("which rejects all requests", text.Error);
        Assert.All(["a", "b", "sibling"], name =>
            Assert.Equal("Ingress/edge/login", $"{Assert.Single(GetOutages(json.Output, name))["cause"]}"));
    }

    [Fact]
    public async Task Review_clears_a_closed_site_only_if_it_is_left_behind()
    {
        var open = (await RunAsync("--list-open")).Output;
        Assert.Matches("^# leave-behind:Ingress/edge/login [^\n]*\n$", open);
        await File.WriteAllTextAsync(path, open, TestContext.Current.CancellationToken);
        Assert.Equal(ExitCode.RequestsBroken, (await RunAsync()).ExitCode);
        await File.WriteAllTextAsync(path, open[2..], TestContext.Current.CancellationToken);

        var run = await RunAsync();

        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Contains("4 sites will be left behind", run.Error);
        Assert.DoesNotContain("Cut over:", run.Error);
    }

    private static List<JsonNode> GetOutages(string report, string name) =>
    [
        .. GetReports(report).Single(item => $"{item!["object"]}" == $"Ingress/edge/{name}")!["lost"]!.AsArray()
            .OfType<JsonNode>().Where(loss => $"{loss["impact"]}" == "stopsWorking"),
    ];

    private static string CreateSite(string name, string annotations, string sitePath = "/", string tls = "") => $$"""
        {apiVersion: networking.k8s.io/v1, kind: Ingress,
         metadata: {name: {{name}}, namespace: edge,
           annotations: { {{annotations.Replace("N/", Nginx, StringComparison.Ordinal)}} } },
         spec: {ingressClassName: nginx, {{tls}} rules: [{host: {{name}}.example, http: {paths: [{path: '{{sitePath}}',
           pathType: ImplementationSpecific, backend: {service: {name: {{name}}, port: {number: 80} } } }]} }]} }
        """;

    /// <summary>Migrates a login server that fails closed, two sites behind it, and another path of its host.</summary>
    private Task<CliRun> RunAsync(params string[] options) => CliRun.RunAsync(
        ["migrate", "-", "--reviewed", path, .. options],
        string.Join("\n---\n", Values, CreateSite("a", Login), CreateSite("b", Login), CreateSite("login", Closed),
            CreateSite("sibling", "", "/app").Replace("sibling.example", "login.example", StringComparison.Ordinal)));
}
