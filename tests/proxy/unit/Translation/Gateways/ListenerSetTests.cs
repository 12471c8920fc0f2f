using Clarion.Api.Gateways;
using Clarion.Api.Meta;

namespace Clarion.Tests.Unit.Translation.Gateways;

/// <summary>Tests ListenerSets, which add listeners to a Gateway that another team owns.</summary>
public sealed class ListenerSetTests
{
    private readonly RoutingTestCluster cluster =
        new RoutingTestCluster().AddService("web", "10.0.0.1").AddGateway("front", "80 a.example");

    [Theory]
    [InlineData(null, "a", "False NotAllowed")]
    [InlineData("None", "a", "False NotAllowed")]
    [InlineData("Same", "a", "True Accepted")]
    [InlineData("Same", "b", "False NotAllowed")]
    [InlineData("Selector", "b", "True Accepted")]
    [InlineData("Selector", "c", "False NotAllowed")]
    [InlineData("All", "c", "True Accepted")]
    public void Gateway_accepts_ListenerSets_according_to_allowedListeners(
        string? allowedFrom, string ns, string expected)
    {
        AllowListenersFrom(allowedFrom);
        AddListenerSet("extra", ns, 0, "b.example");
        var translation = cluster.Translate();
        var accepted = translation.ListenerSets[new ObjectKey(ns, "extra")].Conditions![0];
        Assert.Equal(expected, $"{accepted.Status} {accepted.Reason}");
        Assert.Equal(
            expected.StartsWith('T') ? 2 : 1, Assert.Single(translation.Snapshot.Ports).Listeners.Count);
        int? expectedAttached = null;
        if (allowedFrom is not null)
            expectedAttached = expected.StartsWith('T') ? 1 : 0;
        Assert.Equal(expectedAttached, translation.Gateways[new ObjectKey("a", "front")].AttachedListenerSets);
    }

    [Fact]
    public void Listener_conflicts_when_the_Gateway_or_an_older_ListenerSet_has_its_hostname()
    {
        AllowListenersFrom("All");
        AddListenerSet("newer", "a", 0, "b.example", "c.example");
        AddListenerSet("older", "a", 1, "a.example", "b.example");
        AddListenerSet("conflicting", "a", 0, "a.example");
        var sets = cluster.Translate().ListenerSets;
        Assert.Equal(["HostnameConflict", "Accepted"], GetListenerReasons(sets[new ObjectKey("a", "older")]));
        Assert.Equal(["HostnameConflict", "Accepted"], GetListenerReasons(sets[new ObjectKey("a", "newer")]));
        Assert.Equal("ListenersNotValid", sets[new ObjectKey("a", "conflicting")].Conditions![0].Reason);
    }

    [Fact]
    public void Route_attaches_to_the_Gateway_or_ListenerSet_in_each_parentRef()
    {
        AllowListenersFrom("Same");
        AddListenerSet("extra", "a", 0, "b.example");
        cluster.AddRoute("www", "front", [], RoutingTestCluster.CreateBackendRule("web"));
        cluster.Routes[0] = cluster.Routes[0] with
        {
            Spec = cluster.Routes[0].Spec
                with { ParentRefs = [new ParentReference("extra", Kind: "ListenerSet"), new ParentReference("front")] },
        };
        var translation = cluster.Translate();
        Assert.Equal(
            ["ListenerSet True", "Gateway True"],
            translation.Routes[new("HTTPRoute", new ObjectKey("a", "www"))]
                .Select(parent => $"{parent.ParentRef.Kind} {parent.Conditions[0].Status}"));
        Assert.Equal(1, translation.ListenerSets[new ObjectKey("a", "extra")].Listeners![0].AttachedRoutes);
        Assert.Equal(1, translation.Gateways[new ObjectKey("a", "front")].Listeners![0].AttachedRoutes);
    }

    private static IEnumerable<string?> GetListenerReasons(ListenerSetStatus set) =>
        set.Listeners!.Select(listener => listener.Conditions[0].Reason);

    private void AllowListenersFrom(string? allowedFrom) => cluster.Gateways[0] = cluster.Gateways[0] with
    {
        Spec = cluster.Gateways[0].Spec with
        {
            AllowedListeners = allowedFrom is null ? null : new(new RouteNamespaces(allowedFrom, new LabelSelector
            {
                MatchLabels = new Dictionary<string, string> { ["name"] = "b" },
            })),
        },
    };

    private void AddListenerSet(string name, string ns, int ageDays, params string[] hostnames) =>
        cluster.ListenerSets.Add(new ListenerSet
        {
            Metadata = new ObjectMeta
            {
                Namespace = ns, Name = name, CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(-ageDays),
            },
            Spec = new ListenerSetSpec
            {
                ParentRef = new ParentReference("front", Namespace: "a"),
                Listeners =
                [
                    .. hostnames.Select((host, number) => new Listener
                    {
                        Name = $"s{number}", Port = 80, Protocol = "HTTP", Hostname = host,
                    }),
                ],
            },
        });
}
