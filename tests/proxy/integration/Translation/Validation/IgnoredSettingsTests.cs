using Clarion.Api.Gateways;
using Clarion.Translation;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Tests.Integration.Proxy.Translation.Validation;

/// <summary>Tests the conditions for values and combinations that have no effect or cannot be enforced.</summary>
public sealed class IgnoredSettingsTests
{
    private const string Ignored = $"{StatusConditions.SettingsIgnored}=True";
    private const string Rule = "httproutes.spec.rules.0";
    private const string Https = "gateways.spec.listeners.0";
    private const string Auth =
        "{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: web, port: 80}}}";
    private const string Redirect = "{type: RequestRedirect, requestRedirect: {scheme: https}}";
    private const string PerPort = "{frontend: {perPort: [{tls: {validation: {caCertificateRefs: [{name: web}]}}, ";

    [Fact]
    public void Objects_without_ignored_settings_have_no_such_condition() =>
        Assert.DoesNotContain(Ignored, new ExampleCluster().Describe(), StringComparison.Ordinal);

    [Theory]
    [InlineData("GatewayClass", "gatewayclasses", "clarion-lb.dev/max-body")]
    [InlineData("Gateway", "gateways", "clarion-lb.dev/source-range")]
    [InlineData("Gateway", "gateways", "metallb.io/address-pool")]
    [InlineData("ListenerSet", "listenersets", "clarion-lb.dev/trusted-proxy")]
    [InlineData("HTTPRoute", "httproutes", "clarion-lb.dev/max-header")]
    [InlineData("HTTPRoute", "httproutes", "clarion-lb.dev/source-ranges")]
    [InlineData("GRPCRoute", "grpcroutes", "clarion-lb.dev/timeout")]
    [InlineData("UDPRoute", "udproutes", "clarion-lb.dev/max-body")]
    [InlineData("BackendTLSPolicy", "backendtlspolicies", "clarion-lb.dev/verify")]
    public void Unknown_or_misplaced_annotation_is_reported(string kind, string resource, string annotation) =>
        AssertCondition(
            Translate($"{resource}.metadata.annotations", $"{{{annotation}: '1'}}"), $"{kind} {Ignored}", annotation);

    [Theory]
    [InlineData("Gateway", "gateways.spec.defaultScope", "All", "defaultScope")]
    [InlineData("Gateway", "gateways.spec.allowedListeners.namespaces.from", "Selector", "missing or invalid")]
    [InlineData("Gateway", "gateways.spec.tls", PerPort + "port: 1}]}}", "port 1")]
    [InlineData("Gateway", "gateways.spec.infrastructure", "{annotations: {metallb.io/pool: a}}", "metallb.io/pool")]
    [InlineData("Listener", $"{Https}.tls.options", "{example.com/min-version: '1.3'}", "min-version")]
    [InlineData("Listener", $"{Https}.allowedRoutes", "{namespaces: {from: All, selector: {}}}", "not Selector")]
    [InlineData("Listener", "gateways.spec.listeners.1.tls.certificateRefs", "[{name: web}]", "Passthrough")]
    [InlineData("HTTPRoute", $"{Rule}.retry", "{attempts: 11}", "only 10 retries")]
    [InlineData("HTTPRoute", $"{Rule}.matches", "[{headers: [{name: x_role, value: a}]}]", "allowUnderscores")]
    [InlineData("HTTPRoute", $"{Rule}.timeouts", "{request: 721h}", "timeouts.request")]
    [InlineData("HTTPRoute", $"{Rule}.filters", $"[{Redirect}, {Auth}]", "the ExternalAuth filter has no effect")]
    [InlineData("GRPCRoute", "grpcroutes.spec.useDefaultGateways", "All", "useDefaultGateways")]
    [InlineData("TCPRoute", "tcproutes.spec.rules", "[{}, {}]", "rules[1]")]
    [InlineData("BackendTLSPolicy", "backendtlspolicies.spec.options", "{clarion-lb.dev/verify: nope}", "nope")]
    public void Setting_without_effect_is_reported(string kind, string path, string value, string message) =>
        AssertCondition(Translate(path, value), $"{kind} {Ignored}", message);

    [Theory]
    [InlineData("URLRewrite, urlRewrite", "/$2", "$2 is not replaced")]
    [InlineData("RequestRedirect, requestRedirect", "/new/$1/x", "$1 is not replaced")]
    [InlineData("RequestRedirect, requestRedirect", "/new$request_uri", "$request_uri is not replaced")]
    public void Rule_with_a_capture_group_in_its_replacement_path_is_rejected(string type, string path, string message)
    {
        var result = Translate(
            $"{Rule}.filters", $"[{{type: {type}: {{path: {{type: ReplaceFullPath, replaceFullPath: '{path}'}}}}}}]");

        AssertCondition(result, "HTTPRoute Accepted=False", message);
        Assert.Equal(0, CountServedRules(result, "HTTPRoute"));
    }

    [Theory]
    [InlineData("TCPRoute", "gateways.spec.listeners.2.filters", $"{{requests: [{Auth}]}}", "Listener")]
    [InlineData("HTTPRoute", $"{Rule}.filters", $"[{Auth}, {Redirect}]", "HTTPRoute")]
    [InlineData("HTTPRoute", "gatewayclasses.spec.parametersRef", "{name: policy}", "GatewayClass")]
    public void Access_control_that_cannot_be_enforced_fails_closed(
        string routeKind, string path, string value, string rejectedKind)
    {
        var result = Translate(path, value);

        AssertCondition(result, $"{rejectedKind} Accepted=False", "");
        Assert.Equal(0, CountServedRules(result, routeKind));
        Assert.NotEqual(0, CountServedRules(Translator.Translate(new ExampleCluster().ToGatewayObjects()), routeKind));
    }

