using System.Text.Json;
using Clarion.GatewayController;
using Clarion.Routing.Distribution;
using Clarion.Translation.Results;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests that the errors of an older proxy are attributed to the objects that they affect.</summary>
public sealed class ProxyErrorEventTests : AnnotationTest
{
    [Fact]
    public void Unknown_access_control_causes_Events_for_its_policy_its_Ingress_and_the_class()
    {
        PutSite();
        Put("a/api", "Prefix /api api");
        Cluster.PutPolicy("a/login", "api", "sourceRanges: {allow: [10.0.0.0/8]}");
        var json = JsonSerializer.Serialize(Cluster.Translate().Parts.FullUpdate, SnapshotJson.Default.SnapshotChange)
            .Replace("sourceRanges", "oidc", StringComparison.Ordinal);
        var proxy = new SnapshotAssembler();
        proxy.TryApply(JsonSerializer.Deserialize(json, SnapshotJson.Default.SnapshotChange)!);
        var stale = proxy.Errors.Select(
            error => new StaleProxy("p", StaleCause.PartiallyApplied, error.Message, error.Subject));

        var events = ProxyErrorEvents.Find(new ProxyHealth([.. stale], IsComplete: true), Cluster.Informers).ToList();

        Assert.Equal(
            ["Ingress api", "TrafficPolicy login", "IngressClass clarion"],
            events.Select(entry => $"{entry.Target.Kind} {entry.Target.Name}"));
        Assert.All(events, entry => Assert.Contains("policy.oidc", entry.Problem.Message, StringComparison.Ordinal));
    }
}
