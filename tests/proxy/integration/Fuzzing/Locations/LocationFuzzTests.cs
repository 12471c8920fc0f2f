using System.Net;
using System.Text.RegularExpressions;
using Clarion.Testing.Fuzzing;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Ingresses;
using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Locations;

/// <summary>
/// Sends the same requests to the proxy and to nginx, which runs the <see cref="NginxServerModel"/> of generated
/// Ingresses. The Service, the forwarded target, the redirect and the realm of the login must be equal.
/// </summary>
public sealed class LocationFuzzTests : AnnotationTest
{
    private static readonly string[] Hosts =
        ["", "*.example", .. Enumerable.Range(0, 30).Select(index => $"site{index}.example")];

    private static readonly string[] Targets =
    [
        "/", "/a", "/a/", "/api", "/api/", "/API", "/Api/users", "/api/users?q=1", "/api-keys", "/apix", "/api/v1",
        "/api/v1/", "/api/v12", "/a.i", "/other", "/x/v1", "/x/api", "/api//v1", "//api",
    ];

    [Fact]
    public Task Class_nginx_selects_the_same_path_as_nginx_or_refuses_the_request() => RunAsync(isShared: false);

    [Fact]
    public Task Host_of_two_namespaces_keeps_the_logins_of_nginx() => RunAsync(isShared: true);

