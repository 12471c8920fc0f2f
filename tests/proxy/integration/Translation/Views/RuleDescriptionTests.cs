using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Clarion.Api.Core;
using Clarion.Translation.Views;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Views;

/// <summary>
/// Sends requests for every described rule through the proxy, and compares the responses with the description that the
/// CLI shows. Each case also lists the expected descriptions as "PORT MATCH: ACTION (PROTECTION)".
/// </summary>
public sealed class RuleDescriptionTests : IngressProxyTest
{
    private const string Host = "a.example";
    private const string Outsider = "127.0.0.2";
    private const string GrpcUnauthenticated = "16";
    private const string Challenge = "/.well-known/acme-challenge/token";

    private const string ToWeb = "backendRefs: [{name: web, port: 80}]";
    private const string Redirect = "{type: RequestRedirect, requestRedirect: {hostname: new.example}}";
    private const string Auth =
        "{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: id, port: 80}}}";
    private const string Password = "basicAuth: {secretRef: {name: users}}";
    private const string Ranges = "sourceRanges: {allow: [127.0.0.1/32]}";
    private const string Maintenance = "directResponse: {statusCode: 503}";
    private const string RedirectAll = "regexRedirect: {pattern: '^/(.*)', location: 'https://new.example/$1'}";
    private const string RedirectOld = "regexRedirect: {pattern: '^/old/(.*)', location: 'https://new.example/$1'}";
    private const string RedirectRoot = "regexRedirect: {pattern: '^/$', location: 'https://new.example/'}";

    private bool sendsGrpc;

    public override async ValueTask InitializeAsync()
    {
        await StartServicesAsync("a/web", "a/cm-acme-http-solver-x");
        await StartServiceAsync("a/id", handler: context =>
        {
            var hasCredentials = context.Request.Headers.Authorization.Count > 0;
            context.Response.StatusCode = hasCredentials ? StatusCodes.Status200OK : StatusCodes.Status401Unauthorized;
            return Task.CompletedTask;
        });
        Cluster.PutSecret("a/cert", Authority.Issue(Host));
        Cluster.PutNamedSecret("a/users", ("auth", "ann:{PLAIN}secret"));
    }

    /// <param name="path">The path of the Ingress as "TYPE PATH", or an empty string for a host without paths.</param>
    /// <param name="annotations">The annotations as NAME=VALUE, separated by vertical bars.</param>
    [Theory]
    [InlineData("Prefix /", "", "80 /: Forward (open)")]
    [InlineData("", "permanent-redirect=https://new.example$request_uri", "80 /: Redirect (open)")]
    [InlineData("Prefix /", "permanent-redirect=https://new.example", "80 /: Redirect (open)")]
    [InlineData("Prefix /", "temporal-redirect=https://new.example|whitelist-source-range=127.0.0.1/32",
        "80 /: Redirect (source ranges)")]
    [InlineData("Prefix /", "app-root=/app", "80 =/: Redirect (open)", "80 /: Forward (open)")]
    [InlineData("Prefix /", "rewrite-target=https://new.example/", "80 /: Redirect (open)")]
    [InlineData("Prefix /", "auth-type=basic|auth-secret=users", "80 /: Forward (Basic authentication)")]
    [InlineData("Prefix /", "auth-type=basic|auth-secret=missing", "80 /: FailClosed (admits no client)")]
    [InlineData("Prefix /", "auth-url=http://id.a.svc.cluster.local/", "80 /: Forward (external authorization)")]
    [InlineData("Prefix /", "force-ssl-redirect=true", "80 /: Redirect (open)")]
    [InlineData("Prefix /", "from-to-www-redirect=true", "80 /: Forward (open)", "80 /: Redirect (open)")]
    [InlineData("Prefix /", "server-snippet=location /admin { return 403; }",
        "80 /admin: Respond 403 (fixed response)", "80 /: Forward (open)")]
    [InlineData("Prefix /", "server-snippet=location /old { return 301 https://new.example/; }",
        "80 /old: Redirect (open)", "80 /: Forward (open)")]
    [InlineData("Prefix /", "server-snippet=return 301 https://new.example/;", "80 /: Redirect (open)")]
    [InlineData("Prefix /", "server-snippet=return 503;", "80 /: Respond 503 (fixed response)")]
    [InlineData("Prefix /", "server-snippet=rewrite ^/(.*) https://new.example/$1 permanent;", "80 /: Redirect (open)")]
    [InlineData("Prefix /", "server-snippet=rewrite ^/old/(.*) https://new.example/$1 permanent;",
        "80 ~^/old/(.*): Redirect (open)", "80 /: Forward (open)")]
    [InlineData("Prefix /", "configuration-snippet=return 503;", "80 /: Respond 503 (fixed response)")]
    public async Task Rule_of_an_Ingress_does_what_its_description_states(
        string path, string annotations, params string[] expected)
    {
        var rule = path.Length == 0 ? $"{{host: {Host}}}" : Rule(Host, $"{path} web");
        Cluster.PutIngress(
            "a/www", $"rules: [{rule}]", Nginx(annotations.Split('|', StringSplitOptions.RemoveEmptyEntries)));

        await AssertDescriptionsAsync(expected);
    }

