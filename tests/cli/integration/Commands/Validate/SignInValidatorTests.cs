namespace Clarion.Tests.Integration.Commands.Validate;

/// <summary>Tests <c>clarion validate</c> with sign-ins and identity providers.</summary>
public sealed class SignInValidatorTests
{
    private const string Valid = "0 errors, 0 warnings";
    private const string SignIn = "signIn: {allow: [{group: admins}]}";
    private const string Provider = "identityProvider: {issuer: 'https://id.example', clientRef: {name: client}}";
    private const string Jwt = "jwt: {issuer: 'https://id.example', jwks: {url: 'https://id.example/keys'}}";

    private const string Class = """
        apiVersion: networking.k8s.io/v1
        kind: IngressClass
        metadata: {name: clarion}
        spec:
          controller: clarion-lb.dev/ingress
          parameters: {apiGroup: clarion-lb.dev, kind: TrafficPolicy, scope: Namespace, namespace: default, name: p}
        """;

    private const string Route = """
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: a}
        spec: {parentRefs: [{name: g}], hostnames: [app.a.example], rules: [{backendRefs: [{name: web, port: 80}]}]}
        """;

    private const string Gateway = """
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: g}
        spec:
          gatewayClassName: clarion
          listeners:
          - {name: a, port: 443, protocol: HTTPS, hostname: "*.a.example", tls: {certificateRefs: [{name: a}]}}
        """;

    private const string GatewayClass = """
        apiVersion: gateway.networking.k8s.io/v1
        kind: GatewayClass
        metadata: {name: clarion}
        spec: {controllerName: clarion-lb.dev/gateway}
        """;

    private const string RouteTarget = "targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}]";

    [Theory]
    [InlineData(Class, Provider, $"(?s)Secret: default/client.*{Valid}")]
    [InlineData(Class, "compression: {}", "(?s)error: Ingress/a.*has no identity provider.*1 error")]
    [InlineData(Class, null, $"(?s)Identity provider: for Ingress/a.*{Valid}")]
    [InlineData("", null, $"(?s)Identity provider: for Ingress/a.*{Valid}")]
    public async Task Ingress_needs_a_provider_if_the_files_have_the_defaults_of_its_class(
        string ingressClass, string? defaults, string pattern) => Assert.Matches(pattern, await ValidateAsync(
        CreateIngress("clarion-lb.dev/signin: 'group:admins'"), ingressClass,
        defaults is null ? "" : CreatePolicy(defaults)));

    [Theory]
    [InlineData("", "", SignIn, $"(?s)Identity provider: for HTTPRoute/a.*{Valid}")]
    [InlineData(Gateway, "", SignIn, $"(?s)Identity provider: for HTTPRoute/a.*{Valid}")]
    [InlineData(Gateway, GatewayClass, SignIn, "error: HTTPRoute/a.*has no identity provider")]
    [InlineData(Gateway, GatewayClass, $"{SignIn}, {Provider}", Valid)]
    public async Task Route_needs_a_provider_if_the_files_have_its_Gateway_and_class(
        string gateway, string gatewayClass, string fields, string pattern) => Assert.Matches(
        pattern, await ValidateAsync(Route, gateway, gatewayClass, CreatePolicy($"{RouteTarget}, {fields}")));

    [Theory]
    [InlineData($"{SignIn}, {Provider}, {Jwt}", "(?s)warning: HTTPRoute/a.*Requests need both.*0 errors, 1 warning")]
    [InlineData($"satisfy: Any, {SignIn}, {Provider}, {Jwt}", Valid)]
    [InlineData($"satisfy: Any, {Jwt}", "error: TrafficPolicy/p.*two")]
    public async Task Sign_in_and_tokens_need_to_be_alternatives(string fields, string pattern) => Assert.Matches(
        pattern, await ValidateAsync(Route, Gateway, GatewayClass, CreatePolicy($"{RouteTarget}, {fields}")));

    [Theory]
    [InlineData("clarion-lb.dev/sign-in: 'group:admins'", "error: .*Did you mean \"clarion-lb.dev/signin\"")]
    [InlineData("clarion-lb.dev/signin: admins", "error: .*invalid entry \"admins\"")]
    public async Task Misspelled_annotation_is_an_error(string annotation, string pattern) =>
        Assert.Matches(pattern, await ValidateAsync(CreateIngress(annotation)));

    [Theory]
    [InlineData("stringData: {client-id: a, client-secret: pw42}", Valid)]
    [InlineData("data: {client-id: YQ==}, stringData: {client-secret: pw42}", Valid)]
    [InlineData("stringData: {client-id: a, clientSecret: pw42}", "Secret/client has no key \"client-secret\"")]
    public async Task Client_Secret_in_the_files_needs_both_keys(string entries, string expected)
    {
        var output = await ValidateAsync(
            CreatePolicy(Provider), $"{{apiVersion: v1, kind: Secret, metadata: {{name: client}}, {entries}}}");

        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.DoesNotContain("pw42", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Gateway, "https://login.a.example/callback", Valid)]
    [InlineData(Gateway, "https://app.a.example/callback", "error: .*also has the application of default/a")]
    [InlineData("", "https://app.a.example/callback", "error: .*also has the application of default/a")]
    [InlineData(Gateway, "https://login.b.example/callback", "(?s)warning: .*no HTTPS listener serves.*0 errors")]
    [InlineData("", "https://login.b.example/callback", $"(?s)Listener and certificate: for login.b.example.*{Valid}")]
    [InlineData(Gateway, "https://login.a.example/?key=pw42", "(?s)redirectURL has the invalid value.*1 error")]
    public async Task RedirectURL_needs_a_listener_without_an_application(string gateway, string url, string pattern)
    {
        var provider = $"{Provider[..^1]}, redirectURL: '{url}'}}";

        var output = await ValidateAsync(Route, gateway, CreatePolicy($"{RouteTarget}, {SignIn}, {provider}"));

        Assert.Matches(pattern, output);
        Assert.DoesNotContain("pw42", output, StringComparison.Ordinal);
    }

    private static string CreateIngress(string annotation) => $$"""
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: a, annotations: { {{annotation}} } }
        spec:
          ingressClassName: clarion
          rules:
          - host: a.example
            http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80} } } }]}
        """;

    private static string CreatePolicy(string spec) =>
        $"{{apiVersion: clarion-lb.dev/v1alpha1, kind: TrafficPolicy, metadata: {{name: p}}, spec: {{{spec}}}}}";

    private static async Task<string> ValidateAsync(params string[] documents) =>
        (await CliRun.RunAsync(["validate", "-"], string.Join("\n---\n", documents.Where(text => text.Length > 0))))
        .Output;
}
