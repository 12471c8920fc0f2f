using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing;
using Clarion.Routing.Attachment;
using Clarion.Routing.Snapshots;

namespace Clarion.Inspection;

/// <summary>
/// Holds the Gateway API objects, the translation that the gateway controller would compute from them, and the gateway
/// pods.
/// </summary>
/// <param name="Pods">The gateway controller and proxy pods, or null if they could not be read.</param>
/// <param name="ReadErrors">An error message for each resource that could not be read.</param>
internal sealed record GatewayView(
    GatewayObjects Objects, TranslationResult Translation, IReadOnlyList<ComponentPod>? Pods,
    IReadOnlyList<string> ReadErrors)
{
    /// <summary>The kinds that the cluster's Gateway API CRDs do not include.</summary>
    public IReadOnlyCollection<string> MissingKinds { get; init; } = [];

    /// <summary>The Gateways of Clarion's GatewayClasses, sorted by name.</summary>
    public IReadOnlyList<Api.Gateways.Gateway> Gateways { get; } =
        [.. Translator.GetManagedGateways(Objects).OrderBy(gateway => gateway.Metadata.Key)];

    /// <summary>
    /// The backends of each route, keyed by KIND/NAMESPACE/NAME, with one entry for each (rule, listener) pair.
    /// </summary>
    public ILookup<string, IReadOnlyList<WeightedBackend>> Backends { get; } = (
        from port in Translation.Snapshot.Ports
        from listener in port.Listeners
        from rule in listener.Rules
            .Select(rule => (Name: $"{(rule.IsGrpc ? "GRPC" : "HTTP")}Route/{rule.Route}", rule.Backends))
            .Concat((listener.Streams ?? [])
                .Select(rule => (Name: $"{port.Protocol}Route/{rule.Route}", rule.Backends)))
        select rule).ToLookup(rule => rule.Name, rule => rule.Backends, StringComparer.OrdinalIgnoreCase);

    public static GatewayView Create(
        GatewayObjects objects, IEnumerable<ComponentPod>? pods, IReadOnlyList<string> readErrors) =>
        new GatewayView(objects, RecordedBudgetVerdicts.Translate(objects), pods?.ToList(), readErrors);

    /// <summary>
    /// Returns the Gateway that a parentRef refers to, directly or through a ListenerSet, or null if it does not exist.
    /// The Gateway may belong to another controller.
    /// </summary>
    public Api.Gateways.Gateway? FindParent(IRoute route, ParentReference parent)
    {
        var key = new ObjectKey(parent.Namespace ?? route.Metadata.Namespace ?? "", parent.Name);
        var gatewayKey = parent.Kind is null or "Gateway" ? key
            : Objects.ListenerSets.Where(set => set.Metadata.Key == key).Select(ListenerSetAttachment.GetParentKey)
                .FirstOrDefault();
        return Objects.Gateways.FirstOrDefault(gateway => gateway.Metadata.Key == gatewayKey);
    }

    /// <summary>
    /// Returns the computed status of a route for one parent, or null if Clarion does not manage that parent.
    /// </summary>
    public RouteParentStatus? FindParentStatus(string kind, IRoute route, ParentReference parent) =>
        Translation.Routes.GetValueOrDefault(new RouteId(kind, route.Metadata.Key), []).FirstOrDefault(status =>
            (status.ParentRef with { Group = parent.Group, Kind = parent.Kind }) == parent);
}