    [Theory]
    [InlineData("cert", "Exact")]
    [InlineData("pending", "Exact")]
    [InlineData("pending", "ImplementationSpecific")]
    public async Task Challenge_is_forwarded_although_its_host_redirects_to_HTTPS(string secret, string pathType)
    {
        var tls = $"tls: [{{hosts: [{Host}], secretName: {secret}}}]";
        Cluster.PutIngress("a/www", $"{tls}, rules: [{Rule(Host, "Prefix / web")}]");
        Cluster.PutIngress("a/solver", $"rules: [{Rule(Host, $"{pathType} {Challenge} cm-acme-http-solver-x")}]");

        var match = pathType == "Exact" ? $"={Challenge}" : Challenge;
        string[] https = secret == "cert" ? [$"443 {match}: Forward (open)", "443 /: Forward (open)"] : [];
        await AssertDescriptionsAsync([$"80 {match}: Forward (open)", "80 /: Redirect (open)", .. https]);
    }

    [Fact]
    public async Task Expression_for_challenges_is_forwarded_although_its_host_redirects_to_HTTPS()
    {
        const string Pattern = @"/\.well-known/acme-challenge/[a-z]+";
        var rules = $"rules: [{Rule(Host, $"ImplementationSpecific {Pattern} web")}]";
        Cluster.PutIngress("a/www", rules, Nginx("use-regex=true", "force-ssl-redirect=true"));

        await AssertDescriptionsAsync($"80 ~*{Pattern}: Forward (open)");
    }

    [Fact]
    public async Task Response_of_a_snippet_for_one_Ingress_leaves_the_rules_of_the_others()
    {
        Cluster.PutIngress("a/www", $"rules: [{Rule(Host, "Prefix /shop web")}]");
        Cluster.PutIngress(
            "a/closed", $"rules: [{Rule(Host, "Prefix / web")}]", Nginx("configuration-snippet=return 410;"));

        await AssertDescriptionsAsync("80 /shop: Forward (open)", "80 /: Respond 410 (fixed response)");
    }

