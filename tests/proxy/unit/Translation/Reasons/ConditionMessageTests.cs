using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Reasons;

/// <summary>Verifies that condition messages name the object and the offending value, and give one fix.</summary>
public sealed class ConditionMessageTests
{
    private readonly RoutingTestCluster cluster =
        new RoutingTestCluster().AddService("web", "10.0.0.1").AddGateway("front", "80");

    [Fact]
    public void Listener_status_names_the_missing_Secret()
    {
        cluster.ModifyListeners(listener => listener with
        {
            Protocol = "HTTPS", Tls = new ListenerTls(CertificateRefs: [new SecretObjectReference("nocert")]),
        });
        const string Expected =
            "Secret a/nocert not found. Create a kubernetes.io/tls Secret or correct tls.certificateRefs.";
        Assert.Equal(Expected, GetListenerMessage("ResolvedRefs"));
        Assert.Equal(Expected, GetListenerMessage("Programmed"));
    }

    [Fact]
    public void Route_status_names_the_alternative_to_a_query_in_a_replacement_path()
    {
        var rewrite = new HttpUrlRewrite(Path: new HttpPathModifier("ReplaceFullPath", "/app?view=a"));
        AddRoute(CreateBackendRule("web") with { Filters = [new HttpRouteFilter("URLRewrite", UrlRewrite: rewrite)] });
        Assert.Equal(
            "rules[0] has replacement path \"/app?(removed)\", but the filter cannot set a query with \"?\". "
                + "Replace the filter with spec.regexRewrite in a TrafficPolicy for the rule, which can set a query.",
            GetRouteMessage("Accepted"));
    }

    [Fact]
    public void Route_status_gives_one_remedy_for_several_missing_Services()
    {
        AddRoute(CreateBackendRule("first"), CreateBackendRule("second", "/a"));
        Assert.Equal(
            "Service a/first not found. Service a/second not found. "
                + "Create the Service or correct the route's backendRefs.",
            GetRouteMessage("ResolvedRefs"));
    }

    [Fact]
    public void Result_lists_each_problem_of_a_route_with_its_location_and_effect()
    {
        var slow = CreateBackendRule("web", "/a") with { Timeouts = new HttpRouteTimeouts(Request: "1d") };
        AddRoute(CreateBackendRule("missing"), slow);

        var diagnostics = cluster.Translate().GetDiagnostics("HTTPRoute", new ObjectKey("a", "www"));

        Assert.Equal(
            [
                "HTTPRoute/a/www spec.rules[1] UnsupportedValue Rejected",
                "HTTPRoute/a/www spec.rules[0] BackendNotFound Degraded",
            ],
            diagnostics.Select(item => $"{item.Subject} {item.Field} {item.Code} {item.Effect}"));
    }

    [Theory]
    [InlineData("999999999h", "too long. Use at most 720h (30 days).")]
    [InlineData("1d", "invalid. Use a duration such as 500ms, 30s or 1h30m.")]
    [InlineData("05", "invalid. Use a duration such as 500ms, 30s or 1h30m.")]
    public void Route_status_distinguishes_an_overflowing_duration_from_an_invalid_one(
        string duration, string expectedSuffix)
    {
        AddRoute(CreateBackendRule("web") with { Timeouts = new HttpRouteTimeouts(Request: duration) });
        Assert.Equal(
            $"rules[0] has duration \"{duration}\" in timeouts.request, which is {expectedSuffix}",
            GetRouteMessage("Accepted"));
    }

    [Fact]
    public void Listener_serves_its_valid_certificates_and_names_every_invalid_one()
    {
        var missing = Enumerable.Range(0, 60).Select(number => new SecretObjectReference($"missing-{number}")).ToList();
        var tls = new ListenerTls(
            CertificateRefs: [new("foreign", Namespace: "b"), new("one"), .. missing, new("two")]);
        cluster.ModifyListeners(listener => listener with { Protocol = "HTTPS", Tls = tls });
        cluster.Certificates[new("a", "one")] = new("chain 1", "key 1");
        cluster.Certificates[new("a", "two")] = new("chain 2", "key 2");

        var result = cluster.Translate();

        var conditions = result.Gateways[new("a", "front")].Listeners![0].Conditions;
        Assert.Equal(["True", "False", "True"], conditions.Take(3).Select(condition => condition.Status));
        Assert.All(
            missing.Select(reference => $"a/{reference.Name} ").Append("b/foreign"),
            name => Assert.Contains($"Secret {name}", conditions[1].Message, StringComparison.Ordinal));
        Assert.Equal(["a/one", "a/two"], result.Snapshot.Ports[0].Listeners[0].Certificates!);
        Assert.Equal(["a/one", "a/two"], result.Snapshot.Certificates.Keys);
    }

    private static string? GetMessage(IEnumerable<Condition> conditions, string type) =>
        conditions.Single(condition => condition.Type == type).Message;

    private void AddRoute(params HttpRouteRule[] rules)
    {
        cluster.AddRoute("www", "front", [], rules[0]);
        cluster.Routes[0] = cluster.Routes[0] with { Spec = cluster.Routes[0].Spec with { Rules = rules } };
    }

    private string? GetRouteMessage(string type) =>
        GetMessage(cluster.Translate().Routes.Values.Single()[0].Conditions, type);

    private string? GetListenerMessage(string type) =>
        GetMessage(cluster.Translate().Gateways.Values.Single().Listeners![0].Conditions, type);
}
