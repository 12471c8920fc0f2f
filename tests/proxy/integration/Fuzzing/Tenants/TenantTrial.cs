using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Matching;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>Does the work of a controller and a proxy for one tenant on the current thread.</summary>
internal sealed class TenantTrial
{
    /// <summary>The maximum size of an object's status. etcd stores at most 1.5 MiB for an object.</summary>
    private const int MaxStatusBytes = 256 * 1024;

    private const int VictimPortCount = 5;

    private static readonly ObjectKey VictimKey = new("victim", "app-0");

    private static readonly Lazy<string> UndisturbedVictim =
        new(() => new TenantTrial(new JsonObject(), NamespaceLimits.None).DescribeVictim());

    private readonly TenantCluster cluster;
    private readonly SnapshotAssembler assembler = new();
    private readonly CertificateCache certificates = new();
    private readonly BackendCache backends = new(TimeProvider.System);
    private ServedSnapshot? served;

    public TenantTrial(JsonNode tenant, NamespaceLimits limits)
    {
        cluster = new TenantCluster(tenant, limits);
        var translator = new Translator();
        TranslationCost = Cost.Measure(() => Result = translator.Update(cluster.Objects));
        ProxyCost = Cost.Measure(() =>
        {
            Apply(Result.Parts.FullUpdate);
            FindRules("h0.hostile.example", $"/0{new string('a', 8_000)}");
        });
        var changes = cluster.ChangeVictim();
        Apply(translator.Update(cluster.Objects, changes).Parts.Delta);
        Result = translator.Update(cluster.Objects);
    }

    public Cost TranslationCost { get; }

    /// <summary>The cost for a proxy to receive and apply the snapshot, and to match a long request.</summary>
    public Cost ProxyCost { get; }

    /// <summary>The result of the last translation.</summary>
    public TranslationResult Result { get; private set; } = null!;

    /// <inheritdoc cref="TenantCluster.Bytes"/>
    public long Bytes => cluster.Bytes;

    /// <summary>Asserts everything that does not depend on a measurement.</summary>
    public void AssertIsolation()
    {
        Assert.Equal(UndisturbedVictim.Value, DescribeVictim());
        Assert.True(assembler.Version == Result.Parts.Version, "The incremental and the full translation differ.");
        Assert.Empty(assembler.Errors);

        // The victim, the tenant and its accomplice can add ports to each other's Gateways.
        var portCount = Result.Ports.Values.Sum(ports => ports.DistinctBy(port => port.Number).Count());
        Assert.InRange(portCount, 0, VictimPortCount + (2L * cluster.Objects.Limits.Ports));

        var statuses = Result.Routes.Values.Select(parents => (object)new RouteStatus(parents))
            .Concat(Result.Gateways.Values).Concat(Result.ListenerSets.Values).Concat(Result.Policies.Values)
            .Concat(Result.TrafficPolicies.Values.Select(report => report.Status));
        Assert.InRange(statuses.Max(status => Serialize(status).Length), 1, MaxStatusBytes);
    }

    private static string Serialize(object value) =>
        JsonSerializer.Serialize(value, value.GetType(), RoutingApiJson.Default);

    private void Apply(SnapshotChange change)
    {
        var message = JsonSerializer.SerializeToUtf8Bytes(change, SnapshotJson.Default.SnapshotChange);
        Assert.True(assembler.TryApply(JsonSerializer.Deserialize(message, SnapshotJson.Default.SnapshotChange)!));
        served = new ServedSnapshot(assembler.Assemble(), certificates, backends, served);
    }

    /// <summary>Matches a request on port 80 of the victim's Gateways and IngressClass.</summary>
    private List<HttpRule?> FindRules(string host, string target)
    {
        var request = new DefaultHttpContext().Request;
        request.Method = "GET";
        request.Headers.Host = host;
        request.Headers["app-0"] = target;
        int?[] gatewayPorts =
            [Result.FindProxyPort(VictimKey, 80), Result.FindProxyPort(VictimKey with { Name = "private" }, 80)];
        int?[] classPorts = [Result.Ingresses.Classes["clarion"].ProxyPorts[80]];
        var ports = host switch
        {
            TenantCluster.RouteHost => gatewayPorts,
            TenantCluster.IngressHost => classPorts,
            _ => [.. gatewayPorts, .. classPorts],
        };
        return
        [
            .. ports.Select(port => served!.FindPort(port!.Value)!.Value.Table.Find(
                new RoutableRequest(request, target, request.Headers), new MatchMeter(RuleSelector.MaxInlineSteps))),
        ];
    }

    private string DescribeVictim()
    {
        var rules = (
            from host in new[] { TenantCluster.RouteHost, TenantCluster.IngressHost }
            from path in new[] { "/", "/0", "/0/a", "/.well-known/acme-challenge/0" }
            from rule in FindRules(host, path)
            select rule).ToList();
        Assert.All(rules, rule => Assert.Equal("victim/app-after:80", rule?.Backends.SingleOrDefault()?.Name));
        var listeners = Result.Ingresses.Classes["clarion"].ProxyPorts.OrderBy(entry => entry.Key)
            .Select(entry => served!.FindPort(entry.Value)!.Value.Table.FindListener(TenantCluster.IngressHost)!);
        return string.Join(
            '\n',
            Serialize(new RouteStatus(Result.Routes[new ResourceId("HTTPRoute", VictimKey)])),
            Serialize(Result.Gateways[VictimKey with { Name = "private" }]),
            JsonSerializer.Serialize([.. rules.OfType<HttpRule>()], SnapshotJson.Default.IReadOnlyListHttpRule),
            JsonSerializer.Serialize([.. listeners], SnapshotJson.Default.IReadOnlyListGatewayListener),
            string.Join(',', assembler.Assemble().Endpoints["victim/app-after:80"]));
    }
}
