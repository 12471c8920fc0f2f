using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Policies;

public sealed class TrafficPolicyTests
{
    private const string Allow = "'sourceRanges': {'allow': ['10.0.0.0/8']}";
    private const string Compress = "'compression': {}";
    private const string Login = "'basicAuth': {'secretRef': {'name': 'users'}}";
    private const string Route = "HTTPRoute/www";
    private const string Hash = "01234567890123456789012345678901234567890123456789012";

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1")
        .AddGateway("front", "80")
        .AddRoute("www", "front", [], CreateBackendRule("web") with { Name = "main" });

    [Fact]
    public void Specific_targets_and_older_policies_take_precedence()
    {
        cluster.AddTrafficPolicy("rule", Compress, $"{Route}/main").AddTrafficPolicy("old", Compress, Route)
            .AddTrafficPolicy("new", Compress, Route).AddTrafficPolicy("listener", Compress, "Gateway/front/l0")
            .AddTrafficPolicy("gateway", "'sourceRanges': {'allow': ['10.1.0.0/16', '192.0.2.0/24']}", "Gateway/front")
            .AddTrafficPolicy("class", Allow);
        var reference = new ParametersReference("clarion-lb.dev", "TrafficPolicy", "class", "a");
        cluster.Classes[0] = cluster.Classes[0] with { Spec = new(ControllerNames.Gateway, reference) };

        var result = cluster.Translate();

        Assert.Equal(
            ["a/class", "a/gateway", "a/listener", "a/new", "a/old", "a/rule"],
            GetEffective(result).Policies.Select(entry => entry.Name));
        Assert.Equal("10.1.0.0/16", Assert.Single(result.Snapshot.Ports[0].AllowedSources!).ToString());
        Assert.Equal("Overridden", GetConditions(result, "new")[2].Reason);
        var fields = new PolicyExplainer(result).Explain(
            new PolicyTarget("Gateway", new("a", "front"), "l0"),
            new PolicyTarget("HTTPRoute", new("a", "www"), "main"));
        Assert.Equal(
            ["rule", "gateway"], fields.Where(entry => !entry.IsOverridden).Select(entry => entry.Policy.Name));

        cluster.TrafficPolicies.RemoveAt(5);
        Assert.Empty(cluster.Translate().Snapshot.Ports);
    }

