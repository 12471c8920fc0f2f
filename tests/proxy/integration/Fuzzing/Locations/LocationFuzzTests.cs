using System.Net;
using System.Text.RegularExpressions;
using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Testing.Fuzzing;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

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
        "/api/v1/", "/api/v12", "/a.i", "/other", "/x/v1", "/x/api", "/api//v1", "//api", "/api%2Fv1", "/api;x=1",
        "/x/../api", "/%61pi/users",
    ];

    /// <summary>The path that nginx matches for each target that it normalizes.</summary>
    private static readonly Dictionary<string, string> MatchedPaths = new(StringComparer.Ordinal)
    {
        ["/api//v1"] = "/api/v1",
        ["//api"] = "/api",
        ["/api%2Fv1"] = "/api/v1",
        ["/x/../api"] = "/api",
        ["/%61pi/users"] = "/api/users",
    };

    [Theory]
    [NeedsTools]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Class_nginx_responds_like_nginx_on_hosts_of_several_namespaces(bool hasSnippets)
    {
        Cluster.PutNamedSecret("b/users", ("auth", $"ann:{PasswordHash}"));
        Cluster.ConfigureClass("serve-nginx-class=true");
        await StartServicesAsync([.. IngressGenerator.Ids.SelectMany(id => new[] { $"a/{id}", $"b/{id}" })]);
        var folder = Directory.CreateTempSubdirectory("clarion-locations-");
        try
        {
            foreach (var seed in FuzzSeeds.Enumerate(nameof(LocationFuzzTests), count: 10))
                await RunAsync(seed, folder.FullName, hasSnippets);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    [Slow]
    public void Index_of_the_proxy_selects_the_first_matching_location_in_every_class()
    {
        const string Host = "site.example";
        Cluster.ConfigureClass("serve-nginx-class=true");
        var generator = new IngressGenerator(seed: 1);
        foreach (var round in Enumerable.Range(0, 300))
        {
            var ingresses = generator.Create(Host).Select((ingress, index) =>
                ingress with { HasLogin = false, ClassName = index < round % 2 ? "nginx" : "clarion" });
            var manifests = ReplaceIngresses(0, [.. ingresses]);
            var table = new RouteTable(Cluster.Translate().Snapshot.Ports[0]);
            var rules = table.FindListener(Host)!.Rules;
            foreach (var path in Targets.Except(MatchedPaths.Keys).Select(target => target.Split('?')[0]))
            {
                var first = rules.FirstOrDefault(rule => Matches(rule.Matches[0].Path!, path));
                Assert.True(first == table.Find(new CanonicalRequest("GET", Host, path)), $"GET {path}\n{manifests}");
            }
        }

        static bool Matches(HttpPathMatch match, string path) => match.Type switch
        {
            "Exact" => path == match.Value,
            "PathPrefix" => $"{path}/".StartsWith($"{match.Value!.TrimEnd('/')}/", StringComparison.Ordinal),
            "StringPrefix" => path.StartsWith(match.Value!, StringComparison.Ordinal),
            _ => Regex.IsMatch(path, $"^{match.Value}", RegexOptions.IgnoreCase),
        };
    }

    /// <summary>
    /// Returns whether a backend could read a target as a path for which nginx requires a login or has no route. Only
    /// then may the proxy refuse a request that nginx serves. All generated logins have the same users.
    /// </summary>
    private static async Task<bool> MayRefuseAsync(
        string target, Outcome nginx, NginxServerModel model, Func<string, Task<Outcome>> getAsync)
    {
        var matched = model.Rewrite(MatchedPaths.GetValueOrDefault(target, target).Split('?')[0]);
        var path = matched.Split(';')[0];
        if (target.Contains(';', StringComparison.Ordinal) && (await getAsync(path)).Status == 404)
            return true;

        // A lenient backend also ignores the case and a final slash.
        var stem = path.TrimEnd('/');
        string[] stems = [stem, stem.ToLowerInvariant(), stem.ToUpperInvariant()];
        foreach (var reading in stems.SelectMany(text => new[] { text, $"{text}/" }).Where(text => text.Length > 0))
        {
            // The backend knows nothing about the redirect that appends a slash, so the prefix behind it counts.
            var outcome = await getAsync(reading);
            if (outcome.Status == 301 && outcome.Detail.EndsWith($"{reading}/", StringComparison.Ordinal))
                outcome = await getAsync($"{reading}/x");
            var hasLogin = outcome.Status == 401 || model.HasEarlierLogin(matched, reading);
            if ((nginx.Status == 200 && hasLogin) || model.HasSnippetLocation(reading))
                return true;
        }

        return false;
    }

    /// <summary>Returns whether the proxy has served a request as nginx has, but with an unambiguous path.</summary>
    private static bool DiffersOnlyInSpelling(
        string target, List<GeneratedIngress> ingresses, Outcome nginx, Outcome proxy)
    {
        // The result of a rewrite must not start with two slashes, which can introduce a host.
        if (!nginx.Detail.EndsWith($" {target}", StringComparison.Ordinal))
            return proxy == nginx.Replace(" //", " /").Replace(".example//", ".example/");

        // The client's spelling could avoid a protection, and its dot segments could leave the routed paths. A rule
        // with a rewrite gets the matched path even if the rewrite changes nothing.
        var mayBeUnsafe = target.Contains("..", StringComparison.Ordinal) || ingresses.Exists(ingress =>
            ingress.HasLogin || ingress.Snippet.Length > 0
            || (ingress.RewriteTarget is not null && nginx.Detail == $"{ingress.Service} {target}"));
        return mayBeUnsafe && MatchedPaths.TryGetValue(target, out var path) && proxy == nginx.Replace(target, path);
    }

    private static async Task<Outcome> GetAsync(HttpClient client, int port, string host, string target)
    {
        var verbatim = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        using var request =
            new HttpRequestMessage(HttpMethod.Get, new Uri($"http://127.0.0.1:{port}{target}", verbatim));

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
        return TestNginx.Start(folder, $$"""
            port_in_redirect off;
            upstream backend { server unix:{{folder}}/backend.sock; }
            server {
                listen unix:{{folder}}/backend.sock;
                add_header X-Service $http_service;
                if ($http_service = none) { return 404; }
                return 200 $request;
            }
            {{string.Join('\n', servers)}}
            """);
    }

    private async Task RunAsync(int seed, string folder, bool hasSnippets)
    {
        var generator = new IngressGenerator(seed);
        var sites = Hosts.Select(host => (Host: host, Ingresses: generator.Create(host, hasSnippets))).ToList();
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
            var model = new NginxServerModel(host, ingresses);
            foreach (var target in Targets)
            {
                var nginx = await GetAsync(client, port, host, target);
                var proxy = await GetAsync(client, proxyPort, host, target);
                if (nginx == proxy || DiffersOnlyInSpelling(target, ingresses, nginx, proxy))
                    continue;

                // A path without a backend does not inherit source ranges, and an ambiguous one is rejected first.
                if (hasSnippets && (nginx.Status, proxy.Status) is (403, 404 or 400))
                    continue;

                // Unlike in nginx, a denied prefix also applies to its Ingress's paths if those are expressions.
                var matched = model.Rewrite(MatchedPaths.GetValueOrDefault(target, target).Split('?')[0]);
                if (proxy.Status is 403 or 404 or 410 && model.HidesSnippetPrefix(matched))
                    continue;

                // A client must pass the source ranges before an annotation or a missing slash redirects it.
                var isRedirectOfIngress = ingresses.Exists(item => item.Redirect == nginx.Detail)
                    || (nginx.Status == 301 && nginx.Detail.EndsWith('/'))
                    || (nginx.Status == 302 && ingresses.Exists(item => item.RewriteTarget is ['h', ..]));
                if (isRedirectOfIngress && proxy.Status == 403 && model.HasSourceRanges)
                    continue;
                if (proxy.Status == 400
                    && await MayRefuseAsync(target, nginx, model, url => GetAsync(client, port, host, url)))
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
        if (ingress.Snippet.Length > 0)
            annotations.Add($"server-snippet={string.Join(' ', ingress.Snippet)}");
        List<string> spec = [$"ingressClassName: {ingress.ClassName}"];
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
        public Outcome Replace(string text, string replacement) =>
            this with { Detail = Detail.Replace(text, replacement, StringComparison.Ordinal) };
    }
}
