using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Routing.RoutingTestCluster;

namespace Clarion.Tests.Unit.Routing;

/// <summary>
/// Tests that incremental translation and snapshot deltas give the same result as a full translation.
/// </summary>
public sealed class IncrementalTranslationTests
{
    private const int NameCount = 6;

    private static readonly string[] Hostnames = ["", "a.example", "b.example", "*.example", "c.test"];

    [Theory]
    [InlineData(null)]
    [InlineData(7_000)]
    [InlineData(12_000)]
    [InlineData(25_000)]
    public void Incremental_translation_matches_a_full_translation(int? maxBytes) =>
        Prop.ForAll(Arb.From(Gen.Choose(0, int.MaxValue)), seed =>
        {
            var random = new Random(seed);
            var cluster = new RoutingTestCluster { Limits = maxBytes is { } bytes ? new(bytes) : NamespaceLimits.None };
            cluster.AddGateway("g0", "80").CaCertificates[new("a", "ca")] = "PEM";
            for (var i = 1; i < NameCount; i++)
                cluster.AddService($"n{i}", "10.0.0.1");
            var translator = new Translator();
            var previous = cluster.Translate(translator);
            var proxy = new SnapshotAssembler();
            proxy.TryApply(previous.Parts.FullUpdate);
            for (var step = 0; step < 50; step++)
            {
                var changes = new TranslationChanges();
                var needsFullTranslation = false;
                for (var i = random.Next(3); i >= 0; i--)
                    needsFullTranslation |= ApplyRandomChange(random, cluster, changes);

                var incremental = cluster.Translate(translator, needsFullTranslation ? null : changes);
                var full = cluster.Translate();
                Assert.Equal(Serialize(full), Serialize(incremental));
                Assert.Equal(full.Parts.Version, incremental.Parts.Version);
                Assert.True(proxy.TryApply(RoundTrip(incremental.Parts.Delta)));
                Assert.Equal(Serialize(full.Snapshot), Serialize(proxy.Assemble()));
                AssertChangedRoutesAreLogged(previous, incremental);
                previous = incremental;
            }
        }).Verify(cases: 5);

    [Fact]
    public void Cost_of_a_route_or_endpoint_change_does_not_depend_on_the_number_of_routes()
    {
        var few = MeasureChanges(100);
        var many = MeasureChanges(5_000);

        // The immutable trees grow with the logarithm of their size.
        Assert.InRange(many.RouteBytes, 1, few.RouteBytes * 3 / 2);
        Assert.InRange(many.EndpointBytes, 1, few.EndpointBytes * 3 / 2);
    }

    [Fact]
    public void Delta_contains_only_the_changed_routes()
    {
        var cluster = new RoutingTestCluster().AddService("web", "10.0.0.1").AddGateway("front", "80", "81");
        var translator = new Translator();
        for (var i = 0; i < 300; i++)
            cluster.AddRoute($"r{i}", "front", [$"{i}.example"], CreateBackendRule("web"), ageDays: 300 - i);
        cluster.Translate(translator);
        cluster.Routes.RemoveAt(7);
        cluster.Routes[200] = cluster.Routes[200] with { Spec = cluster.Routes[200].Spec with { Hostnames = ["x"] } };
        // A new generation with the same spec produces no delta.
        var unchangedRoute = cluster.Routes[100];
        cluster.Routes[100] = unchangedRoute with { Metadata = unchangedRoute.Metadata with { Generation = 8 } };
        var delta = cluster.Translate(translator).Parts.Delta;
        Assert.Equal(["x"], Assert.Single(delta.Parts).Route!.Rules[0].Hostnames);
        Assert.Equal("a/r7 (HTTPRoute)", Assert.Single(delta.Removed).Name);
    }

    [Fact]
    public void Rule_is_sent_and_built_once_for_all_listeners_and_hostnames()
    {
        var marker = $"/{new string('m', 100)}";
        var cluster = new RoutingTestCluster().AddService("web", "10.0.0.1")
            .AddGateway("front", [.. Enumerable.Range(0, 64).Select(i => $"{80 + (i % 2)} *.h{i}.example")])
            .AddRoute("www", "front", ["*.example", "a.h0.example"], CreateBackendRule("web", marker));
        var update = cluster.Translate().Parts.FullUpdate;
        Assert.Equal(1, JsonSerializer.Serialize(update, SnapshotJson.Default.SnapshotChange).AsSpan().Count(marker));

        var assembler = new SnapshotAssembler();
        assembler.TryApply(RoundTrip(update));
        var rules = assembler.Assemble().Ports.SelectMany(port => port.Listeners).SelectMany(item => item.Rules);
        Assert.Equal(64, rules.Count());
        Assert.Single(rules.Distinct(ReferenceEqualityComparer.Instance));
    }

