using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Backends;
using Clarion.Routing.Reasons;
using Clarion.Routing.Rules;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Attachment;

/// <summary>
/// Attaches a route of any kind to each referenced listener that allows the route. An instance caches its results and
/// is reused until the route or its backends change.
/// </summary>
internal sealed class RouteState(IRoute route, RouteRules rules, BackendResolver backends)
{
    private readonly IReadOnlyList<string> hostnames = HostnameMatcher.Normalize(route.Hostnames);

    /// <summary>The listeners of the last attachment. A listener that several parentRefs select appears once.</summary>
    private readonly HashSet<ListenerState> attachedListeners = [];

    /// <summary>The result of the last attachment for each parentRef.</summary>
    private readonly (bool IsManaged, RoutingReason? FailureReason)[] outcomes =
        new (bool, RoutingReason?)[route.ParentRefs.Count];

    private BackendResolver backends = backends;
    private ImmutableArray<RouteParentStatus> statuses = [];

    /// <summary>Orders routes oldest first, then by key and kind.</summary>
    public static IComparer<RouteState> ByAge { get; } = Comparer<RouteState>.Create((left, right) =>
        (left.Route.Metadata.CreationTimestamp, left.Id.Key, left.Id.Kind).CompareTo(
            (right.Route.Metadata.CreationTimestamp, right.Id.Key, right.Id.Kind)));

    public IRoute Route => route;

    public RouteId Id { get; } = new(rules.Kind, route.Metadata.Key);

    /// <summary>The route's part of the snapshot, or null if the route is attached to no listener.</summary>
    public SnapshotPart? Part { get; private set; }

    /// <summary>The resolved, usable backends of the route.</summary>
    public ImmutableArray<Backend> Backends { get; } =
    [
        .. rules.BackendLookups.Select(lookup => lookup.Resolution.Backend)
            .OfType<Backend>()
            .Where(backend => backend.Name is not null),
    ];

    /// <summary>
    /// Returns whether the route's backend references still resolve as they did when the rules were read.
    /// </summary>
    public bool IsCurrent(BackendResolver resolver)
    {
        if (!ReferenceEquals(backends, resolver))
        {
            foreach (var (reference, referenceField, resolution) in rules.BackendLookups)
            {
                if (resolver.Resolve(rules.Kind, route.Metadata, reference, referenceField) != resolution)
                    return false;
            }

            backends = resolver;
        }

        return true;
    }

    /// <summary>
    /// Attaches the route and returns its status for each Clarion parent. Returns the same array as before if no result
    /// changed.
    /// </summary>
    public ImmutableArray<RouteParentStatus> Attach(RouteParents parents, GatewayObjects objects)
    {
        var hasChanged = false;
        attachedListeners.Clear();
        for (var i = 0; i < route.ParentRefs.Count; i++)
        {
            var outcome = AttachToParent(route.ParentRefs[i], parents, objects);
            hasChanged |= outcome != outcomes[i];
            outcomes[i] = outcome;
        }

        if (hasChanged)
        {
            statuses =
            [
                .. route.ParentRefs.Zip(outcomes)
                    .Where(pair => pair.Second.IsManaged)
                    .Select(pair => CreateParentStatus(pair.First, pair.Second.FailureReason)),
            ];
        }

        Part = attachedListeners.Count > 0 ? CreatePart() : null;
        return statuses;
    }

    /// <summary>Returns the existing part if the listeners are the same, so that it is not hashed again.</summary>
    private SnapshotPart CreatePart()
    {
        var listeners = attachedListeners.Select(listener => listener.Id).ToArray();
        if (Part?.Route!.Listeners.SequenceEqual(listeners) == true)
            return Part;
        return new SnapshotPart(new PartKey(PartKind.Route, $"{Id.Key} ({Id.Kind})"), Route: new RoutePart(
            route.Metadata.CreationTimestamp,
            listeners,
            [.. rules.Http.Select(rule => rule with { Hostnames = hostnames })],
            [.. rules.Streams.Select(rule => rule with { Hostnames = hostnames })]));
    }