    [Theory]
    [InlineData("protocol: TLS, tls: {certificateRefs: [{name: web}]}", false)]
    [InlineData("protocol: TLS, tls: {mode: Passthrough}", true)]
    [InlineData("protocol: HTTP", true)]
    public void Client_validation_for_a_port_disables_only_a_TLS_listener_that_terminates(string fields, bool isServed)
    {
        var cluster = new ExampleCluster()
            .Set(Https.Split('.'), ExampleCluster.Parse($"{{name: a, port: 1, {fields}}}"))
            .Set(["gateways", "spec", "tls"], ExampleCluster.Parse(PerPort + "port: 1}]}}"));

        var ports = Translator.Translate(cluster.ToGatewayObjects()).Snapshot.Ports;

        Assert.Equal(isServed, ports.Any(port => port.Port == 1));
    }

    [Theory]
    [InlineData("HTTPRoute", "httproutes")]
    [InlineData("TCPRoute", "tcproutes")]
    public void Route_with_an_unknown_annotation_also_reports_its_missing_backend(string kind, string resource)
    {
        var cluster = new ExampleCluster()
            .Set([resource, "metadata", "annotations"], ExampleCluster.Parse("{clarion-lb.dev/source-ranges: x}"))
            .Set([resource, "spec", "rules", "0", "backendRefs", "0", "name"], "missing");

        AssertCondition(Translator.Translate(cluster.ToGatewayObjects()), $"{kind} ResolvedRefs=False", "a/missing");
    }

    [Fact]
    public void BackendTLSPolicy_for_a_port_that_does_not_exist_reports_the_port() => AssertCondition(
        Translate("backendtlspolicies.spec.targetRefs.0.sectionName", "typo"),
        "BackendTLSPolicy ResolvedRefs=False TargetNotFound",
        "typo");

    [Theory]
    [InlineData("tlsroutes.spec.rules.0.backendRefs.0.name", "web", "TLS passthrough")]
    [InlineData("udproutes.spec.rules.0.backendRefs.0.name", "web", "UDP")]
    [InlineData("backendtlspolicies.spec.targetRefs", "[{kind: Service, name: web}, {kind: Service, name: x}]", "a/x")]
    public void BackendTLSPolicy_without_effect_stays_accepted_and_reports_why(string path, string value, string cause)
    {
        var result = Translate(path, value);

        AssertCondition(result, $"BackendTLSPolicy {Ignored}", cause);
        AssertCondition(result, "BackendTLSPolicy Accepted=True", "");
    }

    [Fact]
    public void BackendTLSPolicy_for_a_TLSRoute_on_a_terminating_listener_has_no_ignored_settings()
    {
        var cluster = new ExampleCluster()
            .Set("tlsroutes.spec.rules.0.backendRefs.0.name".Split('.'), "web")
            .Set("gateways.spec.listeners.1.tls".Split('.'), ExampleCluster.Parse("{certificateRefs: [{name: web}]}"));

        Assert.DoesNotContain(Ignored, cluster.Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public void Route_to_an_XBackend_reports_the_unsupported_kind() => AssertCondition(
        Translate($"{Rule}.backendRefs.0", "{group: gateway.networking.x-k8s.io, kind: XBackend, name: web}"),
        "HTTPRoute ResolvedRefs=False InvalidKind",
        "XBackend");

    [Theory]
    [InlineData("Gateway", "front", "front")]
    [InlineData("Gateway", "foreign", "")]
    [InlineData("Service", "web", "extra front")]
    [InlineData("Service", "other", "")]
    public void Unsupported_policy_is_rejected_for_each_Gateway_that_it_would_affect(
        string kind, string name, string ancestors)
    {
        var objects = new ExampleCluster().ToGatewayObjects();
        var policy = new UnsupportedPolicy { Metadata = new() { Namespace = "a" }, Spec = new([new("", kind, name)]) };

        var status = new UnsupportedPolicies(Translator.Translate(objects), objects.Routes).CreateStatus("X", policy);

        Assert.Equal(ancestors, string.Join(' ', status.Ancestors!.Select(entry => entry.AncestorRef.Name)));
        Assert.All(status.Ancestors!, entry => Assert.Equal("False", Assert.Single(entry.Conditions).Status));
    }

    private static TranslationResult Translate(string path, string value) =>
        Translator.Translate(new ExampleCluster().Set(path.Split('.'), ExampleCluster.Parse(value)).ToGatewayObjects());

    private static void AssertCondition(TranslationResult result, string prefix, string message) => Assert.Contains(
        ExampleCluster.DescribeConditions(result),
        line => line.StartsWith(prefix, StringComparison.Ordinal) && line.Contains(message, StringComparison.Ordinal));

    /// <summary>Counts the rules of a route kind that forward or redirect traffic.</summary>
    private static int CountServedRules(TranslationResult result, string kind)
    {
        var listeners = result.Snapshot.Ports
            .Where(port => kind == "HTTPRoute"
                || $"{port.Protocol}Route".Equals(kind, StringComparison.OrdinalIgnoreCase))
            .SelectMany(port => port.Listeners);
        return kind == "HTTPRoute"
            ? listeners.SelectMany(listener => listener.Rules)
                .Count(rule => !rule.IsGrpc && rule.Backends.Count + rule.Filters.Count > 0)
            : listeners.SelectMany(listener => listener.Streams ?? []).Count(rule => rule.Backends.Count > 0);
    }
}
