using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Routing;
using Clarion.Routing.Snapshots;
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
    [InlineData(true)]
    [InlineData(false)]
    public void Incremental_translation_matches_a_full_translation(bool hasVersions)
    {
        for (var seed = 0; seed < 8; seed++)
        {
            var random = new Random(seed);
            var cluster = new RoutingTestCluster();
            var translator = new Translator();
            cluster.CaCertificates[new("a", "ca")] = "PEM";
            cluster.BackendVersion = hasVersions ? new object() : null;
            var assembler = new SnapshotAssembler();
            assembler.TryApply(PartitionedSnapshot.Empty.FullUpdate);
            for (var step = 0; step < 60; step++)
            {
                for (var i = random.Next(4); i >= 0; i--)
                {
                    if (ApplyRandomChange(random, cluster) && hasVersions)
                        cluster.BackendVersion = new object();
                }

                var incremental = cluster.Translate(translator);
                var full = cluster.Translate();
                Assert.Equal(Serialize(full), Serialize(incremental));

                Assert.Equal(full.Parts.Version, incremental.Parts.Version);
                Assert.True(assembler.TryApply(RoundTrip(incremental.Parts.Delta)));
                Assert.Equal(Serialize(full.Snapshot), Serialize(assembler.Assemble()));
            }
        }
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

    /// <summary>Makes a random change to the objects.</summary>
    /// <returns>Whether the change affects backends.</returns>
    private static bool ApplyRandomChange(Random random, RoutingTestCluster cluster)
    {
        var changeKind = random.Next(8);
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
            case 5:
                cluster.Routes.RemoveAll(item => item.Metadata.Name == name);
                break;
            default:
                cluster.Routes.RemoveAll(item => item.Metadata.Name == name);
                cluster.AddRoute(
                    name, gateway, hostname.Length == 0 ? [] : [hostname],
                    CreateBackendRule($"n{random.Next(NameCount)}", $"/{random.Next(2)}"),
                    random.Next(3) == 0 ? "b" : "a",
                    random.Next(3));
                break;
        }

        Shuffle(random, cluster.Routes);
        Shuffle(random, cluster.Gateways);
        return changeKind is >= 1 and <= 4;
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
            .Select(item => $"{item.Key} {JsonSerializer.Serialize(item.Value, ApiJson.Default.GatewayStatus)}"),
        .. translation.Policies.OrderBy(item => item.Key)
            .Select(item => $"{item.Key} {JsonSerializer.Serialize(item.Value, ApiJson.Default.PolicyStatus)}"),
        .. translation.Routes.OrderBy(item => item.Key.Key).Select(item => JsonSerializer.Serialize(
            new RouteStatus(item.Value), ApiJson.Default.RouteStatus)),
    ]);
}
