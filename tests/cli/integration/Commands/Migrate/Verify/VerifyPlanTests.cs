using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Commands.Migrate.Verify;

/// <summary>Tests the requests and the addresses that <c>clarion migrate verify</c> derives from objects.</summary>
public sealed class VerifyPlanTests
{
    private const string Gateways = """
        - {kind: GatewayClass, metadata: {name: new}, spec: {controllerName: clarion-lb.dev/gateway}}
        - kind: Gateway
          metadata: {name: old}
          spec: {gatewayClassName: envoy, listeners: [{protocol: HTTPS, port: 8443, hostname: "*.shop.example"}]}
          status: {addresses: [{value: "2001:db8::1"}, {value: 192.0.2.1}]}
        - kind: Gateway
          metadata: {name: new}
          spec: {gatewayClassName: new}
          status: {addresses: [{value: 192.0.2.2}]}
        - kind: HTTPRoute
          spec:
            parentRefs: [{name: old}]
            rules: [{matches: [{method: HEAD, path: {value: /head}}, {method: DELETE, path: {value: /delete}}]}]

        """;

    [Theory]
    [InlineData("/api", "/api /api/ /api/clarion-verify /api-keys /API /")]
    [InlineData("/api(/|$)(.*)", "/api/a /api/ /api")]
    [InlineData(@"^/(?:users|teams)/\d{3}/[^/]+\.json$", "/users/111/a.json /teams/111/a.json")]
    [InlineData("(?i)/v[2-4](?P<rest>/x)?", "/v2 /v2/x")]
    [InlineData("/(?!admin)b.+", "/ba")]
    public async Task A_path_yields_requests_over_both_schemes(string path, string expected)
    {
        var requests = await ListAsync(FormatIngress("a.example", path));

        foreach (var sample in expected.Split(' '))
        {
            Assert.Contains($"GET http://a.example{sample}", requests);
            Assert.Contains($"GET https://a.example{sample}", requests);
        }
    }

    [Theory]
    [InlineData("a.example", "/(", "No request could be derived")]
    [InlineData("a.example", "/((a{999}){999}){999}", "No request could be derived")]
    [InlineData("a.example", "/[[:alpha:]]+", "No request could be derived")]
    [InlineData("a.example", "@b.example/", "No request could be derived")]
    [InlineData("user:secret@a.example", "/", "not a valid hostname")]
    public async Task A_rule_without_a_request_is_reported(string host, string path, string phrase) =>
        (await RunAsync(FormatIngress(host, path), "--dry-run")).AssertExitCode(4, phrase);

    [Theory]
    [InlineData("/cron")]
    [InlineData("/x/..//%63ron")]
    public async Task Exclusions_cover_other_spellings(string path)
    {
        var input = FormatIngress("a.example", path) + FormatIngress("b.example", "/") + FormatIngress("c.test", "/");

        var requests = await ListAsync(input, " --exclude-path /Cron --exclude-host *.test --exclude-host *.invalid");

        Assert.All(requests, request => Assert.Contains("//b.example/", request, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_route_inherits_hostnames_and_uses_only_safe_methods()
    {
        var requests = await ListAsync(Gateways);

        Assert.Contains("HEAD https://clarion-verify.shop.example/head", requests);
        Assert.Contains("GET https://a.clarion-verify.shop.example/delete", requests);
        Assert.Contains("GET https://eu.shop.example/delete", await ListAsync(Gateways, " --host eu.shop.example"));
    }

    [Fact]
    public async Task An_IngressRoute_yields_requests() => Assert.Contains(
        "GET https://b.example/admin",
        await ListAsync("""
            kind: IngressRoute
            spec: {routes: [{match: "(Host(`a.example`) || Host(`b.example`)) && PathPrefix(`/admin`)"}]}
            """));

    [Theory]
    [InlineData("--dry-run", 0, "Old proxy:   192.0.2.1:80,443 (from Gateway/old)")]
    [InlineData("--dry-run", 0, "192.0.2.2:80,443 (from Gateway/new)")]
    [InlineData("--dry-run", 0, "listener on port 8443")]
    [InlineData("--dry-run", 0, "also depends on a method")]
    [InlineData("--old 192.0.2.2 --new 192.0.2.1", 2, "belongs to Clarion")]
    [InlineData("--new 2001:db8::1", 2, "belong to Gateway/old")]
    public async Task Gateways_provide_addresses_and_limits(string options, int exitCode, string phrase) =>
        (await RunAsync(Gateways, options)).AssertExitCode(exitCode, phrase);

    [Theory]
    [InlineData("kind: Ingress", "--old")]
    [InlineData("kind: Service, metadata: {labels: {ingress.clarion-lb.dev/service: a}}", "--new")]
    public async Task Discovery_does_not_choose_between_several_addresses(string fields, string option)
    {
        var input = Gateways + "- {status: {loadBalancer: {ingress: [{ip: 192.0.2.3}]}}, " + fields + "}";

        (await RunAsync(input, "--rate 1")).AssertExitCode(2, $"). Specify the address with {option}");
    }

    [Fact]
    public async Task An_option_before_the_command_is_rejected() =>
        (await CliRun.RunAsync("migrate --context staging verify -")).AssertExitCode(2, "Put them after it");

    private static string FormatIngress(string host, string path) => $$"""
        - kind: Ingress
          spec:
            rules:
            - host: '{{host}}'
              http: {paths: [{path: '{{path}}', pathType: ImplementationSpecific}]}

        """;

    private static Task<CliRun> RunAsync(string input, string options) =>
        CliRun.RunAsync($"migrate verify - {options}".Split(' '), input);

    private static async Task<List<string>> ListAsync(string input, string options = "")
    {
        var run = await RunAsync(input, $"--dry-run -o json{options}");
        run.AssertExitCode(0);
        return [.. JsonNode.Parse(run.Output)!["requests"]!.AsArray().Select(item => $"{item!["request"]}")];
    }
}
