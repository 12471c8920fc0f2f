using System.Net;
using System.Text;
using System.Text.Json;
using Clarion.Testing.Fuzzing;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Clarion.Translation.Ingresses.Nginx;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>Runs the same snippets in the proxy and in nginx, and compares what clients and backends get.</summary>
[NeedsTools]
public sealed class SnippetComparisonTests : IngressProxyTest
{
    private static readonly string[] ReportedHeaders = ["Host", "Range", "Authorization", "X-Id", "X-Target"];

    private static readonly string[] Conditions =
    [
        "($host = site0.example)", "($host != site1.example)", @"($host ~ ^site\d\.)", "($http_host ~ :8080$)",
        "($uri = /a)", "($uri ~ ^/a$)", "($uri ~* ^/A/)", "( $uri !~ ^/old )", "($request_uri ~ \"q=1\")",
        "($request_uri = '/a')", "($request_uri !~* \"^/OLD\" )", "($request_method = POST)",
        "($request_method !~ ^(GET|HEAD)$)", "($http_x_key)", "($http_x_key != \"secret\")", "($http_x_key = '')",
        "($http_user_agent ~* \"(bot|crawler)\")", "($http_x_forwarded_proto = http)", "($http_x_real_ip)",
    ];

    private static readonly string[] Requests =
    [
        "GET /", "GET /a", "GET /a?q=1", "GET /a/b", "GET /A/", "GET /old/a?q=2", "GET /old/a%20b", "POST /a",
        "GET /a X-Key:secret", "GET /a X-Key:0", "GET /a X-Key:other", "GET / User-Agent:WebCrawler/1",
        "GET / X-Forwarded-Proto:http", "GET / X-Real-IP:192.0.2.1", "GET / Range:bytes=0-", "GET / X-Id:forged",
        "GET / Authorization:client", "GET /redirect?to=http://inner/a", "GET /redirect?to=http://other/inner/",
        "GET /redirect?to=http://site0.example/x", "GET /redirect?to=/a",
    ];

    private readonly List<byte[][]> bodies = [];
    private readonly int nginxPort = FreePorts.Take(1)[0];

    [Fact]
    public Task Conditions_select_the_same_requests() => CompareAsync(
    [
        .. from condition in Conditions
           from response in (string[])["return 410;", "return 302 https://new.example$request_uri;"]
           from isServer in (bool[])[true, false]
           let snippet = $"if {condition} {{ {response} }}"
           select isServer ? new Site(Server: snippet) : new Site(snippet),
        new Site("if ($uri ~ ^/old) { rewrite ^/old/(.*) https://new.example/$1 permanent; }"),
        new Site("if ($request_method = POST) { add_header X-Id yes; add_header Content-Length 0; return 204; }"),
        new Site("if ($uri = /a/b) { return 410; }", "rewrite ^/old/a /a/b;"),
    ]);

    [Fact]
    public Task Rewrites_with_break_give_the_backend_the_same_path() => CompareAsync(
    [
        new Site("rewrite ^/old/(.*)$ /$1 break;"),
        new Site("rewrite ^/a$ /b?from=a break; rewrite ^/a /c? break;"),
        new Site("rewrite ^/a /b break; return 410;"),
        new Site("rewrite ^/a/b /c break;", "rewrite ^/old/a /a/b;"),
    ]);

    [Fact]
    public Task Backends_get_the_same_headers() => CompareAsync(
    [
        new Site("proxy_set_header Range $http_range; proxy_set_header Authorization $http_authorization;"),
        new Site("proxy_set_header X-Target $service_name.${namespace}.svc:$service_port;"),
        new Site("auth_request_set $id $upstream_http_x_user; proxy_set_header X-Id $id;") { HasLogin = true },
        new Site("proxy_set_header Authorization 'Bearer ${id}'; auth_request_set $id $upstream_http_x_user;")
        {
            HasLogin = true,
        },
        new Site("auth_request_set $id $upstream_http_missing; proxy_set_header X-Id $id;") { HasLogin = true },
        new Site { Host = "$service_name.$namespace.svc.cluster.local:$service_port" },
    ]);

