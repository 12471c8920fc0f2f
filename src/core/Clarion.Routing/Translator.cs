using Clarion.Api.Gateways;
using Clarion.Routing.Attachment;
using Clarion.Routing.Backends;
using Clarion.Routing.Budgets;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing;

/// <summary>
/// Translates Gateway API objects into a routing snapshot for the proxies and a desired status for each object.
/// </summary>
/// <remarks>
/// <para>A translation has these steps:</para>
/// <list type="number">
/// <item>Select the Gateways of Clarion's classes, and reject those that are over budget
/// (<see cref="GatewayAdmission"/>). Validate their settings, listeners, ListenerSets and certificates
/// (<see cref="GatewayState"/>, <see cref="ListenerState"/>).</item>
/// <item>Find the listeners that allow each route (<see cref="RouteState"/>), and reject the routes that are over
/// budget (<see cref="RouteLedger"/>).</item>
/// <item>Validate the rules of the remaining routes (<see cref="Rules.RuleReader"/>), resolve their backends
/// (<see cref="BackendResolver"/>) and attach them.</item>
/// <item>Collect the ports, endpoints and certificates into a <see cref="RoutingSnapshot"/>, and build the statuses.
/// </item>
/// </list>
/// <para>It maintains these invariants:</para>
/// <list type="bullet">
/// <item>It does no I/O. The result depends neither on the order of the objects nor on earlier translations.</item>
/// <item>A reference to a Service, Secret or ConfigMap in another namespace requires a ReferenceGrant
/// (<see cref="ReferenceGrantValidator"/>).</item>
/// <item>Invalid source ranges, external authorization or CA certificates fail closed: the affected traffic is
/// rejected instead of being served without the check.</item>
/// <item>Invalid configuration is reported in a condition (<see cref="Reasons.RoutingError"/>), not thrown.</item>
/// </list>
/// <para>An instance caches routes and backends between calls and is not thread-safe.</para>
/// </remarks>
public sealed class Translator
{
    /// <summary>The <c>spec.controllerName</c> of the GatewayClasses that Clarion manages.</summary>
    public const string ControllerName = Api.Vocabulary.ControllerNames.Gateway;

    internal const string Group = "gateway.networking.k8s.io";

    private RouteCache routeCache = new(NamespaceBudgets.Default);
    private BackendResolver? backends;
    private PartitionedSnapshot snapshot = PartitionedSnapshot.Empty;

    /// <summary>Translates the objects once, without a cache.</summary>
    public static TranslationResult Translate(GatewayObjects objects) => new Translator().Update(objects);

    /// <summary>
    /// Translates the objects, and reuses the routes and backends that are unchanged since the previous call.
    /// </summary>
    public TranslationResult Update(GatewayObjects objects)
    {
        ArgumentNullException.ThrowIfNull(objects);
        objects = GatewayAdmission.Apply(objects);
        if (routeCache.Ledger.Budgets != objects.Budgets)
        {
            routeCache = new RouteCache(objects.Budgets);
            backends = null;
        }

        if (backends is null || !backends.IsValidFor(objects))
            backends = new BackendResolver(objects, backends);
        foreach (var policy in backends.Policies)
            policy.ClearAncestors();
        var gateways = GetManagedGateways(objects).OrderBy(gateway => gateway.Metadata.Key)
            .ToDictionary(gateway => gateway.Metadata.Key, gateway => new GatewayState(gateway, objects, backends));
        var parts = new List<SnapshotPart>();
        var (routes, usedBackends) = AttachRoutes(objects, new RouteParents(gateways), parts);
        foreach (var gateway in gateways.Values)
            AddAuthBackends(gateway, usedBackends);
        var ports = gateways.Values.SelectMany(gateway => gateway.Ports).ToList();
        parts.AddRange(ports.GroupBy(port => port.Gateway).Select(
            group => new SnapshotPart(new PartKey(PartKind.Gateway, group.Key), [.. group])));
        parts.AddRange(gateways.Values.SelectMany(gateway => gateway.Certificates)
            .DistinctBy(certificate => certificate.Name)
            .Select(entry => new SnapshotPart(new(PartKind.Certificate, entry.Name), Certificate: entry.Value)));
        foreach (var (name, backend) in usedBackends)
        {
            parts.Add(new SnapshotPart(new PartKey(PartKind.Endpoints, name), Endpoints: backends.GetEndpoints(name)));
            if (backend.Tls is not null)
                parts.Add(new SnapshotPart(new PartKey(PartKind.BackendTls, name), BackendTls: backend.Tls));
        }

        snapshot = snapshot.ReplaceAll(parts);
        return new TranslationResult(
            snapshot, GetManagedClasses(objects),
            gateways.ToImmutableDictionary(gateway => gateway.Key, gateway => gateway.Value.Status),
            gateways.ToImmutableDictionary(gateway => gateway.Key, gateway => gateway.Value.ExposedPorts),
            gateways.Values.SelectMany(gateway => gateway.ListenerSetStatuses).ToImmutableDictionary(),
            routes,
            backends.Policies.ToImmutableDictionary(policy => policy.Key, policy => policy.Status),
            ports.DistinctBy(port => (port.Gateway, port.Port))
                .ToDictionary(port => (port.Gateway, port.Port), port => port.ProxyPort));
    }

    /// <summary>Returns the Gateways whose class Clarion manages.</summary>
    public static IEnumerable<Gateway> GetManagedGateways(GatewayObjects objects)
    {
        ArgumentNullException.ThrowIfNull(objects);
        var classNames = GetManagedClasses(objects).Select(entry => entry.Metadata.Name).ToHashSet(
            StringComparer.Ordinal);
        return objects.Gateways.Where(gateway => classNames.Contains(gateway.Spec.GatewayClassName));
    }

    private static ImmutableArray<GatewayClass> GetManagedClasses(GatewayObjects objects) =>
        [.. objects.Classes.Where(entry => entry.Spec.ControllerName == ControllerName)];

    private static void AddAuthBackends(GatewayState gateway, Dictionary<string, Backend> usedBackends)
    {
        foreach (var backend in gateway.AuthBackends)
        {
            foreach (var policy in backend.Policies)
                policy.AddAncestor(gateway.Key);
            if (backend.Name is { } name)
                usedBackends.TryAdd(name, backend);
        }
    }

    /// <returns>The status of each route, and the routes' backends by name.</returns>
    private (Dictionary<RouteId, ImmutableArray<RouteParentStatus>> Routes, Dictionary<string, Backend> UsedBackends)
        AttachRoutes(GatewayObjects objects, RouteParents parents, List<SnapshotPart> parts)
    {
        var states = routeCache.Update(objects.Routes, parents, backends!);
        var routes = new Dictionary<RouteId, ImmutableArray<RouteParentStatus>>(states.Count);
        var usedBackends = new Dictionary<string, Backend>(StringComparer.Ordinal);
        foreach (var state in states)
            state.FindListeners(parents, objects, routeCache.Ledger);
        routeCache.Ledger.Settle();
        foreach (var state in states)
        {
            routes.Add(state.Id, state.Attach(routeCache.Ledger.FindRejection(state.Id)));
            if (state.Part is { } part)
                parts.Add(part);
            foreach (var backend in state.Backends)
                usedBackends.TryAdd(backend.Name!, backend);
        }

        return (routes, usedBackends);
    }
}
