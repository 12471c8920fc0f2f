using System.Buffers.Text;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Policies;

/// <summary>Tests that the controller reports what the proxies would reject or skip, and what policies cost.</summary>
public sealed class TrafficPolicyLimitTests
{
    private const string Route = "HTTPRoute/www";
    private const string Login = "'basicAuth': {'secretRef': {'name': 'users'}}";
    private const string Jwt = "'jwt': {'issuer': 'a', 'jwks': {'url': 'https://a.example'}}";

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1")
        .AddGateway("front", "80")
        .AddRoute("www", "front", [], CreateBackendRule("web"));

    public TrafficPolicyLimitTests() => cluster.FindContent = _ => ObjectContent.Unknown;

    [Theory]
    [InlineData("'regexRewrite': {'pattern': '[(]a', 'replacement': '/$1'}", "Invalid")]
    [InlineData("'regexRedirect': {'pattern': '(.*)', 'location': 'https://$1.example/'}", "Invalid")]
    [InlineData("'regexRedirect': {'pattern': '(.*)', 'location': 'https://$host/a$1'}", "Accepted")]
    [InlineData("'upstream': {'healthCheck': {'interval': '1m', 'timeout': '30s'}}", "Accepted")]
    [InlineData("'upstream': {'healthCheck': {'interval': '1m', 'timeout': '31s'}}", "Invalid")]
    [InlineData("'upstream': {'healthCheck': {'interval': '999ms', 'timeout': '10ms'}}", "Invalid")]
    [InlineData("'tls': {'cipherSuites': []}", "Invalid")]
    [InlineData($"{Login}, {Jwt}", "Invalid")]
    public void Policy_is_accepted_only_if_the_proxies_can_use_it(string spec, string reason) =>
        Assert.Equal(reason, GetAcceptedReason(cluster.AddTrafficPolicy("p", spec, Route).Translate()));

    [Theory]
    [InlineData(2047, 1, "InvalidReference")]
    [InlineData(2048, 1, "Accepted")]
    [InlineData(8192, 64, "Accepted")]
    [InlineData(8193, 1, "InvalidReference")]
    [InlineData(2048, 65, "InvalidReference")]
    public void Key_set_has_the_limits_of_the_proxies(int bits, int count, string reason)
    {
        var modulus = new byte[(bits + 7) / 8];
        modulus[0] = (byte)(1 << ((bits - 1) % 8));
        var key = $$"""{"kty": "RSA", "n": "{{Base64Url.EncodeToString(modulus)}}", "e": "AQAB"}""";
        var json = $$"""{"keys": [{"kty": "OKP"}, {{string.Join(',', Enumerable.Repeat(key, count))}}]}""";
        var data = new Dictionary<string, string> { ["k"] = json };
        cluster.FindContent = _ => ObjectContent.FromConfigMap(new ConfigMap { Data = data });

        cluster.AddTrafficPolicy(
            "p", "'jwt': {'issuer': 'a', 'jwks': {'configMapRef': {'name': 'a', 'key': 'k'}}}", Route);

        Assert.Equal(reason, GetAcceptedReason(cluster.Translate()));
    }

    [Fact]
    public void Page_backend_with_h2c_uses_HTTP2()
    {
        cluster.ModifyService(
            "web", spec => spec with { Ports = [spec.Ports![0] with { AppProtocol = "kubernetes.io/h2c" }] });
        cluster.AddTrafficPolicy(
            "p", "'directResponse': {'statusCode': 503, 'body': {'backendRef': {'name': 'web', 'port': 80}}}", Route);

        Assert.True(cluster.Translate().Snapshot.Policies["a/p"].DirectResponse!.Content!.UsesHttp2);
    }

    [Fact]
    public void Route_reports_basic_authentication_that_is_combined_with_a_JWT_of_its_Gateway()
    {
        var translator = new Translator();
        Assert.Empty(GetWarnings(cluster.AddTrafficPolicy("p", Login, Route).Translate(translator)));

        var result = cluster.AddTrafficPolicy("token", Jwt, "Gateway/front").Translate(translator);

        Assert.Contains("Authorization header", Assert.Single(GetWarnings(result)), StringComparison.Ordinal);
    }

    [Fact]
    public void Routes_report_while_their_namespace_has_too_many_health_checks()
    {
        cluster.AddTrafficPolicy("p", "'upstream': {'healthCheck': {}}", "Gateway/front");
        for (var i = 0; i < HealthCheckTarget.MaxPerNamespace; i++)
            cluster.AddService($"s{i}", "10.0.0.1").AddRoute($"r{i}", "front", [], CreateBackendRule($"s{i}"));
        var translator = new Translator();
        Assert.Equal(HealthCheckTarget.MaxPerNamespace + 1, GetWarnings(cluster.Translate(translator)).Count);

        var id = new ResourceId("HTTPRoute", cluster.Routes[0].Metadata.Key);
        cluster.Routes.RemoveAt(0);

        Assert.Empty(GetWarnings(cluster.Translate(translator, new TranslationChanges { Objects = { [id] = null } })));
    }

    [Fact]
    public void Cost_with_5000_routes_and_500_policies_is_linear_and_a_change_is_independent_of_it()
    {
        Measure(100);
        var few = Measure(500);
        var many = Measure(5_000);

        // The depth of the hash tries grows with the logarithm of their size.
        Assert.InRange(many.Full, few.Full, few.Full * 15);
        Assert.InRange(many.Change, 1, few.Change * 2);
    }

    /// <summary>Returns the bytes that are allocated for a full translation and for changes to 10 routes.</summary>
    private static (long Full, long Change) Measure(int routeCount)
    {
        var large = new RoutingTestCluster();
        large.AddService("web", "10.0.0.1").AddGateway("front", "80");
        for (var i = 0; i < routeCount; i++)
            large.AddRoute($"r{i}", "front", [$"{i}.example"], CreateBackendRule("web"));
        for (var i = 0; i < routeCount; i += 10)
        {
            var targets = Enumerable.Range(i, 10).Select(number => $"HTTPRoute/r{number}");
            large.AddTrafficPolicy($"p{i}", "'rateLimit': {'requests': 1}, 'compression': {}", [.. targets]);
            large.AddForeignPolicy("SecurityPolicy", $"p{i}", $"'targetRef': {{'kind': 'HTTPRoute', 'name': 'r{i}'}}");
        }

        var translator = new Translator();
        var start = GC.GetAllocatedBytesForCurrentThread();
        var result = large.Translate(translator);
        var middle = GC.GetAllocatedBytesForCurrentThread();
        foreach (var route in large.Routes.Take(10))
        {
            var changed = route with { Spec = route.Spec with { Rules = [CreateBackendRule("web", "/new")] } };
            var id = new ResourceId("HTTPRoute", route.Metadata.Key);
            large.Translate(translator, new TranslationChanges { Objects = { [id] = changed } });
        }

        var end = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(routeCount / 10, result.Snapshot.Policies.Count);
        return (middle - start, end - middle);
    }

    private static string? GetAcceptedReason(TranslationResult result) =>
        result.TrafficPolicies[new ObjectKey("a", "p")].Status.Ancestors![0].Conditions[0].Reason;

    private static List<string?> GetWarnings(TranslationResult result) =>
    [
        .. from parents in result.Routes.Values
           from condition in parents[0].Conditions
           where condition.Type == StatusConditions.SettingsIgnored
           select condition.Message,
    ];
}
