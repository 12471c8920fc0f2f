using System.Runtime.CompilerServices;
using System.Text.Json;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation;

/// <summary>
/// Tests that incremental translation and snapshot deltas give the same result as a full translation.
/// </summary>
public sealed class IncrementalTranslationTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(20_000)]
    [InlineData(45_000)]
    [InlineData(100_000)]
    public void Incremental_translation_matches_a_full_translation(int? maxBytes) =>
        Prop.ForAll(Arb.From(Gen.Choose(0, int.MaxValue)), seed =>
        {
            var editor = new RandomEditor(seed, maxBytes);
            var translator = new Translator();
            var proxy = new SnapshotAssembler();
            proxy.TryApply(editor.Cluster.Translate(translator).Parts.FullUpdate);
            for (var step = 0; step < 80; step++)
            {
                var changes = new TranslationChanges();
                foreach (var (kind, key, version) in editor.Edit())
                    changes.Add(kind, key, version);

                var incremental = editor.Cluster.Translate(translator, changes);
                var full = editor.Cluster.Translate();

                Assert.Equal(RandomEditor.Describe(full), RandomEditor.Describe(incremental));
                Assert.Equal(full.Parts.Version, incremental.Parts.Version);
                Assert.Equal(full.ValidUntil, incremental.ValidUntil);
                if (proxy.Version != incremental.Parts.Version)
                    Assert.True(proxy.TryApply(RoundTrip(incremental.Parts.Delta)));
                Assert.Equal(Serialize(full.Snapshot), Serialize(proxy.Assemble()));
            }
        }).Verify(cases: 5);

    [Theory]
    [InlineData("Secret")]
    [InlineData("HTTPRoute")]
    [InlineData("Service")]
    [InlineData("TrafficPolicy")]
    public void Cost_of_a_change_does_not_depend_on_the_number_of_ListenerSets(string kind) =>
        Assert.InRange(MeasureChangeAmongSets(kind, 1_000), 1, 2 * MeasureChangeAmongSets(kind, 20));

    [Fact]
    public void Renewal_of_a_shared_certificate_translates_none_of_its_routes()
    {
        var cluster = CreateSets(1);
        var translator = new Translator();
        var before = cluster.Translate(translator);

        cluster.Certificates[new("a", "s0")] = new TlsCertificate("renewed", "key");
        var after = cluster.Translate(translator, new TranslationChanges().Add("Secret", new ObjectKey("a", "s0")));

        Assert.Equal("renewed", Assert.Single(after.Parts.Delta.Parts).Certificate!.Chain);
        Assert.Same(before.Routes, after.Routes);
        Assert.Same(before.ListenerSets, after.ListenerSets);
    }

    [Fact]
    public void Deleted_objects_are_released()
    {
        var translator = new Translator();
        var cluster = CreateSets(20);
        var references = TranslateAndDeleteAll(cluster, translator);

        GC.Collect();

        Assert.All(references, reference => Assert.Null(reference.Target));
        GC.KeepAlive(translator);
    }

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
            var id = new ResourceId("HTTPRoute", route.Metadata.Key);
            routeBytes += Measure(new TranslationChanges { Objects = { [id] = route } });

            // The number of endpoints changes too, which must not affect the routes.
            cluster.AddService("web", $"10.0.1.{i}");
            endpointBytes += Measure(new TranslationChanges().Add("EndpointSlice", new ObjectKey("a", "web")));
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

    /// <summary>Creates ListenerSets that each have a certificate, a Service, a route and a policy for it.</summary>
    private static RoutingTestCluster CreateSets(int count)
    {
        var cluster = new RoutingTestCluster().AddGateway("front", "80")
            .ModifyGateway(spec => spec with { AllowedListeners = new(new RouteNamespaces("All")) });
        foreach (var name in Enumerable.Range(0, count).Select(i => $"s{i}"))
        {
            cluster.Certificates[new("a", name)] = new TlsCertificate(name, "key");
            var tls = new ListenerTls(CertificateRefs: [new SecretObjectReference(name)]);
            var listener = new Listener { Name = "https", Port = 443, Protocol = "HTTPS", Hostname = name, Tls = tls };
            cluster.ListenerSets.Add(new ListenerSet
            {
                Metadata = new ObjectMeta { Namespace = "a", Name = name },
                Spec = new ListenerSetSpec { ParentRef = new ParentReference("front"), Listeners = [listener] },
            });
            cluster.AddService(name, "10.0.0.1").AddRoute(name, name, [], CreateBackendRule(name))
                .AddTrafficPolicy(name, "'sourceRanges': {'allow': ['10.0.0.0/8']}", $"HTTPRoute/{name}");
            var route = cluster.Routes[^1];
            var parent = new ParentReference(name, Kind: "ListenerSet");
            cluster.Routes[^1] = route with { Spec = route.Spec with { ParentRefs = [parent] } };
        }

        return cluster;
    }

    /// <summary>Returns the bytes that the translator allocates for a change to one object.</summary>
    private static long MeasureChangeAmongSets(string kind, int count)
    {
        var cluster = CreateSets(count);
        var translator = new Translator();
        cluster.Translate(translator);
        var key = new ObjectKey("a", "s0");
        var (route, policy) = (cluster.Routes[0], cluster.TrafficPolicies[0]);
        cluster.Certificates[key] = new TlsCertificate("renewed", "key");
        cluster.RemoveService("s0");
        var changes = new TranslationChanges().Add(kind, key, kind switch
        {
            "HTTPRoute" => route with { Spec = route.Spec with { Rules = [CreateBackendRule("s1")] } },
            "TrafficPolicy" => policy with { Spec = policy.Spec with { SourceRanges = null } },
            _ => null,
        });

        var before = GC.GetAllocatedBytesForCurrentThread();
        var result = cluster.Translate(translator, changes);
        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.NotEmpty(result.Parts.Delta.Parts);
        return bytes;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static List<WeakReference> TranslateAndDeleteAll(RoutingTestCluster cluster, Translator translator)
    {
        cluster.Translate(translator);
        var objects = cluster.CreateGatewayObjects();
        var changes = new TranslationChanges();
        var references = new List<WeakReference>();
        foreach (var (index, set) in cluster.ListenerSets.Index())
        {
            var key = set.Metadata.Key;
            object[] items =
            [
                set, cluster.Routes[index], cluster.TrafficPolicies[index], objects.FindService(key)!,
                cluster.Certificates[key], objects.GetEndpointSlices(key).Single(),
            ];
            references.AddRange(items.Select(item => new WeakReference(item)));
            cluster.RemoveService(key.Name);

            // The Services and Secrets are not listed, so only the loss of their last user can release them.
            changes.Add("ListenerSet", key).Add("HTTPRoute", key).Add("TrafficPolicy", key);
        }

        cluster.ListenerSets.Clear();
        cluster.Routes.Clear();
        cluster.TrafficPolicies.Clear();
        cluster.Certificates.Clear();
        cluster.Translate(translator, changes);
        return references;
    }

    /// <summary>Serializes and deserializes a change, to simulate sending it to a proxy.</summary>
    private static SnapshotChange RoundTrip(SnapshotChange change) => JsonSerializer.Deserialize(
        JsonSerializer.Serialize(change, SnapshotJson.Default.SnapshotChange), SnapshotJson.Default.SnapshotChange)!;

    private static string Serialize(RoutingSnapshot snapshot) =>
        JsonSerializer.Serialize(snapshot, SnapshotJson.Default.RoutingSnapshot);
}