    [Fact]
    public Task Redirects_of_backends_get_the_same_URLs() => CompareAsync(
    [
        new Site { Redirect = ("http://$host/", "https://$http_host/") },
        new Site { Redirect = ("http://inner/", "$scheme://$host/app/") },
        new Site { Redirect = ("http://", "https://") },
    ]);

    /// <summary>Few letters make the texts overlap, and the chunks split them at every position.</summary>
    [Fact]
    public async Task Generated_substitutions_give_the_same_bodies()
    {
        string[] types = ["text/html", "TEXT/HTML;charset=utf-8", "text/css", "image/png"];
        string[] options = ["", "", "sub_filter_once off;", "sub_filter_types text/css;", "sub_filter_types *;"];
        foreach (var seed in FuzzSeeds.Enumerate(nameof(SnippetComparisonTests), count: 3))
        {
            var random = new Random(seed);
            string CreateText(int min, int max) => random.GetString("aabAé<", random.Next(min, max));
            string CreateSnippet(int minCount) => options[random.Next(options.Length)] + string.Concat(
                Enumerable.Range(0, random.Next(minCount, 4))
                    .Select(_ => $"sub_filter '{CreateText(1, 5)}' '{CreateText(0, 4)}';"));

            // nginx can miss a short text in the last bytes while it waits for a longer one.
            bodies.Clear();
            foreach (var length in (int[])[0, 3, 9, 40, 200, 100_000])
            {
                var body = Encoding.UTF8.GetBytes(CreateText(length, length + 1) + "</html>");
                bodies.Add([.. body.Chunk(length > 200 ? 30_000 : random.Next(1, 8))]);
            }

            var sites = Enumerable.Range(0, 40).Select(_ => new Site(CreateSnippet(0), CreateSnippet(1)));
            var requests = bodies.Select((_, index) => $"GET /body?index={index}&type={types[random.Next(3)]}");
            await CompareAsync([.. sites], [.. requests, $"GET /body?index=3&type={types[3]}"]);
        }
    }

