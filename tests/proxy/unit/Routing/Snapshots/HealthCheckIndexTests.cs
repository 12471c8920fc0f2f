using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Unit.Routing.Snapshots;

public sealed class HealthCheckIndexTests
{
    private readonly SnapshotAssembler assembler = new();
    private readonly HealthCheckIndex index = new();

    [Fact]
    public void Checks_follow_their_routes_policies_and_Gateways()
    {
        Assert.Empty(Apply([CreateGateway(), CreateRoute("one", "a/own"), CreatePolicy("a/own", null)]));
        Assert.Equal(["+one /own"], Apply([CreatePolicy("a/own", "/own")]));
        Assert.Equal(["+one /new", "-one /own"], Apply([CreatePolicy("a/own", "/new")]));
        Assert.Empty(Apply([CreateRoute("two")]));
        Assert.Contains("+two /shared", Apply([CreateGateway("a/shared"), CreatePolicy("a/shared", "/shared")]));
        Assert.Equal(["-one /new"], Apply([], CreateRoute("one").Key));
        Assert.Equal(["-two /shared"], Apply([], CreateGateway().Key));
    }

    [Fact]
    public void Change_does_not_visit_the_other_routes()
    {
        var routes = Enumerable.Range(0, 200).Select(number => CreateRoute($"r{number}"));
        Assert.Equal(200, Apply([CreateGateway("a/shared"), CreatePolicy("a/shared", "/"), .. routes]).Count);

        Assert.Equal(["+new /own"], Apply([CreateRoute("new", "a/own"), CreatePolicy("a/own", "/own")]));
    }

    private static SnapshotPart CreateGateway(params string[] policies) => new(
        new PartKey(PartKind.Gateway, "a/front"),
        [new GatewayPort("a/front", 80, 80, [new GatewayListener("http", "", [])]) { Policies = policies }]);

    private static SnapshotPart CreateRoute(string name, params string[] policies)
    {
        var rule = new HttpRule($"a/{name}", [""], [], [], [new WeightedBackend(name, 1, [])]) { Policies = policies };
        var route = new RoutePart(null, [new ListenerId("a/front", 80, "http")], [rule], []);
        return new SnapshotPart(new PartKey(PartKind.Route, name), Route: route);
    }

    private static SnapshotPart CreatePolicy(string name, string? path)
    {
        var check = path is null ? null : new HealthCheckRule(path, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        var policy = new ProxyPolicy { Upstream = new UpstreamRule { HealthCheck = check } };
        return new SnapshotPart(new PartKey(PartKind.Policy, name), Policy: policy);
    }

    private List<string> Apply(SnapshotPart[] parts, params PartKey[] removed)
    {
        Assert.True(assembler.TryApply(new SnapshotChange(assembler.Version, "next", parts, removed)));
        return
        [
            .. index.Update(assembler.Assemble())
                .Select(change => $"{(change.IsUsed ? '+' : '-')}{change.Target.Backend} {change.Target.Rule.Path}")
                .Order(StringComparer.Ordinal),
        ];
    }
}
