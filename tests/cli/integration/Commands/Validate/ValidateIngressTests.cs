using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Tests.Integration.Commands.Migrate;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Commands.Validate;

/// <summary>Tests <c>clarion validate</c> with Ingresses and TrafficPolicies.</summary>
public sealed class ValidateIngressTests
{
    private const string Prefix = "nginx.ingress.kubernetes.io/";
    private const string IngressTarget = "targetRefs: [{group: networking.k8s.io, kind: Ingress, name: a}]";

    [Theory]
    [InlineData("clarion", "server-snippet: auth_request /a;", "error")]
    [InlineData("clarion", "whitelist-source-range: 10.0.0/8", "error")]
    [InlineData("clarion", "mirror-target: https://a.example", "warning")]
    [InlineData("nginx", "server-snippet: auth_request /a;", "warning")]
    [InlineData("null", "server-snippet: auth_request /a;", "warning")]
    public async Task Annotation_is_an_error_if_Clarion_is_known_to_reject_it(
        string className, string annotation, string severity)
    {
        var run = await ValidateAsync(CreateIngress(className, $"{Prefix}{annotation}"));
        var name = Prefix + annotation.Split(':')[0];
        Assert.Contains($":6: {severity}: Ingress/a metadata.annotations[{name}]: ", run.Output);
        Assert.Equal(severity == "error", run.ExitCode == ExitCode.ProblemFound);
    }

    [Theory]
    [InlineData("traefik", "")]
    [InlineData("nginx", "kind: IngressClass, metadata: {name: nginx}, spec: {controller: k8s.io/ingress-nginx}")]
    public async Task Ingress_of_another_controller_is_not_checked(string className, string classFields)
    {
        var run = await ValidateAsync(
            CreateIngress(className, $"{Prefix}server-snippet: auth_request /a;"),
            classFields.Length > 0 ? $"{{apiVersion: networking.k8s.io/v1, {classFields}}}" : "");
        Assert.Contains($"Ingress: default/a of class \"{className}\"", run.Output);
        Assert.Contains("0 errors, 0 warnings", run.Output);
    }

    [Fact]
    public async Task Objects_that_are_not_in_the_files_cause_no_findings()
    {
        var run = await ValidateAsync(
            CreateIngress("clarion", $"{Prefix}auth-type: basic\n    {Prefix}auth-secret: users")
                + "\n  tls: [{hosts: [a.example]}]",
            CreatePolicy("targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: b}], "
                + "basicAuth: {secretRef: {name: admins}}, externalAuth: {backendRef: {name: auth, port: 80}}"),
            "{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: c}, "
                + "spec: {controllerName: clarion-lb.dev/gateway, "
                + "parametersRef: {group: clarion-lb.dev, kind: TrafficPolicy, name: d, namespace: e}}}");
        Assert.Contains("0 errors, 0 warnings", run.Output);
        Assert.Contains("Secret: default/admins, default/users\n", run.Output);
        Assert.Contains("Policy target: HTTPRoute default/b\n", run.Output);
        Assert.Contains("TrafficPolicy: e/d\n", run.Output);
    }

    [Theory]
    [InlineData("canary: 'true'", "Main Ingress of a canary")]
    [InlineData("auth-url: https://$host/oauth2/auth", "Ingress of auth-url")]
    public async Task Annotation_that_depends_on_other_objects_is_not_checked(string annotation, string expected)
    {
        var run = await ValidateAsync(CreateIngress("clarion", Prefix + annotation));
        Assert.Contains($"{expected}: for Ingress/a", run.Output);
        Assert.Contains("0 errors, 0 warnings", run.Output);
    }

