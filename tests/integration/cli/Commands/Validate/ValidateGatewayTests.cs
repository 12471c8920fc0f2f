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
            "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80}]}}",
            Create("HTTPRoute", $"parentRefs: [{{name: a}}], {rules}"));
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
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
              Service: default/a

            3 objects, 0 errors, 0 warnings.

            """,
            run.Output);
    }

    [Fact]
    public async Task Route_without_its_Gateway_gets_warnings_for_its_rules()
    {
        var run = await ValidateAsync(Create("HTTPRoute",
            "parentRefs: [{name: front, sectionName: web}], rules: [{backendRefs: [{kind: Bucket, name: files}]}]"));
        Assert.Contains("warning: HTTPRoute/a spec: Backend \"files\"", run.Output, StringComparison.Ordinal);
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

    [Fact]
    public async Task File_larger_than_a_ConfigMap_is_validated()
    {
        var run = await ValidateAsync(
            $"{{apiVersion: v1, kind: Secret, metadata: {{name: big}}, data: {{a: {new string('a', 1_100_000)}}}}}",
            "{apiVersion: metallb.io/v1beta1, kind: Pool}");
        Assert.Contains("unknown kind \"Pool\"", run.Output, StringComparison.Ordinal);
    }

    private static string Create(string kind, string spec) =>
        $"{{apiVersion: gateway.networking.k8s.io/v1, kind: {kind}, metadata: {{name: a}}, spec: {{{spec}}}}}";

    private static Task<CliRun> ValidateAsync(params string[] documents) =>
        CliRun.RunAsync(["validate", "-"], string.Join("\n---\n", documents));
}