    /// <summary>Returns the bytes that the translator allocates for ten changes of each kind.</summary>
    private static (long RouteBytes, long EndpointBytes) MeasureChanges(int routeCount)
    {
        var cluster = new RoutingTestCluster().AddService("web", "10.0.0.1").AddGateway("front", "80");
        for (var i = 0; i < routeCount; i++)
            cluster.AddRoute($"r{i}", "front", [$"{i}.example"], CreateBackendRule("web"));
        var translator = new Translator();
        cluster.Translate(translator);
        var routeBytes = 0L;
        var endpointBytes = 0L;
        for (var i = 0; i < 10; i++)
        {
            var route = cluster.Routes[i] with { Spec = cluster.Routes[i].Spec with { Hostnames = ["x"] } };
            cluster.Routes[i] = route;
            var id = new RouteId("HTTPRoute", route.Metadata.Key);
            routeBytes += Measure(new TranslationChanges { Routes = { [id] = route } });

            // The number of endpoints changes too, which affects the budget of every route.
            cluster.AddService("web", $"10.0.1.{i}");
            endpointBytes += Measure(new TranslationChanges { EndpointServices = { new ObjectKey("a", "web") } });
        }

        return (routeBytes, endpointBytes);

        long Measure(TranslationChanges changes)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var result = cluster.Translate(translator, changes);
            var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Single(result.Parts.Delta.Parts);
            return bytes;
        }
    }

    private static void AssertChangedRoutesAreLogged(TranslationResult before, TranslationResult after)
    {
        if (after.RouteChanges.FindChangedSince(before.RouteChanges) is not { } logged)
            return;
        Assert.All(
            before.Routes.Keys.Union(after.Routes.Keys).Except(logged),
            id => Assert.True(before.Routes[id] == after.Routes[id]));
    }

    /// <summary>Makes a random change to the objects, and records it if it affects a route or endpoints.</summary>
    /// <returns>Whether the change needs a full translation.</returns>
    private static bool ApplyRandomChange(Random random, RoutingTestCluster cluster, TranslationChanges changes)
    {
        var changeKind = random.Next(30);
        var name = $"n{random.Next(NameCount)}";
        var gateway = $"g{random.Next(3)}";
        var hostname = Hostnames[random.Next(Hostnames.Length)];
        switch (changeKind)
        {
            case 0:
                cluster.Gateways.RemoveAll(item => item.Metadata.Name == gateway);
                break;
            case 1:
                cluster.Gateways.RemoveAll(item => item.Metadata.Name == gateway);
                cluster.AddGateway(
                    gateway, new AllowedRoutes(new RouteNamespaces(random.Next(2) == 0 ? "All" : "Same")),
                    "80", $"80 {hostname}", "81");
                break;
            case 2:
                cluster.RemoveService(name);
                break;
            case 3:
                cluster.RemoveService(name).AddService(name, $"10.0.0.{random.Next(3)}", "10.0.1.1");
                break;
            case 4:
                cluster.Policies.RemoveAll(item => item.Metadata.Name == name);
                if (random.Next(2) == 0)
                    cluster.Policies.Add(CreatePolicy(name, random.Next(2) == 0 ? "ca" : "none"));
                break;
            case < 12:
                cluster.ReplaceEndpoints(name, [.. Enumerable.Range(0, random.Next(4)).Select(i => $"10.0.2.{i}")]);
                changes.EndpointServices.Add(new ObjectKey("a", name));
                break;
            default:
                ChangeRoute(random, cluster, changes, name, gateway, hostname);
                break;
        }

        Shuffle(random, cluster.Routes);
        Shuffle(random, cluster.Gateways);
        return changeKind <= 4;
    }

    /// <summary>Deletes, creates or replaces a route.</summary>
    private static void ChangeRoute(
        Random random, RoutingTestCluster cluster, TranslationChanges changes, string name, string gateway, string host)
    {
        var id = new RouteId("HTTPRoute", new ObjectKey(random.Next(4) == 0 ? "b" : "a", name));
        cluster.Routes.RemoveAll(item => item.Metadata.Key == id.Key);
        changes.Routes[id] = null;
        if (random.Next(4) == 0)
            return;
        var parent = random.Next(2) == 0 ? "g0" : gateway;
        cluster.AddRoute(
            name, parent, host.Length == 0 ? [] : [host],
            CreateBackendRule($"n{random.Next(NameCount)}", $"/{random.Next(2)}"), id.Key.Namespace, random.Next(3));
        changes.Routes[id] = cluster.Routes[^1];
    }

    private static BackendTlsPolicy CreatePolicy(string service, string caName) => new()
    {
        Metadata = new() { Namespace = "a", Name = service },
        Spec = new BackendTlsPolicySpec()
        {
            TargetRefs = [new PolicyTargetReference("", "Service", service)],
            Validation = new BackendTlsValidation
            {
                Hostname = "pod",
                CaCertificateRefs = [new CaCertificateReference(caName, "", "ConfigMap")],
            },
        },
    };

    /// <summary>Serializes and deserializes a change, to simulate sending it to a proxy.</summary>
    private static SnapshotChange RoundTrip(SnapshotChange change) => JsonSerializer.Deserialize(
        JsonSerializer.Serialize(change, SnapshotJson.Default.SnapshotChange), SnapshotJson.Default.SnapshotChange)!;

    private static string Serialize(RoutingSnapshot snapshot) =>
        JsonSerializer.Serialize(snapshot, SnapshotJson.Default.RoutingSnapshot);

    private static string Serialize(TranslationResult translation) => string.Join('\n',
    [
        Serialize(translation.Snapshot),
        .. translation.Gateways.OrderBy(item => item.Key)
            .Select(item => $"{item.Key} {JsonSerializer.Serialize(item.Value, RoutingApiJson.Default.GatewayStatus)}"),
        .. translation.Policies.OrderBy(item => item.Key)
            .Select(item => $"{item.Key} {JsonSerializer.Serialize(item.Value, RoutingApiJson.Default.PolicyStatus)}"),
        .. translation.Routes.OrderBy(item => item.Key.Key).Select(item => JsonSerializer.Serialize(
            new RouteStatus(item.Value), RoutingApiJson.Default.RouteStatus)),
        .. from kind in (string[])["Gateway", "HTTPRoute", "BackendTLSPolicy"]
           from name in Enumerable.Range(0, NameCount).SelectMany(index => (string[])[$"g{index}", $"n{index}"])
           from diagnostic in translation.GetDiagnostics(kind, new ObjectKey("a", name))
           select diagnostic.ToString(),
    ]);
}
