using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Yaml;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Applications;

/// <summary>Runs the real oauth2-proxy with the arguments and the routes of external-auth.md.</summary>
[NeedsTools]
public sealed class OAuth2ProxyTests : ProxyTest
{
    private const string Host = "app.company-a.example";

    /// <summary>The objects that the guide lists as prerequisites. The listener has no TLS.</summary>
    private const string Prerequisites = """
        kind: GatewayClass
        metadata: {name: clarion}
        spec: {controllerName: clarion-lb.dev/gateway}
        ---
        kind: Gateway
        metadata: {name: front, namespace: company-a}
        spec: {gatewayClassName: clarion, listeners: [{name: https, port: 80, protocol: HTTP}]}
        ---
        kind: Service
        metadata: {name: oauth2-proxy, namespace: company-a}
        spec: {ports: [{port: 4180}]}
        ---
        kind: Service
        metadata: {name: v1, namespace: company-a}
        spec: {ports: [{port: 80}]}
        """;

    private static readonly string GuidePath = Path.Combine(SourceTree.Root, "docs", "guides", "external-auth.md");

    private readonly OidcProvider provider = new();
    private readonly ConcurrentQueue<string> backendRequests = new();
    private readonly Dictionary<string, string> cookies = [];
    private readonly HttpClient browser = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
    private TestBackend? providerServer;
    private TestBackend? backend;
    private RunningCommand? oauth2Proxy;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var server in new IAsyncDisposable?[] { oauth2Proxy, backend, providerServer })
        {
            if (server is not null)
                await server.DisposeAsync();
        }

        browser.Dispose();
        provider.Dispose();
    }

    [Fact]
    public async Task No_request_reaches_the_backend_without_a_session()
    {
        await StartAsync();
        string[] protectedRequests =
        [
            "GET /", "GET /admin", "GET /%2e%2e/admin", "GET /ping/../admin", "GET /oauth2/../admin", "GET /ping",
            "POST /ping?do=delete", "DELETE /ready", "OPTIONS /ready", "GET /robots.txt",
        ];
        foreach (var request in protectedRequests)
        {
            var response = await SendForgedAsync(request);
            Assert.Empty(backendRequests);
            Assert.StartsWith("HTTP/1.1 302", response, StringComparison.Ordinal);
        }

        Assert.StartsWith(
            "HTTP/1.1 200", await SendForgedAsync("GET /oauth2/static/css/bulma.min.css"), StringComparison.Ordinal);
        await SendForgedAsync("GET /oauth2/sign_in");
        await SendForgedAsync("GET /oauth2/..%2fadmin");
        Assert.Empty(backendRequests);
    }

    [Fact]
    public async Task Sign_in_returns_to_the_requested_page_and_the_backend_receives_the_identity()
    {
        await StartAsync();
        await SignInAsync("/reports?year=2026");
        Assert.Equal([$"/reports?year=2026 ann {OidcProvider.Email}"], backendRequests);

        backendRequests.Clear();
        var response = await SendForgedAsync("GET /ping");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.Equal([$"/ping ann {OidcProvider.Email}"], backendRequests);
        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_auth_endpoint_denies_with_401_and_allows_with_202()
    {
        await StartAsync(authPath: "/oauth2/auth");
        Assert.StartsWith("HTTP/1.1 401", await SendForgedAsync("GET /ping"), StringComparison.Ordinal);
        Assert.Empty(backendRequests);

        await SignInAsync("/oauth2/start?rd=/api");
        Assert.Equal([$"/api ann {OidcProvider.Email}"], backendRequests);
    }

    private static List<JsonNode> ReadDocumentedObjects(string authPath)
    {
        var page = File.ReadAllText(GuidePath).Replace("path: /}", $"path: {authPath}}}", StringComparison.Ordinal);
        var blocks = page.Split("```yaml\n").Skip(1).Select(text => text.Split("```")[0]);
        var documents = YamlText.ParseAll(string.Join("\n---\n", blocks.Append(Prerequisites)), out var error);
        Assert.Null(error);
        return [.. documents.Select(document => document.Root!)];
    }

    private static List<T> Deserialize<T>(List<JsonNode> objects, ObjectKind<T> kind)
        where T : class, IObject =>
        [.. objects.Where(node => (string?)node["kind"] == kind.Kind).Select(node => node.Deserialize(kind.Json)!)];

    private async Task StartAsync(string authPath = "/")
    {
        var program = TestTools.GetPath("oauth2-proxy");
        providerServer = await TestBackend.StartAsync(provider.HandleAsync);
        backend = await TestBackend.StartAsync(RecordAsync);
        var objects = ReadDocumentedObjects(authPath);
        var arguments = File.ReadLines(GuidePath)
            .Select(line => line.Trim()).Where(line => line.StartsWith("- --", StringComparison.Ordinal));
        var address = $"127.0.0.1:{FreePorts.Take(1)[0]}";
        oauth2Proxy = new Command(
            program,
            [
                .. arguments.Select(argument => argument[2..]), "--email-domain=company-a.example",
                $"--http-address={address}", $"--oidc-issuer-url=http://{providerServer.Endpoint}",
                $"--client-id={OidcProvider.ClientId}", "--client-secret=secret", "--cookie-secret=0123456789abcdef",
            ]).Start();
        await ServeAsync(objects, address);
        await Eventually.WaitUntilAsync(
            "oauth2-proxy listens", TimeSpan.FromSeconds(60),
            async token =>
            {
                var error = await Record.ExceptionAsync(() => Client.GetStringAsync($"http://{address}/ping", token));
                return error is null ? null : $"{error.Message}\n{oauth2Proxy.Output}{oauth2Proxy.Error}";
            },
            error => error is null, Cancellation);
    }

    private Task ServeAsync(List<JsonNode> objects, string oauth2ProxyAddress)
    {
        var services = Deserialize(objects, Kinds.Service);
        var translation = Translator.Translate(GatewayObjects.Empty with
        {
            Classes = Deserialize(objects, Kinds.GatewayClass),
            Gateways = Deserialize(objects, Kinds.Gateway),
            HttpRoutes = Deserialize(objects, Kinds.HttpRoute),
            TrafficPolicies = Deserialize(objects, Kinds.TrafficPolicy),
            FindService = key => services.Find(service => service.Metadata.Key == key),
            FindProxyPort = (_, _) => Port,
        });
        return Proxy.ApplySnapshotAsync(translation.Snapshot with
        {
            Endpoints = new Dictionary<string, IReadOnlyList<string>>
            {
                ["company-a/v1:80"] = [backend!.Endpoint],
                ["company-a/oauth2-proxy:4180"] = [oauth2ProxyAddress],
            },
        });
    }

    /// <summary>
    /// Handles a backend request: records the target and the identity, and echoes all request headers.
    /// </summary>
    private Task RecordAsync(HttpContext context)
    {
        var request = context.Request;
        backendRequests.Enqueue(
            $"{request.Path}{request.QueryString} {request.Headers["X-Auth-Request-User"]} "
            + request.Headers["X-Auth-Request-Email"]);
        return context.Response.WriteAsync(string.Join('\n', request.Headers), context.RequestAborted);
    }

    /// <summary>Sends a request with the current cookies and with headers that only a proxy may set.</summary>
    private Task<string> SendForgedAsync(string requestLine) => SendRawAsync(
        $"{requestLine} HTTP/1.1\r\nHost: {Host}\r\nConnection: close\r\nContent-Length: 0\r\n"
        + $"Cookie: {string.Join("; ", cookies.Values)}\r\n"
        + "X-Auth-Request-User: forged\r\nX_Auth_Request_User: forged\r\nX-Auth-Request-Groups: forged\r\n"
        + "X-Forwarded-Uri: /ping?forged\r\n\r\n");

    /// <summary>Follows redirects and keeps cookies as a browser does, until a page loads.</summary>
    private async Task SignInAsync(string target)
    {
        var url = new Uri($"https://{Host}{target}");
        for (var redirects = 0; redirects < 10; redirects++)
        {
            // The test's listener has no TLS, so the site's URLs are rewritten.
            var address = url.Host == Host ? new Uri($"http://127.0.0.1:{Port}{url.PathAndQuery}") : url;
            using var request = new HttpRequestMessage(HttpMethod.Get, address);
            request.Headers.Host = url.Authority;
            request.Headers.TryAddWithoutValidation("Cookie", string.Join("; ", cookies.Values));
            using var response = await browser.SendAsync(request, Cancellation);
            response.Headers.TryGetValues("Set-Cookie", out var setCookieHeaders);
            foreach (var cookie in setCookieHeaders ?? [])
                cookies[cookie.Split('=')[0]] = cookie.Split(';')[0];
            if (response.Headers.Location is null)
            {
                Assert.True(response.StatusCode == HttpStatusCode.OK, $"{url}: {response}\n{oauth2Proxy!.Error}");
                return;
            }

            url = new Uri(url, response.Headers.Location);
        }

        Assert.Fail($"The sign-in is in a redirect loop at {url}.");
    }
}