    private (bool IsManaged, RoutingReason? FailureReason) AttachToParent(
        ParentReference parent, RouteParents parents, GatewayObjects objects)
    {
        if (parents.Find(parent, route) is not { } resolvedParent)
            return (false, null);
        foreach (var policy in rules.Policies)
            policy.AddAncestor(resolvedParent.Gateway);
        return (true, AttachToListeners(parent, resolvedParent.Listeners, objects)
            ?? (rules.HasNoUsableRules ? RoutingReason.UnsupportedValue : null));
    }

    /// <returns>
    /// The reason why the route attached to none of the listeners, or null if it attached to at least one.
    /// </returns>
    private RoutingReason? AttachToListeners(
        ParentReference parent, ImmutableArray<ListenerState> listeners, GatewayObjects objects)
    {
        var failureReason = RoutingReason.NoMatchingParent;
        var isAttached = false;
        foreach (var listener in listeners)
        {
            if ((parent.SectionName ?? listener.Name) != listener.Name
                || (parent.Port ?? listener.Port) != listener.Port)
                continue;
            if (!listener.Allows(rules.Kind, route.Metadata.Namespace ?? "", objects.GetNamespaceLabels))
            {
                if (failureReason == RoutingReason.NoMatchingParent)
                    failureReason = RoutingReason.NotAllowedByListeners;
                continue;
            }

            failureReason = RoutingReason.NoMatchingListenerHostname;
            if (!hostnames.Any(hostname => HostnameMatcher.Intersects(listener.Hostname, hostname)))
                continue;
            isAttached = true;
            if (attachedListeners.Add(listener) && !rules.HasNoUsableRules)
                listener.AttachedRouteCount++;
        }

        return isAttached ? null : failureReason;
    }

    private RouteParentStatus CreateParentStatus(ParentReference parent, RoutingReason? failureReason)
    {
        var generation = route.Metadata.Generation;
        var error = failureReason is { } reason ? CreateAttachmentError(parent, reason) : null;
        var accepted = StatusConditions.Create("Accepted", generation, error);
        List<Condition> conditions =
        [
            rules.AnnotationWarning is null ? accepted : accepted.WithWarning(rules.AnnotationWarning),
            StatusConditions.Create("ResolvedRefs", generation, rules.ReferenceError),
        ];
        if (failureReason is null && rules.DroppedRulesError is { } droppedRulesError)
        {
            conditions.Add(new Condition()
            {
                Type = "PartiallyInvalid",
                Status = "True",
                Reason = nameof(RoutingReason.UnsupportedValue),
                // Gateway API requires this prefix.
                Message = $"Dropped Rule: {droppedRulesError.Message}",
                ObservedGeneration = generation,
            });
        }

        return new RouteParentStatus(
            parent with { Group = parent.Group ?? Translator.Group, Kind = parent.Kind ?? "Gateway" },
            Translator.ControllerName, conditions);
    }

    private RoutingError CreateAttachmentError(ParentReference parent, RoutingReason reason)
    {
        var parentName = $"{parent.Kind ?? "Gateway"} {parent.Namespace ?? route.Metadata.Namespace}/{parent.Name}";
        var section = parent.SectionName is null ? "" : $" named \"{parent.SectionName}\"";
        var port = parent.Port is null ? "" : $" on port {parent.Port}";
        var messagePrefix = $"{parentName} has no listener{section}{port}";
        return reason switch
        {
            RoutingReason.NoMatchingParent => new RoutingError(reason, $"{messagePrefix}."),
            RoutingReason.NotAllowedByListeners => new RoutingError(
                reason, $"{messagePrefix} that allows {rules.Kind}s from namespace {route.Metadata.Namespace}."),
            RoutingReason.NoMatchingListenerHostname => new RoutingError(
                reason, $"{messagePrefix} that allows the route and matches {string.Join(" or ", route.Hostnames)}."),
            // The only other reason is UnsupportedValue, which means that rules were dropped.
            _ => rules.DroppedRulesError!,
        };
    }
}
