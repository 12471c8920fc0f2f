using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Validate;

public sealed class ValidateGatewayTests
{
    private const string Listener = "listeners: [{name: web, port: 80, protocol: HTTP}]";

    private static readonly string Gateway = Create("Gateway", $"gatewayClassName: clarion, {Listener}");

    [Theory]
    [InlineData("rules: [{backendRefs: [{group: example.com, kind: Bucket, name: files}]}]", "kind \"Bucket\"")]
    [InlineData("rules: [{backendRefs: [{name: web, port: 81}]}]", "Service default/web has no TCP port 81")]
    [InlineData("rules: [{backendRefs: [{port: 80}]}]", "required field \"name\" is missing")]
    [InlineData("rules: [{backendRefs: [{name: web, port: http}]}]", "does not match the field's type")]
    [InlineData("rules: [{matches: [{path: {type: RegularExpression, value: '('}}]}]", "error: HTTPRoute/a")]
    public async Task Invalid_route_is_an_error(string rules, string expected)
    {
        var run = await ValidateAsync(
            Gateway,
            CreateService("default"),
            Create("HTTPRoute", $"parentRefs: [{{name: a}}], {rules}"));
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Theory]
    [InlineData("{backendRefs: [{name: login, namespace: accounts, port: 80}]}")]
    [InlineData("{backendRefs: [{name: unknown, port: 80}]}")]
    public async Task Reference_that_is_not_checked_does_not_hide_the_error_of_another_rule(string firstRule)
    {
        var run = await ValidateAsync(Gateway, CreateService("default"), Create(
            "HTTPRoute",
            $"parentRefs: [{{name: a}}], rules: [{firstRule}, {{backendRefs: [{{name: web, port: 81}}]}}]"));
        Assert.Contains("error: HTTPRoute/a spec.rules[1]: Service default/web has no TCP port 81.", run.Output);
        Assert.Contains("1 error, 0 warnings", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Missing_ReferenceGrant_does_not_hide_the_error_of_its_reference()
    {
        var run = await ValidateAsync(Gateway, CreateService("other"), Create(
            "HTTPRoute", "parentRefs: [{name: a}], rules: [{backendRefs: [{name: web, namespace: other, port: 81}]}]"));
        Assert.Contains("Service other/web has no TCP port 81.", run.Output);
        Assert.Contains("ReferenceGrant: for HTTPRoute/a", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Unknown_namespace_labels_do_not_hide_any_error_in_the_rules()
    {
        var run = await ValidateAsync(
            Create("Gateway", "gatewayClassName: clarion, listeners: [{name: web, port: 80, protocol: HTTP, "
                + "allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {team: a}}}}}]"),
            Create("HTTPRoute", "parentRefs: [{name: a}], rules: "
                + "[{timeouts: {request: soon}, matches: [{path: {type: RegularExpression, value: '('}}]}]"));
        Assert.Contains("Namespace: of HTTPRoute/a", run.Output);
        Assert.Contains("has duration \"soon\"", run.Output);
        Assert.Contains("has regular expression \"(\"", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Gateway_reports_all_errors_that_disable_it()
    {
        var run = await ValidateAsync(Create("Gateway",
            $"gatewayClassName: clarion, {Listener}, addresses: [{{type: Hostname, value: a}}], "
                + "infrastructure: {parametersRef: {group: example.com, kind: Settings, name: a}}"));
        Assert.Contains("2 errors, 0 warnings", run.Output);
    }

    [Fact]
    public async Task Missing_ReferenceGrant_does_not_hide_the_missing_section_of_a_policy()
    {
        var run = await ValidateAsync(
            Gateway,
            "{apiVersion: clarion-lb.dev/v1alpha1, kind: TrafficPolicy, metadata: {name: p}, spec: {"
                + "targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: a, sectionName: typo}], "
                + "basicAuth: {secretRef: {name: users, namespace: other}}}}");
        Assert.Contains("has no listener named \"typo\"", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Theory]
    [InlineData("clarion", ExitCode.ProblemFound, "\"reason\": \"InvalidParameters\"")]
    [InlineData("envoy", ExitCode.Success, "default/a of class")]
    public async Task Gateway_is_checked_only_if_it_has_a_class_of_Clarion(string name, int exitCode, string expected)
    {
        var run = await CliRun.RunAsync(["validate", "-", "-o", "json"], Create("Gateway",
            $"gatewayClassName: {name}, {Listener}, "
                + "infrastructure: {parametersRef: {group: example.com, kind: Settings, name: a}}"));
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Fact]
    public async Task Objects_that_are_not_in_the_files_are_listed_instead_of_reported()
    {
        var run = await ValidateAsync(
            Create("Gateway", "gatewayClassName: clarion, listeners: "
                + "[{name: web, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: site}]}}]"),
            Create("HTTPRoute", "parentRefs: [{name: a}], rules: [{backendRefs: [{name: a, port: 8080}]}, "
                + "{matches: [{path: {value: /x}}], backendRefs: [{name: b, namespace: other, port: 80}]}]"),
            "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}");
        Assert.Equal(
            """
            Not checked
              Deployment: web
              Gateway API: unknown fields and the rules of the CRDs; use kubectl apply --dry-run=server
              ReferenceGrant: for HTTPRoute/a
              Secret: default/site
              Service: default/a, other/b

            3 objects, 0 errors, 0 warnings.

            """,
            run.Output);
    }

    [Fact]
    public async Task Route_without_its_Gateway_gets_warnings_for_its_rules()
    {
        var run = await ValidateAsync(Create("HTTPRoute",
            "parentRefs: [{name: front, sectionName: web}], rules: [{backendRefs: [{kind: Bucket, name: files}]}]"));
        Assert.Contains("warning: HTTPRoute/a spec.rules[0]: Backend \"files\"", run.Output, StringComparison.Ordinal);
        Assert.Contains("  Gateway: default/front\n", run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Theory]
    [InlineData("basicAuth", "error: HTTPRoute/a spec: All traffic", ExitCode.ProblemFound)]
    [InlineData("cors", "warning: HTTPRoute/a spec: Envoy Gateway's SecurityPolicy default/staff", ExitCode.Success)]
    public async Task Policy_of_another_product_is_reported_on_its_target(string field, string expected, int exitCode)
    {
        var run = await ValidateAsync(
            Gateway,
            Create("HTTPRoute", "parentRefs: [{name: a}], rules: [{backendRefs: [{name: web, port: 80}]}]"),
            "{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: staff}, "
                + $"spec: {{targetRefs: [{{kind: HTTPRoute, name: a}}], {field}: {{}}}}}}");
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Theory]
    [InlineData("", ExitCode.ProblemFound)]
    [InlineData("SecurityPolicy/staff", ExitCode.Success)]
    public async Task Access_control_on_the_other_Gateway_of_a_route_is_an_error_until_it_is_acknowledged(
        string acknowledged, int exitCode)
    {
        var annotations = $"annotations: {{clarion-lb.dev/acknowledge-unsupported: '{acknowledged}'}}";
        var run = await ValidateAsync(
            Gateway,
            Create("Gateway", $"gatewayClassName: envoy, {Listener}")
                .Replace("name: a", "name: old", StringComparison.Ordinal),
            Create("HTTPRoute", "parentRefs: [{name: old}, {name: a}], rules: [{backendRefs: [{name: web, port: 80}]}]")
                .Replace("metadata: {", $"metadata: {{{annotations}, ", StringComparison.Ordinal),
            "{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: staff}, "
                + "spec: {targetRefs: [{kind: Gateway, name: old}], basicAuth: {}}}");
        Assert.Equal(exitCode, run.ExitCode);
        Assert.Equal(acknowledged.Length == 0, run.Output.Contains("All traffic of", StringComparison.Ordinal));
    }

    [Fact]
    public async Task File_larger_than_a_ConfigMap_is_validated()
    {
        var run = await ValidateAsync(
            $"{{apiVersion: v1, kind: Secret, metadata: {{name: big}}, data: {{a: {new string('a', 1_100_000)}}}}}",
            "{apiVersion: metallb.io/v1beta1, kind: Pool}");
        Assert.Contains("unknown kind \"Pool\"", run.Output, StringComparison.Ordinal);
    }

    private static string CreateService(string ns) =>
        $"{{apiVersion: v1, kind: Service, metadata: {{name: web, namespace: {ns}}}, spec: {{ports: [{{port: 80}}]}}}}";

    private static string Create(string kind, string spec) =>
        $"{{apiVersion: gateway.networking.k8s.io/v1, kind: {kind}, metadata: {{name: a}}, spec: {{{spec}}}}}";

    private static Task<CliRun> ValidateAsync(params string[] documents) =>
        CliRun.RunAsync(["validate", "-"], string.Join("\n---\n", documents));
}
