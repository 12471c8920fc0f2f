using System.Globalization;
using System.Net;
using System.Text.Json;
using Clarion.Api.Meta;
using Clarion.Testing.Fuzzing;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Translation.Ingresses.Nginx;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Snippets;

/// <summary>
/// Parses generated and damaged snippets, and runs the accepted ones in the proxy and in nginx. The client, the backend
/// and the authorization server must receive the same values of the headers A, B and C.
/// </summary>
[NeedsTools]
public sealed class SnippetFuzzTests : IngressProxyTest
{
    internal const string Module = "/usr/lib/nginx/modules/ngx_http_headers_more_filter_module.so";
    private const int SitesPerSeed = 300;

    private static readonly string[] Names = ["A", "B", "C"];
    private static readonly int[] Statuses = [200, 202, 302, 404];

    [Fact]
    public async Task Accepted_snippet_has_the_same_effect_as_in_nginx()
    {
        Assert.SkipUnless(File.Exists(Module), "The package libnginx-mod-http-headers-more-filter is not installed.");
        await using var backend = await TestBackend.StartAsync(RespondAsync);
        Cluster.PutService("a/web", IPEndPoint.Parse(backend.Endpoint).Port);
        Cluster.ConfigureClass("nginx-compatible=true");
        var folder = Directory.CreateTempSubdirectory("clarion-snippets-");
        try
        {
            foreach (var seed in FuzzSeeds.Enumerate(nameof(SnippetFuzzTests), count: 10))
                await RunAsync(seed, folder.FullName, backend.Endpoint);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Responds with the status in the path, and reports the request's headers.</summary>
    private static Task RespondAsync(HttpContext context)
    {
        var request = context.Request;
        context.Response.StatusCode = int.Parse(request.Path.Value![1..], CultureInfo.InvariantCulture);
        context.Response.Headers["A"] = "backend";
        context.Response.Headers["B"] = "backend";
        context.Response.Headers["Seen"] =
            $"{Describe(name => request.Headers[name].ToString())} after ({request.Headers["Seen"]})";
        return Task.CompletedTask;
    }

    /// <summary>Ignores the order of a header's values, and whether they are on separate lines.</summary>
    private static string Describe(Func<string, string> getHeader) => string.Join(
        ' ',
        from name in Names
        let values = getHeader(name).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        select $"{name}=[{string.Join(',', values.Order(StringComparer.Ordinal))}]");

    private static async Task<string> GetAsync(HttpClient client, int port, int site, int status)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{port}/{status}?q=%0d%0a$host");
        request.Headers.Host = $"site{site}.example:8080";
        request.Headers.Add("A", "client");
        request.Headers.Add("B", "client");
        using var response = await client.SendAsync(request, Cancellation);
        return $"{(int)response.StatusCode} {Describe(GetHeader)} for {GetHeader("Seen")}";

        string GetHeader(string name) =>
            response.Headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : "";
    }

    private static Dictionary<string, string> CreateAnnotations(Dictionary<string, string> snippets)
    {
        var annotations = snippets.ToDictionary(entry => NginxAnnotations.Prefix + entry.Key, entry => entry.Value);
        if (snippets.ContainsKey("auth-snippet"))
        {
            annotations[$"{NginxAnnotations.Prefix}auth-url"] = "http://web.a.svc/200";
            annotations[$"{NginxAnnotations.Prefix}auth-response-headers"] = "Seen";
        }

        return annotations;
    }

    /// <summary>Puts the snippets where ingress-nginx does, next to the directives that affect inheritance.</summary>
    private static string CreateServer(Dictionary<string, string> snippets, int site, int port)
    {
        const string Login = """
            auth_request /login; auth_request_set $seen $upstream_http_seen;
            proxy_set_header Seen $seen; add_header Set-Cookie "";
            """;
        return $$"""
            server {
                listen 127.0.0.1:{{port}}; server_name site{{site}}.example;
                {{snippets["server-snippet"]}}
                location = /login {
                    proxy_set_header Host login;
                    {{snippets.GetValueOrDefault("auth-snippet")}}
                    proxy_pass http://backend/200;
                }
                location / {
                    proxy_set_header Host $http_host;
                    {{(snippets.ContainsKey("auth-snippet") ? Login : "")}}
                    {{snippets["configuration-snippet"]}}
                    proxy_pass http://backend;
                }
            }
            """;
    }

    internal static RunningCommand StartNginx(string folder, string backend, IEnumerable<string> servers)
    {
        File.WriteAllText($"{folder}/nginx.conf", $$"""
            load_module {{Module}};
            daemon off; master_process off; pid nginx.pid; error_log stderr emerg;
            events {}
            http {
                access_log off; client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp;
                scgi_temp_path temp; uwsgi_temp_path temp;
                upstream backend { server {{backend}}; }
                {{string.Join('\n', servers)}}
            }
            """);
        return new Command("nginx", "-p", folder, "-c", $"{folder}/nginx.conf").Start();
    }

    private async Task RunAsync(int seed, string folder, string backend)
    {
        var generator = new SnippetGenerator(seed);
        var sites = Enumerable.Range(0, SitesPerSeed).Select(_ => generator.Create())
            .Where(site => !NginxAnnotations.Read(new ObjectKey("a", "a"), CreateAnnotations(site)).FailsClosed)
            .ToList();
        Assert.InRange(sites.Count, SitesPerSeed / 5, SitesPerSeed * 4 / 5);
        foreach (var (index, site) in sites.Index())
        {
            var rule = IngressCluster.Rule($"site{index}.example", "Prefix / web");
            var annotations = JsonSerializer.Serialize(CreateAnnotations(site))[1..^1];
            Cluster.PutIngress($"a/site{index}", $"rules: [{rule}]", annotations);
        }

        var port = FreePorts.Take(1)[0];
        var servers = sites.Select((site, index) => CreateServer(site, index, port)).ToList();
        await using var process = StartNginx(folder, backend, servers);
        using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        using var client = new HttpClient(handler);
        await Eventually.WaitUntilAsync(
            "nginx responds or exits", TimeSpan.FromMinutes(1),
            async _ => await Record.ExceptionAsync(() => GetAsync(client, port, 0, 200)),
            error => error is null || process.HasExited, Cancellation);
        Assert.False(process.HasExited, $"{FuzzSeeds.DescribeReproduction(seed)}\n{process.Error}");
        using var connection = await ConnectAsync();
        var proxyPort = ((IPEndPoint)connection.RemoteEndPoint!).Port;
        foreach (var (index, server) in servers.Index())
        {
            foreach (var status in Statuses)
            {
                var nginx = await GetAsync(client, port, index, status);
                var proxy = await GetAsync(client, proxyPort, index, status);
                Assert.True(
                    nginx == proxy, $"{FuzzSeeds.DescribeReproduction(seed)}\nnginx {nginx}\nproxy {proxy}\n{server}");
            }
        }

        Logs.Clear();
    }
}
