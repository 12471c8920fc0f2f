using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;
using Clarion.Translation.Gateways;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;
using Clarion.Translation.Routes;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Results;

/// <summary>
/// The result of a translation: the routing snapshot and the desired statuses. Conditions have no transition times yet.
/// </summary>
/// <param name="Parts">The snapshot in the form in which it is sent to the proxies.</param>
/// <param name="Gateways">The status of each Clarion-managed Gateway.</param>
/// <param name="Ports">The Service ports of each of those Gateways, including the ports of its ListenerSets.</param>
/// <param name="ListenerSets">The status of each ListenerSet that references one of those Gateways.</param>
/// <param name="Routes">
/// The status of each route for its Clarion parents. Routes without such a parent are omitted.
/// </param>
/// <param name="Policies">
/// The status of every BackendTLSPolicy. A policy that no Clarion Gateway uses has no ancestors.
/// </param>
/// <param name="ProxyPorts">The proxy port of each served port, by the Gateway's NAMESPACE/NAME and the port.</param>
/// <param name="RouteChanges">The routes that have changed since earlier results.</param>
public sealed record TranslationResult(
    PartitionedSnapshot Parts,
    ImmutableArray<GatewayClass> Classes,
    ImmutableDictionary<ObjectKey, GatewayStatus> Gateways,
    ImmutableDictionary<ObjectKey, ImmutableArray<ExposedPort>> Ports,
    ImmutableDictionary<ObjectKey, ListenerSetStatus> ListenerSets,
    IReadOnlyDictionary<RouteId, ImmutableArray<RouteParentStatus>> Routes,
    ImmutableDictionary<ObjectKey, PolicyStatus> Policies,
    IReadOnlyDictionary<(string Gateway, int Port), int> ProxyPorts,
    RouteChangeLog RouteChanges)
{
    /// <summary>
    /// The next time at which a certificate expires or becomes valid, or null if there is none. After that time, the
    /// statuses need a full translation.
    /// </summary>
    public DateTimeOffset? ValidUntil { get; init; }

    /// <summary>The result for every TrafficPolicy. <see cref="PolicyExplainer"/> combines them.</summary>
    public ImmutableDictionary<ObjectKey, PolicyReport> TrafficPolicies { get; init; } = [];

    /// <summary>The Gateways, ListenerSets and routes that another product's policy affects.</summary>
    public ImmutableDictionary<PolicyTarget, ForeignPolicyNotice> ForeignPolicies { get; init; } = [];

    /// <summary>The settings for the Service of each Clarion-managed Gateway.</summary>
    public ImmutableDictionary<ObjectKey, GatewayServiceSettings> ServiceSettings { get; init; } = [];

    /// <summary>The addresses and the problems of the Ingresses and their classes.</summary>
    public IngressResults Ingresses { get; init; } = IngressResults.Empty;

    /// <summary>The value of <see cref="GatewayObjects.AllowsExternalNames"/>.</summary>
    public bool AllowsExternalNames { get; init; }

    /// <summary>The value of <see cref="GatewayObjects.DefaultLoadBalancerClass"/>.</summary>
    public string? DefaultLoadBalancerClass { get; init; }

    /// <summary>The snapshot as a proxy sees it.</summary>
    public RoutingSnapshot Snapshot => Parts.Assembled;

    /// <summary>
    /// Returns the port on which the proxies listen for a Gateway port, or null if the port is not served.
    /// </summary>
    public int? FindProxyPort(ObjectKey gateway, int port) =>
        ProxyPorts.TryGetValue((gateway.ToString(), port), out var proxyPort) ? proxyPort : null;

    /// <summary>Creates the conditions of one of Clarion's GatewayClasses.</summary>
    public IReadOnlyList<Condition> CreateClassConditions(GatewayClass gatewayClass)
    {
        ArgumentNullException.ThrowIfNull(gatewayClass);
        var metadata = gatewayClass.Metadata;
        var error = GatewaySettings.ValidateClass(gatewayClass, TrafficPolicies.ContainsKey);
        var warnings = IgnoredAnnotations.Find("GatewayClass", metadata);
        return
        [
            StatusConditions.Create("Accepted", metadata.Generation, error),
            .. StatusConditions.CreateSettingsIgnored(metadata.Generation, warnings),
        ];
    }
}