    [Theory]
    [InlineData("rateLimit: {requests: many}", "spec.rateLimit.requests: \"many\" is not an integer")]
    [InlineData("sourceRanges: {allow: [10.0.0/8]}", "must be a CIDR")]
    [InlineData("regexRewrite: {pattern: '(', replacement: /}", "spec.regexRewrite is invalid")]
    [InlineData("sourceRanges: {allow: [10.0.0.0/8]}, regexRewrite: {pattern: '(', replacement: /}", "pattern")]
    public async Task Invalid_policy_has_one_error_with_or_without_its_target(string fields, string expected)
    {
        foreach (var target in (string[])["", CreateIngress("clarion", "a: b")])
        {
            var run = await ValidateAsync(CreatePolicy($"{IngressTarget}, {fields}"), target);
            Assert.Contains(expected, run.Output);
            Assert.Contains("1 error, 0 warnings", run.Output);
        }
    }

    [Fact]
    public async Task Policy_field_that_cannot_apply_to_its_target_is_a_warning()
    {
        var run = await ValidateAsync(
            CreatePolicy($"{IngressTarget}, tls: {{minVersion: '1.3'}}"), CreateIngress("clarion", "a: b"));
        Assert.Matches("warning: TrafficPolicy/p .*spec.tls.minVersion cannot apply to Ingress", run.Output);
    }

    [Theory]
    [InlineData("www.example.com", "gateway.allowExternalNames: required for www.example.com", ExitCode.Success)]
    [InlineData("169.254.169.254", "metadata address", ExitCode.ProblemFound)]
    [InlineData("a..b", "neither a DNS name nor an IP address", ExitCode.ProblemFound)]
    public async Task ExternalName_backends_are_assumed_to_be_enabled(string name, string expected, int exitCode)
    {
        var run = await ValidateAsync(
            CreateIngress("clarion", "a: b"),
            "{apiVersion: v1, kind: Service, metadata: {name: web}, "
                + $"spec: {{type: ExternalName, externalName: {name}}}}}");
        Assert.Contains(expected, run.Output);
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Theory]
    [InlineData("/", ExitCode.ProblemFound)]
    [InlineData("/other", ExitCode.Success)]
    public async Task Namespaces_can_share_a_host_but_not_a_path(string path, int exitCode)
    {
        var other = CreateIngress("clarion", "a: b\n  namespace: other")
            .Replace("path: /,", $"path: {path},", StringComparison.Ordinal);

        var run = await ValidateAsync(CreateIngress("clarion", "a: b\n  namespace: first"), other);

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains("Helm value multiTenancy", run.Output);
    }

    [Theory]
    [InlineData("data", "valid", "0 errors, 0 warnings")]
    [InlineData("data", "placeholder", "0 errors, 0 warnings")]
    [InlineData("data", "other", "tls.key does not match the certificate")]
    [InlineData("stringData", "valid", "tls.crt is base64-encoded twice")]
    public async Task TLS_Secret_with_PEM_text_is_checked(string field, string keyKind, string expected)
    {
        using var authority = new TestCertificateAuthority();
        var (chain, validKey) = authority.Issue("a.example");
        var key = keyKind switch
        {
            "valid" => validKey,
            "other" => authority.Issue("b.example").Key,
            _ => keyKind,
        };

        var run = await ValidateAsync(
            "{apiVersion: v1, kind: Secret, type: kubernetes.io/tls, metadata: {name: site}, "
                + $"{field}: {{tls.crt: {ClassScenarios.Encode(chain)}, tls.key: {ClassScenarios.Encode(key)}}}}}");

        Assert.Contains(expected, run.Output);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    private static string CreateIngress(string className, string annotations) => $$"""
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: a
          annotations:
            {{annotations}}
        spec:
          ingressClassName: {{className}}
          rules:
          - host: a.example
            http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80} } } }]}
        """;

    private static string CreatePolicy(string spec) =>
        $"{{apiVersion: clarion-lb.dev/v1alpha1, kind: TrafficPolicy, metadata: {{name: p}}, spec: {{{spec}}}}}";

    private static Task<CliRun> ValidateAsync(params string[] documents) =>
        CliRun.RunAsync(["validate", "-"], string.Join("\n---\n", documents.Where(text => text.Length > 0)));
}
