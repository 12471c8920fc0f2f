using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;
using Clarion.Translation.Gateways;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Policies.Foreign;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Results;

/// <summary>
/// The result of a translation: the routing snapshot and the desired statuses. Conditions have no transition times yet.
/// </summary>
/// <remarks>Each dictionary can list the keys that have changed since an earlier result.</remarks>
public sealed record TranslationResult
{
    /// <summary>The snapshot in the form in which it is sent to the proxies.</summary>
    public PartitionedSnapshot Parts { get; init; } = PartitionedSnapshot.Empty;

    /// <summary>Clarion's GatewayClasses, sorted by name.</summary>
    public ImmutableArray<GatewayClass> Classes { get; init; } = [];

    /// <summary>The status of each Clarion-managed Gateway.</summary>
    public SnapshotDictionary<ObjectKey, GatewayStatus> Gateways { get; init; } = [];

    /// <summary>The Service ports of each of those Gateways, including the ports of its ListenerSets.</summary>
    public SnapshotDictionary<ObjectKey, ImmutableArray<ExposedPort>> Ports { get; init; } = [];

    /// <summary>The settings for the Service of each of those Gateways.</summary>
    public SnapshotDictionary<ObjectKey, GatewayServiceSettings> ServiceSettings { get; init; } = [];

    /// <summary>The entries in the snapshot of each of those Gateways, without their rules.</summary>
    internal SnapshotDictionary<ObjectKey, IReadOnlyList<GatewayPort>> ServedPorts { get; init; } = [];

    /// <summary>The status of each ListenerSet that references one of those Gateways.</summary>
    public SnapshotDictionary<ObjectKey, ListenerSetStatus> ListenerSets { get; init; } = [];

    /// <summary>The status of each route for its Clarion parents. Routes without such a parent are omitted.</summary>
    public SnapshotDictionary<ResourceId, ImmutableArray<RouteParentStatus>> Routes { get; init; } = [];

    /// <summary>The status of every BackendTLSPolicy. A policy that no Clarion Gateway uses has no ancestors.</summary>
    public SnapshotDictionary<ObjectKey, PolicyStatus> Policies { get; init; } = [];

    /// <summary>The result for every TrafficPolicy. <see cref="PolicyExplainer"/> combines them.</summary>
    public SnapshotDictionary<ObjectKey, PolicyReport> TrafficPolicies { get; init; } = [];

    /// <summary>The Gateways, ListenerSets and routes that another product's policy affects.</summary>
    public SnapshotDictionary<PolicyTarget, ForeignPolicyReport> ForeignPolicies { get; init; } = [];

    /// <summary>The diagnostics of each Gateway, ListenerSet, route and BackendTLSPolicy that has any.</summary>
    internal SnapshotDictionary<ResourceId, IReadOnlyList<Diagnostic>> Diagnostics { get; init; } = [];

    /// <summary>
    /// The next time at which a certificate expires or becomes valid, or null if there is none. After that time, the
    /// statuses need another translation.
    /// </summary>
    public DateTimeOffset? ValidUntil { get; init; }

    /// <summary>The addresses and the problems of the Ingresses and their classes.</summary>
    public IngressResults Ingresses { get; init; } = IngressResults.Empty;

    /// <summary>The value of <see cref="GatewayObjects.DefaultLoadBalancerClass"/>.</summary>
    public string? DefaultLoadBalancerClass { get; init; }

    /// <summary>The snapshot as a proxy sees it.</summary>
    public RoutingSnapshot Snapshot => Parts.Assembled;

    /// <summary>
    /// Returns the port on which the proxies listen for a Gateway port, or null if the port is not served.
    /// </summary>
    public int? FindProxyPort(ObjectKey gateway, int port) =>
        ServedPorts.GetValueOrDefault(gateway)?.FirstOrDefault(entry => entry.Port == port)?.ProxyPort;

    /// <summary>
    /// Returns the problems of an object of any translated kind. The statuses and Events describe the same problems in
    /// text that is limited in size.
    /// </summary>
    /// <returns>The diagnostics, or an empty list if the object has none or Clarion does not serve it.</returns>
    public IReadOnlyList<Diagnostic> GetDiagnostics(string kind, ObjectKey key) => kind switch
    {
        "GatewayClass" => RoutingDiagnostics.ForObject(
            kind, key, Classes.Where(entry => entry.Metadata.Key == key).SelectMany(FindClassDiagnostics)),
        "TrafficPolicy" => TrafficPolicies.GetValueOrDefault(key)?.Diagnostics ?? [],
        "IngressClass" => Ingresses.Classes.GetValueOrDefault(key.Name)?.Problems ?? [],
        "Ingress" => Ingresses.Served.GetValueOrDefault(key)?.Problems ?? [],
        _ => Diagnostics.GetValueOrDefault(new ResourceId(kind, key), []),
    };

    /// <summary>Creates the conditions of one of Clarion's GatewayClasses.</summary>
    public IReadOnlyList<Condition> CreateClassConditions(GatewayClass gatewayClass)
    {
        ArgumentNullException.ThrowIfNull(gatewayClass);
        var generation = gatewayClass.Metadata.Generation;
        var byIsError = FindClassDiagnostics(gatewayClass).ToLookup(diagnostic => diagnostic.IsError);
        return
        [
            StatusConditions.Create("Accepted", generation, [.. byIsError[true]]),
            .. StatusConditions.CreateWarning(StatusConditions.SettingsIgnored, generation, [.. byIsError[false]]),
        ];
    }

    private IEnumerable<Diagnostic> FindClassDiagnostics(GatewayClass gatewayClass) =>
        RoutingDiagnostics.ToList(GatewaySettings.ValidateClass(gatewayClass, TrafficPolicies.ContainsKey))
            .Concat(IgnoredAnnotations.Find("GatewayClass", gatewayClass.Metadata));
}