    private async Task RunAsync(bool isShared)
    {
        Cluster.PutNamedSecret("b/users", ("auth", $"ann:{PasswordHash}"));
        Cluster.ConfigureClass("serve-nginx-class=true");
        await StartServicesAsync([.. IngressGenerator.Ids.SelectMany(id => new[] { $"a/{id}", $"b/{id}" })]);
        var folder = Directory.CreateTempSubdirectory("clarion-locations-");
        try
        {
            foreach (var seed in FuzzSeeds.Enumerate(nameof(LocationFuzzTests), count: 6))
                await RunAsync(seed, folder.FullName, isShared);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Lists the deliberate differences. In none of them does the request reach a backend.</summary>
    private static bool IsDeliberate(List<GeneratedIngress> ingresses, string target, Outcome nginx, Outcome proxy)
    {
        // nginx merges slashes before it matches.
        if (target.Contains("//", StringComparison.Ordinal) && proxy.Status is 400 or 404)
            return true;

        // A lenient backend would take the request for a protected path, which differs in its case or final slash.
        if (proxy.Status == 400)
            return ingresses.Exists(ingress => ingress.HasLogin && ingress.Paths.Exists(entry => IsNear(entry.Path)));

        // nginx first appends the slash, and redirects the next request.
        if (nginx.Status == 301 && proxy.Status == 301 && nginx.Detail.EndsWith($"{target}/", StringComparison.Ordinal))
        {
            return ingresses.Exists(
                ingress => ingress.Redirect == proxy.Detail && ingress.Paths.Any(entry => entry.Path == $"{target}/"));
        }

        // One login must never replace another.
        if (proxy.Status != 401 || nginx.Status == 401)
            return false;

        // A login precedes a redirect, and a protected prefix competes as if it ended with a slash.
        var login = ingresses.Single(ingress => ingress.Id == proxy.Detail);
        return nginx.Status is 301 or 302
            || login.Paths.Exists(entry => entry.Type != "Exact" && IsNear(entry.Path) && HasCloseRival(entry.Path));

        bool IsNear(string path) =>
            path != "/" && Regex.IsMatch(target.TrimEnd('/'), $"^{path.TrimEnd('/')}", RegexOptions.IgnoreCase);

        bool HasCloseRival(string path) => ingresses.Where(other => !other.HasLogin).SelectMany(other => other.Paths)
            .Any(other => other.Path != path && other.Path.Length - path.Length is 0 or 1 && IsNear(other.Path));
    }

    /// <summary>The only exception is a path that a guest hides in nginx, which would harm its namespace.</summary>
    private static bool KeepsLogin(List<GeneratedIngress> ingresses, string target, Outcome nginx, Outcome proxy)
    {
        if (nginx.Status != 401 || proxy.Status is not (200 or 401))
            return true;
        var login = ingresses.Single(ingress => ingress.Id == nginx.Detail);
        var served = ingresses.Single(ingress => ingress.Id == proxy.Detail.Split(' ')[0].Split('/')[^1]);

        // This login precedes only the redirect that appends the slash.
        if (proxy.Status == 401 && served.Paths.Exists(entry => entry.Path == $"{target}/"))
            return true;

        // The oldest Ingress also supplies the root location.
        var hiddenPaths =
            from own in served.Paths.Select(entry => entry.Path).Concat(served.CreatedAt == 0 ? ["/"] : [])
            from other in login.Paths.Select(entry => entry.Path).Append("/")
            where other.Length >= own.Length && Matches(own, target) && Matches(other, target)
            where Matches(other, own.Split('(', '[', '$', '*')[0])
            select own;
        return (login.Namespace, served.Namespace) != ("a", "b") && hiddenPaths.Any();

        static bool Matches(string pattern, string path) => Regex.IsMatch(path, $"^{pattern}", RegexOptions.IgnoreCase);
    }

    private static async Task<Outcome> GetAsync(HttpClient client, int port, string host, string target)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{port}{target}");

        // The wildcard matches only one label.
        request.Headers.Host = host.Length == 0 ? "two.labels.example" : host.Replace('*', 'w');
        using var response = await client.SendAsync(request, Cancellation);
        var body = await response.Content.ReadAsStringAsync(Cancellation);
        var status = (int)response.StatusCode;
        return new Outcome(status, status switch
        {
            200 => $"{GetHeader(response, "X-Service")} {body.Split(' ')[1]}",
            401 => GetHeader(response, "WWW-Authenticate").Split('"')[1],
            _ => GetHeader(response, "Location"),
        });
    }

    private static RunningCommand StartNginx(string folder, IEnumerable<string> servers)
    {
        File.Delete($"{folder}/backend.sock");
        File.WriteAllText($"{folder}/nginx.conf", $$"""
            daemon off; master_process off; pid nginx.pid; error_log stderr emerg;
            events {}
            http {
                access_log off; client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp;
                scgi_temp_path temp; uwsgi_temp_path temp; port_in_redirect off;
                upstream backend { server unix:{{folder}}/backend.sock; }
                server {
                    listen unix:{{folder}}/backend.sock;
                    add_header X-Service a/$http_service;
                    if ($http_service = none) { return 404; }
                    return 200 $request;
                }
                {{string.Join('\n', servers)}}
            }
            """);
        return new Command("nginx", "-p", folder, "-c", $"{folder}/nginx.conf").Start();
    }

    private async Task RunAsync(int seed, string folder, bool isShared)
    {
        var generator = new IngressGenerator(seed);
        var sites = Hosts
            .Select(host => (Host: host, Ingresses: isShared ? generator.CreateShared(host) : generator.Create(host)))
            .ToList();
        var port = FreePorts.Take(1)[0];
        var servers = sites.ConvertAll(site => new NginxServerModel(site.Host, site.Ingresses).Render(port));
        await using var process = StartNginx(folder, servers);
        using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        using var client = new HttpClient(handler);
        await Eventually.WaitUntilAsync(
            "nginx responds", TimeSpan.FromMinutes(1),
            async _ => await Record.ExceptionAsync(() => GetAsync(client, port, "", "/")) is null
                ? null
                : process.Error,
            error => error is null, Cancellation);
        var manifests = sites.Select((site, index) => ReplaceIngresses(index, site.Ingresses)).ToList();
        using var connection = await ConnectAsync();
        var proxyPort = ((IPEndPoint)connection.RemoteEndPoint!).Port;
        var findings = new List<string>();
        foreach (var (index, (host, ingresses)) in sites.Index())
        {
            foreach (var target in Targets)
            {
                var nginx = await GetAsync(client, port, host, target);
                var proxy = await GetAsync(client, proxyPort, host, target);
                var isAllowed = nginx.Normalize() == proxy.Normalize() || (isShared
                    ? KeepsLogin(ingresses, target, nginx, proxy)
                    : IsDeliberate(ingresses, target, nginx, proxy));
                if (isAllowed)
                    continue;
                findings.Add($"GET {target}: nginx {nginx}, proxy {proxy}\n{manifests[index]}\n{servers[index]}");
                break;
            }
        }

        Assert.True(findings.Count == 0, $"{FuzzSeeds.DescribeReproduction(seed)}\n{string.Join('\n', findings)}");
        Logs.Clear();
    }

    /// <returns>The manifests.</returns>
    private string ReplaceIngresses(int site, List<GeneratedIngress> ingresses)
    {
        var informer = Cluster.Informers.Ingress.Ingresses;
        foreach (var id in IngressGenerator.Ids)
        {
            Delete(informer, $"a/site{site}-{id}");
            Delete(informer, $"b/site{site}-{id}");
        }

        var manifests = ingresses.ConvertAll(ingress => ToYaml($"site{site}-{ingress.Id}", ingress));
        manifests.ForEach(manifest => Cluster.Put(informer, manifest));
        return string.Join("\n---\n", manifests);
    }

    private static string ToYaml(string name, GeneratedIngress ingress)
    {
        List<string> annotations =
            ingress.HasLogin ? ["auth-type=basic", "auth-secret=users", $"auth-realm={ingress.Id}"] : [];
        if (ingress.UsesRegex)
            annotations.Add("use-regex=true");
        if (ingress.RewriteTarget is { } target)
            annotations.Add($"rewrite-target={target}");
        if (ingress.Redirect is { } url)
            annotations.Add($"permanent-redirect={url}");
        List<string> spec = ["ingressClassName: nginx"];
        if (ingress.HasDefaultBackend)
            spec.Add($"defaultBackend: {Backend(ingress.Id)}");
        string[] paths = [.. ingress.Paths.Select(entry => $"{entry.Type} {entry.Path} {ingress.Id}")];
        if (ingress.Host is { } host)
            spec.Add(paths.Length > 0 ? $"rules: [{Rule(host, paths)}]" : $"rules: [{{host: '{host}'}}]");
        return $"metadata: {{namespace: {ingress.Namespace}, name: {name}, "
            + $"creationTimestamp: '2020-01-01T00:00:0{ingress.CreatedAt}Z', "
            + $"annotations: {{{Nginx(annotations)}}}}}\nspec: {{{string.Join(", ", spec)}}}";
    }

    /// <param name="Detail">The Service and its target, the realm, or the location of the redirect.</param>
    private sealed record Outcome(int Status, string Detail)
    {
        /// <summary>Merges slashes, which only nginx does in a capture, and only the proxy at a path's start.</summary>
        public Outcome Normalize() => this with { Detail = Detail.Replace("//", "/", StringComparison.Ordinal) };
    }
}