    [Theory]
    [InlineData("'sourceRanges': {'deny': ['10.0.0/8']}", Route, true, "\"10.0.0/8\"")]
    [InlineData("'rateLimit': {'requests': 1, 'per': '0s'}", Route, false, "spec.rateLimit.per")]
    [InlineData("'limits': {'headerSize': '100Ki'}", "Gateway/front", false, "100Ki")]
    [InlineData("'externalAuth': {'backendRef': {'name': 'none', 'port': 80}}", Route, true, "a/none not found")]
    [InlineData("'jwt': {'issuer': 'a', 'jwks': {'url': 'http://a'}}", Route, true, "spec.jwt.jwks.url")]
    [InlineData("'basicAuth': {'secretRef': {'name': 'a', 'namespace': 'b'}}", Route, true, "ReferenceGrant")]
    [InlineData(Login, Route, true, "Secret a/users not found")]
    [InlineData(Allow, $"{Route}/typo", true, "no rule named \"typo\"")]
    [InlineData(Allow + ", 'clientIP': {'trustedProxies': []}", Route, true, "spec.clientIP cannot apply")]
    [InlineData(Allow, "HTTPRoute/none", false, "does not exist")]
    [InlineData("'regexRewrite': {'pattern': '(', 'replacement': '/'}", Route, false, "missing )")]
    [InlineData("'regexRewrite': {'pattern': '(a)', 'replacement': '/$2'}", Route, false, "/$2")]
    [InlineData("'headers': {'request': {'set': [{'name': 'A', 'value': '\\n'}]}}", Route, false, "invalid character")]
    [InlineData("'tls': {'cipherSuites': ['RC4']}", "Gateway/front", false, "RC4")]
    public void Invalid_policy_fails_closed_only_if_it_controls_access(
        string spec, string target, bool deniesAll, string message)
    {
        var result = cluster.AddTrafficPolicy("p", spec, target).Translate();

        Assert.Equal(deniesAll ? [ProxyPolicy.DenyAll] : [], result.Snapshot.Policies.Values);
        Assert.Equal(deniesAll, GetEffective(result).DeniesAll);
        Assert.Equal("False", GetConditions(result, "p")[0].Status);
        Assert.Contains(message, GetConditions(result, "p")[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"# Staff\r\nann:$2y$12${Hash}\r\n", "Accepted")]
    [InlineData($"ann:$2y$13${Hash}", "Accepted")]
    [InlineData("ann:hunter2", "Accepted")]
    [InlineData("hunter2", "InvalidReference")]
    [InlineData("", "InvalidReference")]
    public void Htpasswd_file_is_validated_without_revealing_it(string file, string reason)
    {
        var data = new Dictionary<string, string> { ["auth"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(file)) };
        cluster.FindContent = _ => ObjectContent.FromSecret(new Secret { Data = data });

        var accepted = GetConditions(cluster.AddTrafficPolicy("p", Login, Route).Translate(), "p")[0];

        Assert.Equal(reason, accepted.Reason);
        Assert.DoesNotContain("hunter2", accepted.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"keys": [{"kty": "EC", "crv": "P-256", "x": "AAAA", "y": "AAAA"}]}""", 1, "InvalidReference")]
    [InlineData("""{"keys": [{"kty": "oct", "k": "AAAA"}]}""", 1, "InvalidReference")]
    [InlineData("{", 1, "InvalidReference")]
    [InlineData("{", 0.1, "LimitExceeded")]
    public void Key_set_is_counted_and_validated(string json, double megabytes, string reason)
    {
        cluster.Limits = new NamespaceLimits((long)(megabytes * 1_000_000));

        var result = TranslateKeySet(json);

        Assert.Equal(reason, GetConditions(result, "p")[0].Reason);
        Assert.True(GetEffective(result).DeniesAll);
    }

    [Theory]
    [InlineData("P-256")]
    [InlineData("P-384")]
    [InlineData("P-521")]
    public void Key_set_needs_a_key_whose_point_is_on_its_curve(string curve)
    {
        using var key = ECDsa.Create(ECCurve.CreateFromFriendlyName($"nist{curve.Replace("-", "")}"));
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        var valid = FormatKey(point.X, point.Y);
        var swapped = FormatKey(point.Y, point.X);

        Assert.False(GetEffective(TranslateKeySet($$"""{"keys": [{{valid}}]}""")).DeniesAll);
        Assert.False(GetEffective(TranslateKeySet($$"""{"keys": [{{swapped}}, {{valid}}]}""")).DeniesAll);
        var result = TranslateKeySet($$"""{"keys": [{"kty": "OKP"}, {{swapped}}]}""");
        Assert.True(GetEffective(result).DeniesAll);
        Assert.Contains(
            $"keys[1] whose x and y are not a point on {curve}", GetConditions(result, "p")[0].Message,
            StringComparison.Ordinal);

        string FormatKey(byte[]? x, byte[]? y) => $$"""
            {"kty": "EC", "crv": "{{curve}}",
             "x": "{{Base64Url.EncodeToString(x)}}", "y": "{{Base64Url.EncodeToString(y)}}"}
            """;
    }

    [Fact]
    public void Authentication_disables_a_TCP_listener()
    {
        cluster.ModifyListeners(listener => listener with { Protocol = "TCP" })
            .AddTrafficPolicy("p", "'externalAuth': {'backendRef': {'name': 'web', 'port': 80}}", "Gateway/front");

        Assert.Empty(cluster.Translate().Snapshot.Ports);
    }

    [Fact]
    public void Dropped_rule_keeps_a_guard_if_a_policy_protects_it()
    {
        var rule = CreateBackendRule("web", "/admin") with { Timeouts = new HttpRouteTimeouts("soon") };
        cluster.AddRoute("admin", "front", [], rule).AddTrafficPolicy("p", Allow, "HTTPRoute/admin");

        var rules = cluster.Translate().Snapshot.Ports[0].Listeners[0].Rules;

        Assert.Empty(rules.Single(entry => entry.Route == "a/admin").Backends);
    }

    [Fact]
    public void Route_changes_update_only_their_policies_and_read_only_the_Secrets_in_use()
    {
        var lookups = new HashSet<ObjectKey>();
        cluster.FindContent = key => lookups.Add(key) ? ObjectContent.Unknown : ObjectContent.NotFound;
        cluster.AddService("auth", "10.0.0.2").AddTrafficPolicy("other", Compress, "Gateway/front")
            .AddTrafficPolicy("p", "'externalAuth': {'backendRef': {'name': 'auth', 'port': 80}}", Route)
            .AddTrafficPolicy("login", Login, "HTTPRoute/later");
        var translator = new Translator();
        var first = cluster.Translate(translator);
        var route = cluster.Routes[0];
        var id = new ResourceId("HTTPRoute", route.Metadata.Key);

        cluster.Routes.Clear();
        var removed = cluster.Translate(translator, new TranslationChanges { Objects = { [id] = null } });
        Assert.Equal(cluster.Translate().Parts.Version, removed.Parts.Version);
        Assert.Equal("TargetNotFound", GetConditions(removed, "p")[0].Reason);
        Assert.Same(first.TrafficPolicies[new("a", "other")], removed.TrafficPolicies[new("a", "other")]);

        cluster.Routes.Add(route);
        var restored = cluster.Translate(translator, new TranslationChanges { Objects = { [id] = route } });
        Assert.Equal(first.Parts.Version, restored.Parts.Version);
        Assert.Contains("a/auth:80", restored.Snapshot.Endpoints.Keys);
        Assert.Empty(lookups);

        var later = cluster.AddRoute("later", "front", [], CreateBackendRule("web")).Routes[^1];
        id = id with { Key = later.Metadata.Key };
        cluster.Translate(translator, new TranslationChanges { Objects = { [id] = later } });
        Assert.Single(lookups);
    }

    private static EffectivePolicy GetEffective(TranslationResult result)
    {
        var port = result.Snapshot.Ports[0];
        var listener = port.Listeners[0];
        return EffectivePolicy.Create(result.Snapshot.Policies, port, listener, listener.Rules[0].Policies);
    }

    private static IReadOnlyList<Condition> GetConditions(TranslationResult result, string name) =>
        result.TrafficPolicies[new ObjectKey("a", name)].Status.Ancestors![0].Conditions;

    private TranslationResult TranslateKeySet(string json)
    {
        var data = new Dictionary<string, string> { ["k"] = json };
        cluster.FindContent = _ => ObjectContent.FromConfigMap(new ConfigMap { Data = data });
        cluster.TrafficPolicies.Clear();
        cluster.AddTrafficPolicy(
            "p", "'jwt': {'issuer': 'a', 'jwks': {'configMapRef': {'name': 'a', 'key': 'k'}}}", Route);
        return cluster.Translate();
    }
}
