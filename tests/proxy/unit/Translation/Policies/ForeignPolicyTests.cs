using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Policies;

public sealed class ForeignPolicyTests
{
    private const string Security = "SecurityPolicy";
    private const string Login = "'oidc': {'clientID': 'hunter2'}";
    private const string OnRoute = "'targetRefs': [{'kind': 'HTTPRoute', 'name': 'admin'}]";
    private const string OnLabel = "'targetSelectors': [{'kind': 'HTTPRoute', 'matchLabels': {'login': 'yes'}}]";
    private const string OnOldGateway = "'targetRef': {'kind': 'Gateway', 'name': 'old'}";
    private const string AllRules = "80/0 80/1 81/0 81/1";
    private const string Blocks = "ForeignPolicyBlocksTraffic";
    private const string Ignored = "ForeignPolicyIgnored";

    private static readonly ResourceId Admin = new("HTTPRoute", new ObjectKey("a", "admin"));

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1")
        .AddGateway("old", "80").ModifyGateway(spec => spec with { GatewayClassName = "other" })
        .AddGateway("front", "80", "81");

    public ForeignPolicyTests()
    {
        var main = CreateBackendRule("web") with { Name = "main" };
        var route = cluster.AddRoute("admin", "front", [], main).Routes[0];
        cluster.Routes[0] = route with
        {
            Spec = route.Spec with
            {
                ParentRefs = [new ParentReference("old"), new ParentReference("front")],
                Rules = [main, CreateBackendRule("web", "/public")],
            },
        };
    }

