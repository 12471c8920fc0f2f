using System.Net;
using System.Text.Json;
using Clarion.Routing.Distribution;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Fuzzing.Snippets;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the directives <c>underscores_in_headers</c> and <c>ignore_invalid_headers</c>.</summary>
public sealed class HeaderNameSnippetTests : AnnotationTest
{
    private const string Url = "http://shop.example/";
    private const string Underscores = "server-snippet=underscores_in_headers on;";
    private const string AnyName = "server-snippet=ignore_invalid_headers off;";

    private static readonly string[] Names = ["a-b", "api_token", "x-amz-meta-a.b", "c_d.e"];

    [Theory]
    [NeedsTools]
    [InlineData("", "")]
    [InlineData("underscores_in_headers on;", "")]
    [InlineData("underscores_in_headers ON; ignore_invalid_headers on;", "")]
    [InlineData("underscores_in_headers off;", "")]
    [InlineData("ignore_invalid_headers off;", "")]
    [InlineData("underscores_in_headers off; ignore_invalid_headers off;", "")]
    [InlineData("underscores_in_headers off;", "underscores_in_headers on;")]
    [InlineData("ignore_invalid_headers on;", "underscores_in_headers on;")]
    [InlineData("underscores_in_headers on;", "ignore_invalid_headers off;")]
    public async Task Backend_receives_the_same_headers_as_behind_nginx(string snippet, string globalDirective)
    {
        Assert.SkipUnless(
            File.Exists(SnippetFuzzTests.Module), "The package libnginx-mod-http-headers-more-filter is missing.");
        await using var backend = await TestBackend.StartAsync(context =>
        {
            context.Response.Headers["Seen"] = string.Join(' ', Names.Where(context.Request.Headers.ContainsKey));
            return Task.CompletedTask;
        });
        Cluster.PutService("a/echo", IPEndPoint.Parse(backend.Endpoint).Port);
        Put("a/site", "Prefix / echo", $"server-snippet={snippet}");
        if (globalDirective.Length > 0)
            PutClassPolicy("headers: {allowUnderscores: true}");
        var port = FreePorts.Take(1)[0];
        var folder = Directory.CreateTempSubdirectory("clarion-snippets-");
        try
        {
            await using var nginx = SnippetFuzzTests.StartNginx(folder.FullName, backend.Endpoint,
            [
                globalDirective,
                $"server {{ listen 127.0.0.1:{port} default_server; }}",
                $"server {{ listen 127.0.0.1:{port}; server_name shop.example; {snippet} "
                    + "location / { proxy_pass http://backend; } }",
            ]);
            using var handler = new SocketsHttpHandler { UseProxy = false };
            using var client = new HttpClient(handler);
            var expected = "";
            await Eventually.WaitUntilAsync(
                "nginx responds", TimeSpan.FromMinutes(1),
                async _ => await Record.ExceptionAsync(async () =>
                {
                    using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{port}/");
                    request.Headers.Host = "shop.example";
                    AddNames(request);
                    using var response = await client.SendAsync(request, Cancellation);
                    expected = GetHeader(response, "Seen");
                }),
                error => error is null, Cancellation);

            using var actual = await SendAsync(Url, AddNames);

            Assert.Contains("a-b", expected, StringComparison.Ordinal);
            Assert.Equal(expected, GetHeader(actual, "Seen"));
            Assert.Empty(Cluster.GetProblems("a/site"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Directive_applies_to_all_paths_and_aliases_of_its_host_and_to_no_other_host()
    {
        PutTlsSite(Underscores, "server-alias=alias.example", "ssl-redirect=false");
        Put("a/api", "Prefix /api api", "ssl-redirect=false");
        Cluster.PutIngress("b/other", $"rules: [{Rule("other.example", "Prefix / web")}]");

        foreach (var url in (string[])[Url, $"{Url}api", "https://shop.example/", "http://alias.example/"])
            Assert.Contains("api_token: 1", await GetLinesAsync(url, AddNames));
        var other = await GetLinesAsync("http://other.example/", AddNames);
        Assert.Contains("a-b: 1", other);
        Assert.DoesNotContain("api_token: 1", other);
    }

    [Fact]
    public async Task Host_keeps_its_redirect_to_HTTPS()
    {
        PutTlsSite(Underscores);
        await AssertOutcomesAsync($"{Url} -> 308 https://shop.example/");
    }

    [Fact]
    public async Task Directive_in_a_later_snippet_has_no_effect_and_is_reported()
    {
        PutSite("server-snippet=server_tokens off;");
        Put("a/api", "Prefix /api api", Underscores);

        Assert.DoesNotContain("api_token: 1", await GetLinesAsync($"{Url}api", AddNames));
        AssertProblem("a/api", "because the older Ingress a/site has another server-snippet");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Theory]
    [InlineData(Underscores, '_')]
    [InlineData(AnyName, '_')]
    [InlineData(AnyName, '.')]
    [InlineData(AnyName, '~')]
    public async Task Client_cannot_forge_a_header_in_another_spelling(string snippet, char separator)
    {
        await StartServiceAsync("a/login", handler: context =>
        {
            context.Response.Headers["Remote-User"] = "ann";
            return Task.CompletedTask;
        });
        PutClassPolicy("clientIP: {trustedProxies: [192.0.2.0/24], header: CF-Connecting-IP}");
        PutSite(
            $"{snippet} more_clear_input_headers X-Debug;", "auth-url=http://login.a.svc/",
            "auth-response-headers=Remote-User,Remote-Groups",
            "configuration-snippet=proxy_set_header X-Tenant shop; proxy_set_header X-Hidden \"\";");
        string[] names =
        [
            "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "X-Scheme", "X-Original-URI",
            "X-Original-Forwarded-For", "SSL-Client-Verify", "SSL-Client-Subject-DN", "Client-Cert", "CF-Connecting-IP",
            "Remote-User", "Remote-Groups", "X-Tenant", "X-Hidden", "X-Debug", "Transfer-Encoding", "Content-Length",
            "Own-Header",
        ];

        var lines = await GetLinesAsync(Url, request =>
        {
            foreach (var name in names)
                Assert.True(request.Headers.TryAddWithoutValidation(name.Replace('-', separator), "client"));
        });

        Assert.Equal(
            [$"Own{separator}Header: client"], lines.Where(line => line.EndsWith("client", StringComparison.Ordinal)));
        Assert.Contains("Remote-User: ann", lines);
        Assert.Contains("X-Tenant: shop", lines);
    }

    [Fact]
    public void Snapshot_has_no_field_that_an_earlier_proxy_would_reject()
    {
        Assert.Subset(GetFieldNames("force-ssl-redirect=true"), GetFieldNames(Underscores));

        HashSet<string> GetFieldNames(string annotation)
        {
            PutTlsSite(annotation);
            var json = JsonSerializer.Serialize(
                Cluster.Translate().Parts.FullUpdate, SnapshotJson.Default.SnapshotChange);
            return [.. json.Split("\":").SkipLast(1).Select(text => text[text.LastIndexOf('"')..])];
        }
    }

    private static void AddNames(HttpRequestMessage request)
    {
        foreach (var name in Names)
            request.Headers.Add(name, "1");
    }

    private void PutClassPolicy(string spec)
    {
        Cluster.PutPolicy("edge/defaults", null, spec);
        Cluster.PutClass(
            "clarion",
            "ingressclass.kubernetes.io/is-default-class: 'true', ingress.clarion-lb.dev/nginx-compatible: 'true'",
            "controller: clarion-lb.dev/ingress, parameters: {apiGroup: clarion-lb.dev, kind: TrafficPolicy, "
                + "name: defaults, namespace: edge, scope: Namespace}");
    }
}