    /// <param name="target">The kind of the policy's target.</param>
    [Theory]
    [InlineData(ToWeb, "HTTPRoute", "", "Forward (open)")]
    [InlineData("", "HTTPRoute", "", "Forward (admits no client)")]
    [InlineData(ToWeb, "HTTPRoute", Password, "Forward (Basic authentication)")]
    [InlineData(ToWeb, "Gateway", Ranges, "Forward (source ranges)")]
    [InlineData(ToWeb, "HTTPRoute", "basicAuth: {secretRef: {name: missing}}", "FailClosed (admits no client)")]
    [InlineData($"filters: [{Auth}], {ToWeb}", "HTTPRoute", "", "Forward (external authorization)")]
    [InlineData($"filters: [{Redirect}]", "HTTPRoute", "", "Redirect (open)")]
    [InlineData($"filters: [{Redirect}]", "HTTPRoute", Password, "Redirect (Basic authentication)")]
    [InlineData($"filters: [{Redirect}]", "Gateway", Maintenance, "Redirect (open)")]
    [InlineData(ToWeb, "HTTPRoute", Maintenance, "Respond 503 (fixed response)")]
    [InlineData("", "Gateway", Maintenance, "Respond 503 (fixed response)")]
    [InlineData(ToWeb, "HTTPRoute", $"{Maintenance}, {Password}", "Respond 503 (Basic authentication, fixed response)")]
    [InlineData($"filters: [{Auth}], {ToWeb}", "HTTPRoute", Maintenance,
        "Respond 503 (external authorization, fixed response)")]
    [InlineData($"filters: [{Auth}]", "HTTPRoute", Maintenance, "Forward (admits no client)")]
    [InlineData(ToWeb, "HTTPRoute", RedirectAll, "Redirect (open)")]
    [InlineData("", "Gateway", RedirectAll, "Redirect (open)")]
    [InlineData($"filters: [{Auth}], {ToWeb}", "HTTPRoute", RedirectAll, "Redirect (open)")]
    [InlineData(ToWeb, "HTTPRoute", $"{RedirectAll}, {Maintenance}", "Redirect (open)")]
    [InlineData(ToWeb, "HTTPRoute", RedirectOld, "Forward in part (open)")]
    [InlineData(ToWeb, "HTTPRoute", RedirectRoot, "Forward in part (open)")]
    [InlineData("", "HTTPRoute", RedirectOld, "Redirect in part (open)")]
    [InlineData(ToWeb, "HTTPRoute", $"{RedirectOld}, {Maintenance}", "Respond 503 in part (fixed response)")]
    public async Task Rule_of_an_HTTPRoute_does_what_its_description_states(
        string rule, string target, string policy, string expected)
    {
        PutGateway("port: 80, protocol: HTTP", target, policy);
        Cluster.Put(Cluster.Informers.HttpRoutes, CreateRoute($"hostnames: [{Host}], rules: [{{{rule}}}]"));

        await AssertDescriptionsAsync($"80 /: {expected}");
    }

    [Theory]
    [InlineData("Exact", "/", RedirectRoot, "80 =/: Redirect (open)")]
    [InlineData("PathPrefix", "/old/a", RedirectOld, "80 /old/a: Redirect (open)")]
    [InlineData("RegularExpression", "/old/[a-z]+", RedirectOld, "80 ~/old/[a-z]+: Redirect (open)")]
    [InlineData("RegularExpression", "/.*", RedirectRoot, "80 ~/.*: Forward in part (open)")]
    public async Task Redirect_for_some_paths_replaces_the_backends_of_a_rule_with_only_those_paths(
        string type, string path, string policy, string expected)
    {
        PutGateway("port: 80, protocol: HTTP", "HTTPRoute", policy);
        Cluster.Put(Cluster.Informers.HttpRoutes, CreateRoute(
            $"hostnames: [{Host}], rules: [{{matches: [{{path: {{type: {type}, value: '{path}'}}}}], {ToWeb}}}]"));

        await AssertDescriptionsAsync(expected);
    }

