using Clarion.Translation.Views;

namespace Clarion.Tests.Integration.Proxy.Translation.Policies;

/// <summary>Tests which requests for an HTTP-01 solver skip the login of a class.</summary>
public sealed class SolverExemptionTests : AnnotationTest
{
    private const string Shop = "http://shop.example";
    private const string Folder = "/.well-known/acme-challenge";
    private const string Token = $"{Folder}/LoqX-cYV8_q5";
    private const string Solver = "cm-acme-http-solver-x7k2p";
    private const string Password = "basicAuth: {secretRef: {name: users}}";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await StartServiceAsync($"a/{Solver}");
        Cluster.PutNamedSecret("edge/users", ("auth", $"ann:{PasswordHash}"));
        Cluster.PutPolicy("edge/defaults", null, Password);
        Cluster.PutClassWithPolicy();
    }

    [Theory]
    [InlineData("Exact", "false")]
    [InlineData("Exact", "true")]
    [InlineData("ImplementationSpecific", "false")]
    [InlineData("ImplementationSpecific", "true")]
    public async Task Only_the_token_skips_the_login(string pathType, string hostUsesRegex)
    {
        Put("a/site", "ImplementationSpecific / web", $"use-regex={hostUsesRegex}");
        Put("a/solver", $"{pathType} {Token} {Solver}");

        await AssertOutcomesAsync(
            $"{Shop}{Token} -> a/{Solver}", $"{Shop}{Token}x -> 401", $"{Shop}{Token}/admin -> 401",
            $"{Shop}{Token}?page=admin -> 401", $"{Shop}/ -> 401");
        Assert.Empty(Cluster.GetProblems("a/solver"));
        Assert.All(
            Cluster.Describe(ServedQuery.None).Rules,
            rule => Assert.Equal(!rule.ServesChallenges, rule.RequiresIdentity));
    }

    [Theory]
    [InlineData("HEAD", null, $"a/{Solver}")]
    [InlineData("GET", "body", "401")]
    [InlineData("POST", null, "401")]
    [InlineData("DELETE", null, "401")]
    public async Task Only_a_request_that_reads_skips_the_login(string method, string? body, string outcome)
    {
        Put("a/solver", $"Exact {Token} {Solver}");

        Assert.Equal(outcome, await GetOutcomeAsync(Shop + Token, request =>
        {
            request.Method = HttpMethod.Parse(method);
            request.Content = body is null ? null : new StringContent(body);
        }));
    }

    [Theory]
    [InlineData($"Exact {Token} web")]
    [InlineData($"Prefix {Folder}/ {Solver}")]
    [InlineData($"Prefix / {Solver}")]
    [InlineData($"Exact {Token} {Solver}", "rewrite-target=/admin")]
    [InlineData($"Exact {Token} {Solver}", "configuration-snippet=rewrite ^ /admin break;")]
    public async Task Path_that_can_reach_an_application_keeps_the_login(string path, params string[] annotations)
    {
        Put("a/site", path, annotations);

        await AssertOutcomesAsync($"{Shop}{Token} -> 401");
    }

    [Theory]
    [InlineData("edge/defaults", null, $"{Password}, sourceRanges: {{deny: [127.0.0.0/8]}}", "403")]
    [InlineData("a/own", "solver", Password, "401")]
    [InlineData("a/own", "solver", $"{Password}, ingressOverrides: {{acmeChallenges: true}}", "401")]
    [InlineData("a/own", "solver", "regexRewrite: {pattern: '^.*', replacement: /admin}", "401")]
    public async Task Other_controls_still_apply(string name, string? target, string policy, string outcome)
    {
        Put("a/solver", $"Exact {Token} {Solver}");
        Cluster.PutPolicy(name, target, policy);

        await AssertOutcomesAsync($"{Shop}{Token} -> {outcome}");
    }

    [Fact]
    public async Task Route_skips_the_login_of_its_GatewayClass_but_not_that_of_its_Gateway()
    {
        PutGateway();
        PutRoute();
        await AssertOutcomesAsync($"{Shop}{Token} -> a/{Solver}", $"{Shop}/ -> 401");

        PutRoute("{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /admin}}}");
        await AssertOutcomesAsync($"{Shop}{Token} -> 401");

        PutRoute();
        Cluster.PutPolicy("edge/defaults", null, $"{Password}, ingressOverrides: {{acmeChallenges: false}}");
        await AssertOutcomesAsync($"{Shop}{Token} -> 401");

        Cluster.PutPolicy("edge/defaults", null, Password);
        Cluster.Put(Cluster.Informers.TrafficPolicies, $$"""
            metadata: {namespace: a, name: front}
            spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: front}], {{Password}} }
            """);
        await AssertOutcomesAsync($"{Shop}{Token} -> 401");
    }

    private void PutGateway()
    {
        Cluster.PutClass("clarion", spec: "controller: example.com/other");
        Cluster.Put(Cluster.Informers.Classes, """
            metadata: {name: clarion}
            spec:
              controllerName: clarion-lb.dev/gateway
              parametersRef: {group: clarion-lb.dev, kind: TrafficPolicy, namespace: edge, name: defaults}
            """);
        Cluster.Put(Cluster.Informers.Gateways, """
            metadata: {namespace: a, name: front}
            spec: {gatewayClassName: clarion, listeners: [{name: http, port: 80, protocol: HTTP}]}
            """);
    }

    private void PutRoute(string filter = "") => Cluster.Put(Cluster.Informers.HttpRoutes, $$"""
        metadata: {namespace: a, name: solver}
        spec:
          parentRefs: [{name: front}]
          rules:
          - matches: [{path: {type: Exact, value: {{Token}} } }]
            filters: [{{filter}}]
            backendRefs: [{name: {{Solver}}, port: 80}]
          - backendRefs: [{name: web, port: 80}]
        """);
}
