using System.Net;
using Clarion.Tests.Integration.Proxy.Fuzzing.Framing;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the headers and bodies that the backends of the class nginx receive.</summary>
public sealed class NginxRequestTests : AnnotationTest
{
    private const string Url = "http://shop.example/";
    private const int MiB = 1024 * 1024;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Cluster.ConfigureClass("serve-nginx-class=true");
        PutInClass("nginx");
    }

    [Fact]
    public async Task Backend_receives_the_headers_of_ingress_nginx()
    {
        var lines = await GetLinesAsync(
            Url,
            Header("X-Forwarded-For", "192.0.2.1") + Header("X-Forwarded-Host", "public.example")
                + Header("X-Scheme", "https") + Header("Remote_User", "admin"));

        HashSet<string> expected =
        [
            "X-Forwarded-For: 127.0.0.1", "X-Original-Forwarded-For: 192.0.2.1", "X-Forwarded-Host: shop.example",
            "X-Original-Forwarded-Host: public.example", "X-Scheme: http", "X-Forwarded-Scheme: http",
        ];
        Assert.Superset(expected, lines.ToHashSet());
        Assert.Matches("X-Request-ID: [0-9a-f]{32}\n", string.Join('\n', lines));
        Assert.DoesNotContain("Remote_User: admin", lines);
        Assert.Contains(
            "X-Request-ID: 1", await GetLinesAsync(Url, Header("X-Request-ID", "1")), StringComparer.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Address_that_a_client_forges_behind_a_trusted_proxy_is_not_in_X_Forwarded_For()
    {
        PutClientIP("trustedProxies: [127.0.0.0/8]");

        var lines = await GetLinesAsync(Url, Header("X-Forwarded-For", "10.0.0.1, 192.0.2.1"));

        Assert.Contains("X-Forwarded-For: 192.0.2.1", lines);
    }

    [Theory]
    [InlineData("127.0.0.0/8", true, "public.example:8443, cdn.example", "public.example:8443", 1234)]
    [InlineData("127.0.0.0/8", true, "shop.example:8443", "shop.example:8443", 1234)]
    [InlineData("127.0.0.0/8", true, "ADMIN.example.:80", "shop.example", 1234)]
    [InlineData("127.0.0.0/8", true, "x@admin.example", "shop.example", 1234)]
    [InlineData("127.0.0.0/8", false, "public.example", "shop.example", 80)]
    [InlineData("192.0.2.0/24", true, "public.example", "shop.example", 80)]
    public async Task Trusted_proxy_can_supply_the_port_and_a_host_that_is_not_another_site(
        string proxies, bool isEnabled, string forwarded, string host, int port)
    {
        PutClientIP($"trustedProxies: [{proxies}], forwardedHost: {(isEnabled ? "true" : "false")}");
        Cluster.PutIngress("a/admin", $"ingressClassName: nginx, rules: [{Rule("admin.example", "Prefix / web")}]");

        var lines = await GetLinesAsync(
            Url, Header("X-Forwarded-Host", forwarded) + Header("X-Forwarded-Port", "1234"));

        HashSet<string> expected = [$"Host: {host}", $"X-Forwarded-Host: {host}", $"X-Forwarded-Port: {port}"];
        Assert.Superset(expected, lines.ToHashSet());
    }

    [Fact]
    public async Task Server_is_hidden_and_X_Accel_Redirect_is_neither_followed_nor_disclosed()
    {
        await StartServiceAsync("a/web", handler: context =>
        {
            context.Response.Headers.Server = "app/1.0";
            context.Response.Headers["X-Accel-Redirect"] = "/internal";
            context.Response.Headers["X-Path"] = context.Request.Path.Value;
            return Task.CompletedTask;
        });

        using var response = await SendAsync(Url);

        Assert.Equal("/", GetHeader(response, "X-Path"));
        Assert.Equal("", GetHeader(response, "Server") + GetHeader(response, "X-Accel-Redirect"));
    }

    [Theory]
    [InlineData("nginx", "")]
    [InlineData("clarion", "no")]
    public async Task Class_nginx_hides_the_headers_that_control_nginx(string className, string expected)
    {
        string[] names = ["X-Accel-Buffering", "X-Accel-Charset", "X-Accel-Expires", "X-Accel-Limit-Rate", "X-Pad"];
        PutInClass(className, "proxy-body-size=0");
        await StartServiceAsync("a/web", handler: context =>
        {
            foreach (var name in names)
                context.Response.Headers[name] = "no";
            return Task.CompletedTask;
        });

        using var response = await SendAsync(Url);

        Assert.All(names, name => Assert.Equal(expected, GetHeader(response, name)));
    }

    [Theory]
    [InlineData("nginx", 405)]
    [InlineData("clarion", 200)]
    public async Task Class_nginx_rejects_TRACE(string className, int status)
    {
        PutInClass(className, "proxy-body-size=0");

        using var response = await SendAsync(Url, request => request.Method = HttpMethod.Trace);

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Theory]
    [Covers("proxy-request-buffering")]
    [InlineData("nginx", "proxy-body-size=0", "text/plain", "Content-Length: 7")]
    [InlineData("nginx", "proxy-body-size=0", "application/grpc", "Content-Length: 7")]
    [InlineData("nginx", "proxy-request-buffering=off", "text/plain", "Transfer-Encoding: chunked")]
    [InlineData("clarion", "proxy-body-size=0", "text/plain", "Content-Length: 7")]
    [InlineData("clarion", "proxy-request-buffering=on", "text/plain", "Content-Length: 7")]
    public async Task Only_the_annotation_decides_the_framing(
        string className, string annotation, string type, string framing)
    {
        PutInClass(className, annotation);

        Assert.Contains(framing, await GetLinesAsync(Url, Upload(new byte[7], type)));
    }

    [Fact]
    public async Task Empty_chunked_body_has_the_length_zero() =>
        Assert.Contains("Content-Length: 0", await GetLinesAsync(Url, Upload([])));

    [Fact]
    [NeedsTools]
    public async Task WSGI_application_gets_the_length_and_the_content_of_every_chunked_body()
    {
        await using var server = new RealServer(ServerKind.Gunicorn, "");
        await server.WaitUntilListeningAsync(Cancellation);
        Cluster.PutService("a/web", IPEndPoint.Parse(server.Endpoint).Port);

        foreach (var length in (int[])[7, 16_384, MiB, MiB + 1, 3 * MiB])
        {
            var body = new byte[length];
            new Random(length).NextBytes(body);
            foreach (var version in (Version[])[HttpVersion.Version11, HttpVersion.Version20])
            {
                using var response = await SendAsync(
                    "https://shop.example/echo", Upload(body) + (request => request.Version = version));

                Assert.Equal(version, response.Version);
                Assert.Equal($"{length}", GetHeader(response, "x-declared-length"));
                Assert.Equal(body, await response.Content.ReadAsByteArrayAsync(Cancellation));
            }
        }
    }

    private static Action<HttpRequestMessage> Upload(byte[] body, string type = "text/plain") => request =>
    {
        request.Method = HttpMethod.Post;
        request.Content = new ByteArrayContent(body) { Headers = { ContentLength = null } };
        request.Content.Headers.Add("Content-Type", type);
    };

    private void PutClientIP(string fields)
    {
        Cluster.PutPolicy("edge/defaults", null, $"clientIP: {{{fields}}}");
        Cluster.PutClass(
            "clarion", "ingress.clarion-lb.dev/serve-nginx-class: 'true'",
            "controller: clarion-lb.dev/ingress, parameters: {apiGroup: clarion-lb.dev, kind: TrafficPolicy, "
                + "name: defaults, namespace: edge, scope: Namespace}");
    }

    private void PutInClass(string className, params string[] annotations) => Cluster.PutIngress(
        "a/site", $"ingressClassName: {className}, {ShopTls}, rules: [{Rule("shop.example", "Prefix / web")}]",
        Nginx([.. annotations, "ssl-redirect=false"]));
}