    [Theory]
    [InlineData("TCP", "", "80 : Forward (open)")]
    [InlineData("TCP", Ranges, "80 : Forward (source ranges)")]
    [InlineData("TCP", "sourceRanges: {allow: [typo]}", "80 : FailClosed (admits no client)")]
    [InlineData("TLS", "", "443 : Forward (open)")]
    [InlineData("TLS", Ranges, "443 : Forward (source ranges)")]
    public async Task Rule_of_a_stream_route_does_what_its_description_states(
        string protocol, string policy, string expected)
    {
        var isTls = protocol == "TLS";
        var listener = isTls ? "port: 443, tls: {mode: Terminate, certificateRefs: [{name: cert}]}" : "port: 80";
        PutGateway($"protocol: {protocol}, {listener}", "Gateway", policy);
        Cluster.Put(
            isTls ? Cluster.Informers.TlsRoutes : Cluster.Informers.TcpRoutes,
            CreateRoute($"rules: [{{{ToWeb}}}]{(isTls ? $", hostnames: [{Host}]" : "")}"));

        await AssertDescriptionsAsync(expected);
    }

    [Theory]
    [InlineData("", "443 /: Forward (open)")]
    [InlineData(Password, "443 /: Forward (Basic authentication)")]
    [InlineData(Ranges, "443 /: Forward (source ranges)")]
    public async Task Rule_of_a_GRPCRoute_does_what_its_description_states(string policy, string expected)
    {
        await StartServiceAsync("a/grpc", configure: endpoint => endpoint.Protocols = HttpProtocols.Http2);
        PutGateway("protocol: HTTPS, port: 443, tls: {certificateRefs: [{name: cert}]}", "Gateway", policy);
        Cluster.Put(
            Cluster.Informers.GrpcRoutes,
            CreateRoute($"hostnames: [{Host}], rules: [{{backendRefs: [{{name: grpc, port: 80}}]}}]"));
        sendsGrpc = true;

        await AssertDescriptionsAsync(expected);
    }