    private static async Task<string> SendAsync(HttpClient client, int port, int site, string line)
    {
        var words = line.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(words[0]), $"http://127.0.0.1:{port}{words[1]}");
        request.Headers.Host = $"site{site}.example:8080";
        foreach (var header in words.Skip(2).Select(word => word.Split(':', 2)))
            request.Headers.TryAddWithoutValidation(header[0], header[1]);
        using var response = await client.SendAsync(request, Cancellation);
        var body = response.IsSuccessStatusCode ? await response.Content.ReadAsByteArrayAsync(Cancellation) : [];
        var headers = response.Headers.NonValidated
            .Where(header => header.Key is "Location" or "Refresh" or "ETag" or "X-Id")
            .Select(header => $"{header.Key}: {header.Value}").Order(StringComparer.Ordinal);
        return $"{(int)response.StatusCode} [{string.Join(", ", headers)}] {Encoding.UTF8.GetString(body)}";
    }

    private async Task CompareAsync(List<Site> sites, string[]? requests = null)
    {
        await using var backend = await TestBackend.StartAsync(RespondAsync);
        Cluster.PutService("a/web", IPEndPoint.Parse(backend.Endpoint).Port);
        Cluster.ConfigureClass("nginx-compatible=true");
        foreach (var (index, site) in sites.Index())
        {
            var rule = IngressCluster.Rule($"site{index}.example", "Prefix / web");
            Cluster.PutIngress($"a/site{index}", $"rules: [{rule}]", site.GetAnnotations());
        }

        Assert.Empty(sites.SelectMany((_, index) => Cluster.GetProblems($"a/site{index}")));
        var folder = Directory.CreateTempSubdirectory("clarion-snippets-");
        try
        {
            var servers = sites.Select((site, index) => site.Render(index, nginxPort));
            await using var nginx = TestNginx.Start(
                folder.FullName, $"upstream backend {{ server {backend.Endpoint}; }}\n{string.Join('\n', servers)}");
            using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
            using var client = new HttpClient(handler);
            await Eventually.WaitUntilAsync(
                "nginx responds or exits", TimeSpan.FromMinutes(1),
                async _ => await Record.ExceptionAsync(() => SendAsync(client, nginxPort, 0, "GET /")),
                error => error is null || nginx.HasExited, Cancellation);
            Assert.False(nginx.HasExited, nginx.Error);
            await CompareResponsesAsync(client, sites, requests ?? Requests);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task CompareResponsesAsync(HttpClient client, List<Site> sites, string[] requests)
    {
        using var connection = await ConnectAsync();
        var proxyPort = ((IPEndPoint)connection.RemoteEndPoint!).Port;
        foreach (var (index, site) in sites.Index())
        {
            foreach (var request in requests)
            {
                Assert.Equal(
                    $"{site} {request}: {await SendAsync(client, nginxPort, index, request)}",
                    $"{site} {request}: {await SendAsync(client, proxyPort, index, request)}");
            }
        }

        Logs.Clear();
    }

    private async Task RespondAsync(HttpContext context)
    {
        var request = context.Request;
        var response = context.Response;
        response.Headers["X-User"] = "ann";
        response.Headers.ETag = "\"1\"";
        if (request.Path == "/redirect")
        {
            response.StatusCode = StatusCodes.Status303SeeOther;
            response.Headers.Location = request.Query["to"];
            response.Headers["Refresh"] = $"5; URL={request.Query["to"]}";
        }
        else if (request.Path == "/body")
        {
            response.ContentType = request.Query["type"];
            foreach (var chunk in bodies[int.Parse(request.Query["index"]!, provider: null)])
                await response.Body.WriteAsync(chunk, Cancellation);
        }
        else
        {
            var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            var headers = ReportedHeaders.Select(name => $"{name}={request.Headers[name]}");
            await response.WriteAsync($"{target} {string.Join(' ', headers)}", Cancellation);
        }
    }

    private sealed record Site(string Location = "", string Server = "")
    {
        public bool HasLogin { get; init; }

        public string? Host { get; init; }

        public (string From, string To)? Redirect { get; init; }

        public string GetAnnotations()
        {
            var values = new Dictionary<string, string?>
            {
                ["configuration-snippet"] = Location,
                ["server-snippet"] = Server,
                ["auth-url"] = HasLogin ? "http://web.a.svc/login" : null,
                ["upstream-vhost"] = Host,
                ["proxy-redirect-from"] = Redirect?.From,
                ["proxy-redirect-to"] = Redirect?.To,
            };
            return JsonSerializer.Serialize(values.Where(entry => !string.IsNullOrEmpty(entry.Value))
                .ToDictionary(entry => NginxAnnotations.Prefix + entry.Key, entry => entry.Value))[1..^1];
        }

        /// <summary>Puts the settings where ingress-nginx does.</summary>
        public string Render(int index, int port) => $$"""
            server {
                listen 127.0.0.1:{{port}}; server_name site{{index}}.example;
                {{Server}}
                location = /_login { internal; proxy_pass http://backend/login; proxy_pass_request_body off; }
                location / {
                    set $namespace a; set $service_name web; set $service_port 80;
                    {{(HasLogin ? "auth_request /_login;" : "")}}
                    proxy_set_header Host "{{Host ?? "$http_host"}}";
                    proxy_http_version 1.1; proxy_buffering off;
                    {{Location}}
                    proxy_pass http://backend;
                    proxy_redirect {{(Redirect is var (from, to) ? $"{from} {to}" : "off")}};
                }
            }
            """;
    }
}