    [Theory]
    [InlineData(Security, Login, Blocks)]
    [InlineData(Security, "'cors': {'allowOrigins': ['*']}, 'mergeType': 'JSONMerge', 'jwt': null", Ignored)]
    [InlineData(Security, "'cors': {}, 'addedNextYear': true", Blocks)]
    [InlineData("ClientTrafficPolicy", "'tls': {'minVersion': '1.3'}, 'headers': {}", Ignored)]
    [InlineData("ClientTrafficPolicy", "'tls': {'minVersion': '1.3', 'clientValidation': {}}", Blocks)]
    [InlineData("ClientTrafficPolicy", "'tls': {'addedNextYear': 1}", Blocks)]
    [InlineData("BackendTrafficPolicy", "'compression': [{'type': 'Gzip'}]", Ignored)]
    [InlineData("BackendTrafficPolicy", "'rateLimit': {'local': {}}", Ignored)]
    [InlineData("EnvoyExtensionPolicy", "'lua': [{'inline': 'hunter2'}]", Blocks)]
    [InlineData("TrafficPolicy", "'basicAuth': {'users': ['hunter2']}", Blocks)]
    [InlineData("AuthorizationPolicy", "'rules': null", Blocks)]
    [InlineData("AuthPolicy", "'rules': {'authentication': {}}", Blocks)]
    public void Policy_is_reported_and_blocks_only_if_it_controls_access(string kind, string settings, string reason)
    {
        var result = cluster.AddForeignPolicy(kind, "login", $"{OnRoute}, {settings}").Translate();

        Assert.Equal(reason == Blocks ? "80/0 80/1 81/0 81/1" : "", GetDeniedRules(result));
        Assert.Equal(reason, FindCondition(result)!.Reason);
        Assert.Contains($"add {kind}/login to", FindCondition(result)!.Message, StringComparison.Ordinal);
        Assert.Equal(reason, Assert.Single(result.ForeignPolicies).Value.Diagnostics[0].Code);
        var stored = JsonSerializer.Serialize(cluster.ForeignPolicies[0].Policy, RoutingApiJson.Default.ForeignPolicy);
        Assert.DoesNotContain("hunter2", stored + FindCondition(result)!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'targetRef': {'kind': 'Gateway', 'name': 'front'}", "80/0 80/1 81/0 81/1")]
    [InlineData("'targetRef': {'kind': 'Gateway', 'name': 'front', 'sectionName': 'l1'}", "81/0 81/1")]
    [InlineData("'targetRef': {'kind': 'HTTPRoute', 'name': 'admin', 'sectionName': 'main'}", "80/0 81/0")]
    [InlineData("'targetRef': {'kind': 'HTTPRoute', 'name': 'admin', 'sectionName': 'typo'}", "80/0 80/1 81/0 81/1")]
    [InlineData("'targetSelectors': [{'kind': 'Gateway', 'sectionName': 'l0'}]", "80/0 80/1")]
    [InlineData("'targetSelectors': [{'kind': 'Gateway', 'matchLabels': {'!': ''}}]", "80/0 80/1 81/0 81/1")]
    [InlineData("'targetSelectors': [{'kind': 'Gateway', 'matchExpressions': [{'key': 'a', 'operator': 'Exists'}]}]",
        "")]
    [InlineData("'targetRef': {'group': 'example.com', 'kind': 'Gateway', 'name': 'front'}", "")]
    [InlineData("'targetRef': {'kind': 'GRPCRoute', 'name': 'admin'}", "")]
    public void Policy_blocks_exactly_its_target_and_only_in_its_namespace(string target, string denied)
    {
        SetParents(new ParentReference("front"));
        var result = cluster.AddForeignPolicy(Security, "login", $"{target}, {Login}", ns: "b").Translate();
        Assert.Equal("", GetDeniedRules(result));
        Assert.Empty(result.ForeignPolicies);

        result = cluster.AddForeignPolicy(Security, "login", $"{target}, {Login}").Translate();
        Assert.Equal(denied, GetDeniedRules(result));
        var conditions = result.Gateways.Values.Single().Conditions!.Concat(result.Routes[Admin][0].Conditions);
        Assert.Equal(denied.Length > 0 ? 1 : 0, conditions.Count(condition => condition.Reason == Blocks));
    }

    [Fact]
    public void Each_policy_must_be_acknowledged_on_its_own_target()
    {
        cluster.AddForeignPolicy(Security, "one", $"{OnRoute}, {Login}")
            .AddForeignPolicy(Security, "two", $"{OnRoute}, {Login}");
        const string Both = "SecurityPolicy/one, SecurityPolicy/two";
        cluster.Gateways[1] = cluster.Gateways[1] with { Metadata = Acknowledge(cluster.Gateways[1].Metadata, Both) };
        ModifyRoute(metadata => Acknowledge(metadata, "SecurityPolicy/one,AuthPolicy/two"));
        Assert.Equal("80/0 80/1 81/0 81/1", GetDeniedRules(cluster.Translate()));

        ModifyRoute(metadata => Acknowledge(metadata, Both));
        var result = cluster.Translate();

        Assert.Empty(result.Snapshot.Policies);
        Assert.Equal(
            ["Accepted", "ResolvedRefs", "SettingAcknowledged"],
            result.Routes[Admin][0].Conditions.Select(condition => condition.Reason));
    }

    [Fact]
    public void Access_control_on_the_other_Gateway_blocks_a_route_until_the_route_acknowledges_it()
    {
        var translator = new Translator();
        cluster.AddForeignPolicy(Security, "login", $"{OnOldGateway}, {Login}");
        var old = cluster.Gateways[0];
        cluster.Gateways[0] = old with { Metadata = Acknowledge(old.Metadata, "SecurityPolicy/login") };

        var result = cluster.Translate(translator);

        Assert.Equal(AllRules, GetDeniedRules(result));
        Assert.Equal(Blocks, FindCondition(result)!.Reason);
        Assert.Contains("which protects it on Gateway a/old", FindCondition(result)!.Message, StringComparison.Ordinal);

        ModifyRoute(metadata => Acknowledge(metadata, "SecurityPolicy/login"));
        result = cluster.Translate(translator, new TranslationChanges { Objects = { [Admin] = cluster.Routes[0] } });

        Assert.Equal("", GetDeniedRules(result));
        Assert.Equal("SettingAcknowledged", FindCondition(result)!.Reason);
    }

    [Fact]
    public void Other_Gateway_blocks_neither_with_a_harmless_policy_nor_a_route_that_is_not_attached_to_it()
    {
        cluster.AddForeignPolicy(Security, "cors", $"{OnOldGateway}, 'cors': {{}}");
        Assert.Empty(cluster.Translate().ForeignPolicies);

        cluster.AddForeignPolicy(Security, "login", $"{OnOldGateway}, {Login}");
        SetParents(new ParentReference("front"));

        Assert.Empty(cluster.Translate().ForeignPolicies);
    }

    [Theory]
    [InlineData("'name': 'staff', 'port': 443, 'protocol': 'HTTPS'", null, null, true)]
    [InlineData("'name': 'staff', 'port': 443, 'protocol': 'HTTPS'", "staff", 443, true)]
    [InlineData("'name': 'staff', 'port': 443, 'protocol': 'HTTPS'", "l0", null, false)]
    [InlineData("'name': 'staff', 'port': 443, 'protocol': 'HTTPS'", null, 80, false)]
    [InlineData("'name': 'staff', 'port': 80, 'protocol': 'HTTP', 'hostname': '*.example'", null, null, true)]
    [InlineData("'name': 'staff', 'port': 80, 'protocol': 'HTTP', 'hostname': 'wiki.example'", null, null, false)]
    [InlineData("'name': 'staff', 'port': 22, 'protocol': 'TCP'", null, null, false)]
    [InlineData("'name': 'staff', 'port': 443, 'protocol': 'example.com/quic'", null, null, true)]
    [InlineData("'name': 'renamed', 'port': 80, 'protocol': 'HTTP'", null, null, true)]
    public void Access_control_on_a_listener_of_the_other_Gateway_blocks_only_the_routes_of_that_listener(
        string listener, string? section, int? port, bool isBlocked)
    {
        var json = $"{{'spec': {{'gatewayClassName': 'other', 'listeners': [{{{listener}}}]}}}}".Replace('\'', '"');
        var old = cluster.Gateways[0];
        var added = JsonSerializer.Deserialize(json, Kinds.Gateway.Json)!.Spec.Listeners;
        cluster.Gateways[0] = old with { Spec = old.Spec with { Listeners = [.. old.Spec.Listeners, .. added] } };
        cluster.Routes[0] = cluster.Routes[0] with { Spec = cluster.Routes[0].Spec with { Hostnames = ["a.example"] } };
        SetParents(new ParentReference("front"), new ParentReference("old") { SectionName = section, Port = port });
        const string Target = "'targetRef': {'kind': 'Gateway', 'name': 'old', 'sectionName': 'staff'}";

        var result = cluster.AddForeignPolicy(Security, "login", $"{Target}, {Login}").Translate();

        Assert.Equal(isBlocked ? AllRules : "", GetDeniedRules(result));
        Assert.Equal(isBlocked ? Blocks : null, FindCondition(result)?.Reason);
    }

    [Theory]
    [InlineData(256, "")]
    [InlineData(257, AllRules)]
    public void Too_many_selectors_for_the_other_Gateway_block_a_route(int count, string denied)
    {
        var old = cluster.Gateways[0];
        cluster.Gateways[0] = old with { Metadata = old.Metadata with { Namespace = "b" } };
        SetParents(new ParentReference("front"), new ParentReference("old") { Namespace = "b" });
        var target = OnLabel.Replace("HTTPRoute", "Gateway", StringComparison.Ordinal);
        for (var i = 0; i < count; i++)
            cluster.AddForeignPolicy(Security, $"p{i}", $"{target}, {Login}", ns: "b");

        Assert.Equal(denied, GetDeniedRules(cluster.Translate()));
    }

    [Theory]
    [InlineData("old", "'kind': 'ListenerSet', 'name': 'set'", "ListenerSet a/set")]
    [InlineData("old", "'kind': 'ListenerSet', 'name': 'set', 'sectionName': 'l0'", "ListenerSet a/set")]
    [InlineData("old", "'kind': 'ListenerSet', 'name': 'set', 'sectionName': 'l1'", null)]
    [InlineData("old", "'kind': 'Gateway', 'name': 'old'", "Gateway a/old")]
    [InlineData("old", "'kind': 'Gateway', 'name': 'old', 'sectionName': 'l0'", null)]
    [InlineData("front", "'kind': 'ListenerSet', 'name': 'set'", null)]
    public void Access_control_on_the_other_ListenerSet_of_a_route_blocks_it(
        string gateway, string target, string? reportedParent)
    {
        cluster.ListenerSets.Add(new ListenerSet
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "set" },
            Spec = new ListenerSetSpec { ParentRef = new ParentReference(gateway), Listeners = [] },
        });
        var set = new ParentReference("set") { Kind = "ListenerSet", SectionName = "l0" };
        SetParents(new ParentReference("front"), set);

        var result = cluster.AddForeignPolicy(Security, "login", $"'targetRef': {{{target}}}, {Login}").Translate();

        Assert.Equal(reportedParent is null ? "" : AllRules, GetDeniedRules(result));
        var condition = result.Routes[Admin][0].Conditions.SingleOrDefault(entry => entry.Reason == Blocks);
        Assert.Equal(reportedParent is null, condition is null);
        if (condition is not null)
            Assert.Contains($"which protects it on {reportedParent}", condition.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Label_change_is_applied_incrementally()
    {
        var translator = new Translator();
        var first = cluster.AddForeignPolicy(Security, "login", $"{OnLabel}, {Login}").Translate(translator);

        var labeled = cluster.Translate(translator, SetLabel("yes"));
        Assert.Equal([Admin], labeled.Routes.GetChangedKeys(first.Routes));
        Assert.Equal("80/0 80/1 81/0 81/1", GetDeniedRules(labeled));
        Assert.Equal(cluster.Translate().Parts.Version, labeled.Parts.Version);

        var unlabeled = cluster.Translate(translator, SetLabel("no"));
        Assert.Equal(first.Parts.Version, unlabeled.Parts.Version);
        Assert.Empty(unlabeled.ForeignPolicies);
        Assert.Null(FindCondition(unlabeled));
    }

    [Fact]
    public void Cached_route_reports_a_new_policy_that_blocks_nothing()
    {
        var translator = new Translator();
        cluster.Translate(translator);

        var result = cluster.AddForeignPolicy(Security, "cors", $"{OnRoute}, 'cors': {{}}").Translate(translator);

        Assert.Equal(Ignored, FindCondition(result)!.Reason);
    }

    [Fact]
    public void TCP_route_fails_closed()
    {
        cluster.ModifyListeners(listener => listener with { Protocol = "TCP" }).TcpRoutes.Add(
            JsonSerializer.Deserialize("""
                {"metadata": {"namespace": "a", "name": "db"},
                 "spec": {"parentRefs": [{"name": "front"}], "rules": [{"backendRefs": [{"name": "web", "port": 80}]}]}}
                """, Kinds.TcpRoute.Json)!);
        cluster.AddForeignPolicy(Security, "db", $"'targetRef': {{'kind': 'TCPRoute', 'name': 'db'}}, {Login}");

        var snapshot = cluster.Translate().Snapshot;

        var name = Assert.Single(Assert.Single(snapshot.Ports[0].Listeners[0].Streams!).Policies!);
        Assert.True(snapshot.Policies[name].DeniesAll);
    }

    [Fact]
    public void Blocked_route_that_is_over_the_limit_keeps_a_guard()
    {
        cluster.Limits = new NamespaceLimits(cluster.FillNamespace().Limits.Bytes - 1);

        var result = cluster.AddForeignPolicy(Security, "login", $"{OnRoute}, {Login}").Translate();

        Assert.Equal([0, 0], result.Snapshot.Ports[0].Listeners[0].Rules.Select(rule => rule.Backends.Count));
    }

    [Theory]
    [InlineData(256, null)]
    [InlineData(257, Blocks)]
    public void Namespace_with_too_many_selectors_fails_closed(int count, string? reason)
    {
        for (var i = 0; i < count; i++)
            cluster.AddForeignPolicy(Security, $"p{i}", $"{OnLabel}, {Login}");

        var result = cluster.Translate();

        Assert.Equal(reason, FindCondition(result)?.Reason);
        Assert.Equal(reason is null, GetDeniedRules(result).Length == 0);
    }

    private static ObjectMeta Acknowledge(ObjectMeta metadata, string value) => metadata with
    {
        Annotations = new Dictionary<string, string> { [Annotations.AcknowledgeUnsupported] = value },
    };

    /// <summary>Returns PORT/INDEX for each rule that rejects all requests.</summary>
    private static string GetDeniedRules(TranslationResult result) => string.Join(' ',
        from port in result.Snapshot.Ports
        from rule in port.Listeners[0].Rules
        where EffectivePolicy.Create(result.Snapshot.Policies, port, port.Listeners[0], rule.Policies).DeniesAll
        orderby port.Port, rule.Index
        select $"{port.Port}/{rule.Index}");

    private static Condition? FindCondition(TranslationResult result) => Assert.Single(result.Routes[Admin]).Conditions
        .SingleOrDefault(condition => condition.Type == StatusConditions.ForeignPolicy);

    private void ModifyRoute(Func<ObjectMeta, ObjectMeta> change) =>
        cluster.Routes[0] = cluster.Routes[0] with { Metadata = change(cluster.Routes[0].Metadata) };

    private void SetParents(params ParentReference[] parents) =>
        cluster.Routes[0] = cluster.Routes[0] with { Spec = cluster.Routes[0].Spec with { ParentRefs = parents } };

    private TranslationChanges SetLabel(string value)
    {
        ModifyRoute(metadata => metadata with { Labels = new Dictionary<string, string> { ["login"] = value } });
        return new TranslationChanges { Objects = { [Admin] = cluster.Routes[0] } };
    }
}