    [Fact]
    public async Task Rule_of_a_UDPRoute_forwards_as_its_description_states()
    {
        using var backend = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var backendPort = ((IPEndPoint)backend.Client.LocalEndPoint!).Port;
        Cluster.PutService("a/dns", new ServicePort("dns", "UDP", 53), [backendPort]);
        PutGateway("protocol: UDP, port: 53", "Gateway", policy: "");
        Cluster.Put(Cluster.Informers.UdpRoutes, CreateRoute("rules: [{backendRefs: [{name: dns, port: 53}]}]"));
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));

        var proxy = new IPEndPoint(IPAddress.Loopback, await GetHttpsPortAsync());
        await client.SendAsync("query"u8.ToArray(), proxy, Cancellation);

        var received = await backend.ReceiveAsync(Cancellation).AsTask()
            .WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
        Assert.Equal("query"u8, received.Buffer);
        var rule = Assert.Single(Cluster.Describe(ServedQuery.None).Rules);
        Assert.Equal(("53 : Forward (open)", "a/dns"), (Format(rule), GetAllowedResults(rule).Single()));
    }

    private static string CreateRoute(string spec) =>
        $"metadata: {{namespace: a, name: www}}\nspec: {{parentRefs: [{{name: www}}], {spec}}}";

    private static string Format(ServedRule rule) =>
        $"{rule.Port} {rule.Match}: {rule.Action}{rule.FixedStatus: 0}{(rule.RedirectsSomePaths ? " in part" : "")} "
        + $"({rule.Protection})";

    /// <summary>Returns the results of <see cref="ObserveAsync"/> that a description allows.</summary>
    private static string[] GetAllowedResults(ServedRule rule)
    {
        string[] results = rule switch
        {
            { Action: RuleAction.FailClosed, Path: null } => ["closed"],
            { Action: RuleAction.FailClosed } => ["500"],
            { Action: RuleAction.Respond } => [$"{rule.FixedStatus}"],
            { Action: RuleAction.Redirect, RedirectsSomePaths: false } => ["redirect"],
            { Backends: [] } => ["500"],
            _ => [.. rule.Backends.Select(share => $"{share.Name!.Service.Namespace}/{share.Name.Service.Name}")],
        };
        return rule.RedirectsSomePaths ? [.. results, "redirect"] : results;
    }

    private void PutGateway(string listener, string target, string policy)
    {
        Delete(Cluster.Informers.Ingress.Classes, "/clarion");
        Cluster.Put(Cluster.Informers.Classes, "metadata: {name: own}\nspec: {controllerName: clarion-lb.dev/gateway}");
        Cluster.Put(
            Cluster.Informers.Gateways,
            $"metadata: {{namespace: a, name: www}}\n"
                + $"spec: {{gatewayClassName: own, listeners: [{{name: only, {listener}}}]}}");
        if (policy.Length == 0)
            return;
        Cluster.Put(
            Cluster.Informers.TrafficPolicies,
            "metadata: {namespace: a, name: www}\n"
                + $"spec: {{targetRefs: [{{group: gateway.networking.k8s.io, kind: {target}, name: www}}], {policy}}}");
    }

    private async Task AssertDescriptionsAsync(params string[] expected)
    {
        var rules = Cluster.Describe(ServedQuery.None).Rules;
        Assert.Equal(string.Join('\n', expected.Order()), string.Join('\n', rules.Select(Format).Order()));
        foreach (var rule in rules)
        {
            var host = rule.Hosts[0] == ServedRule.AnyHost ? Host : rule.Hosts[0];
            var origin = $"{(rule.Port == 443 ? "https" : "http")}://{host}";
            var paths = FindPaths(rule, host);
            var results = new HashSet<string>();
            foreach (var path in paths)
                results.Add(await ObserveAsync(origin + path, "127.0.0.1", hasCredentials: true));
            Assert.Equal(GetAllowedResults(rule).Order(), results.Order());

            var url = origin + paths[0];
            var anonymous = await ObserveAsync(url, "127.0.0.1", hasCredentials: false);
            Assert.Equal(rule.RequiresIdentity, anonymous == "401");
            var outside = await ObserveAsync(url, Outsider, hasCredentials: true);
            var hasRanges = rule.Protection.Contains("source ranges", StringComparison.Ordinal);
            Assert.Equal(hasRanges, !results.Contains(outside));
        }
    }

    /// <summary>Returns paths for which the proxy selects a rule, and asserts that there is one.</summary>
    private List<string> FindPaths(ServedRule rule, string host)
    {
        if (rule.Path is null || sendsGrpc)
            return ["/"];
        string[] candidates = [rule.Path, $"{rule.Path.TrimEnd('/')}/page", "/old/page"];
        var paths = candidates.Where(path => Cluster.Describe(new ServedQuery(Url: host + path)).Matches!
            .Any(match => match.Result == MatchResult.Selected && Format(match.Rule) == Format(rule))).ToList();
        Assert.True(paths.Count > 0, $"No request selects {Format(rule)}");
        return paths;
    }

    /// <returns>The Service that has responded, "redirect", "closed" or the status code.</returns>
    private async Task<string> ObserveAsync(string url, string client, bool hasCredentials)
    {
        ClientAddress = client;
        var credentials = new AuthenticationHeaderValue("Basic", Convert.ToBase64String("ann:secret"u8));
        try
        {
            using var response = await SendAsync(url, request =>
            {
                request.Headers.Authorization = hasCredentials ? credentials : null;
                if (!sendsGrpc)
                    return;
                request.Method = HttpMethod.Post;
                request.Version = HttpVersion.Version20;
                request.Content = new StringContent("", new MediaTypeHeaderValue("application/grpc"));
            });
            if (response.Headers.TryGetValues("grpc-status", out var codes))
                return codes.Single() == GrpcUnauthenticated ? "401" : $"gRPC status {codes.Single()}";
            if (response.Headers.Location is not null)
                return "redirect";
            return response.StatusCode == HttpStatusCode.OK && response.Headers.TryGetValues("X-Service", out var names)
                ? names.Single()
                : $"{(int)response.StatusCode}";
        }
        catch (HttpRequestException)
        {
            return "closed";
        }
    }
}
