using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Translation.Backends;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;

namespace Clarion.Translation.Routes;

/// <summary>A route of any kind with its listeners, its policies and its translated rules.</summary>
internal sealed class RouteState
{
    private RouteState(
        ResourceId id, IRoute route, RouteAttachment[] attachments, TargetPolicies policies, Rejection? rejection,
        BackendResolver backends)
    {
        Id = id;
        Route = route;
        Attachments = attachments;
        Policies = policies;
        ReferenceErrors = [.. RouteReferences.FindErrors(id.Kind, route, backends)];

        // The rules are read only if they can be served, so that a rejected route costs little.
        var listeners = Listeners.Select(listener => listener.Id).ToArray();
        if (listeners.Length == 0)
            return;
        var rules = rejection is null
            ? new RuleReader(id.Kind, route, backends, policies).Read()
            : RouteGuard.Create(route, policies, rejection);
        DroppedRuleErrors = [.. rules.DroppedRuleErrors];
        HasNoUsableRules = rules.HasNoUsableRules;
        Backends = [.. rules.Backends.Distinct()];
        var hostnames = HostnameMatcher.Normalize(route.Hostnames);
        if (rejection is null || rules.Http.Count + rules.Streams.Count > 0)
            Part = rules.ToPart(route.Metadata.CreationTimestamp, listeners, hostnames);
    }

    public ResourceId Id { get; }

    public IRoute Route { get; }

    /// <summary>The result for each parentRef that names a Clarion parent. There is at least one.</summary>
    public IReadOnlyList<RouteAttachment> Attachments { get; }

    /// <summary>The listeners that allow the route. A listener that several parentRefs select appears once.</summary>
    public IEnumerable<ListenerState> Listeners => Attachments.SelectMany(entry => entry.Listeners).Distinct();

    public TargetPolicies Policies { get; }

    /// <summary>The errors of the backend references, which are checked even if the route is not attached.</summary>
    public ImmutableArray<Diagnostic> ReferenceErrors { get; }

    /// <inheritdoc cref="TranslatedRules.DroppedRuleErrors"/>
    public ImmutableArray<Diagnostic> DroppedRuleErrors { get; } = [];

    /// <inheritdoc cref="TranslatedRules.HasNoUsableRules"/>
    public bool HasNoUsableRules { get; }

    /// <inheritdoc cref="TranslatedRules.Backends"/>
    public ImmutableArray<Backend> Backends { get; } = [];

    /// <summary>The rules for the proxies, or null if the route has no rules on any listener.</summary>
    public RoutePart? Part { get; }

    /// <summary>The key of <see cref="Part"/> in the snapshot.</summary>
    public PartKey PartKey => new(PartKind.Route, QualifiedName.AddKind(Id.Key.ToString(), Id.Kind));

    /// <summary>The TrafficPolicies that the rules refer to.</summary>
    public IEnumerable<PolicyPart> PolicyParts
    {
        get
        {
            if (Part is null || Policies.All.Count == 0)
                return [];
            var names = Part.Rules.SelectMany(rule => rule.Policies ?? [])
                .Concat(Part.Streams.SelectMany(rule => rule.Policies ?? []));
            return Policies.All.Select(binding => binding.Part!).IntersectBy(names, part => part.Name);
        }
    }

    /// <summary>The ways in which the route uses the targets of each BackendTLSPolicy.</summary>
    public IEnumerable<(ObjectKey Policy, BackendPolicyUse Use)> BackendPolicyUses =>
        from policy in Backends.Concat(PolicyParts.SelectMany(part => part.Backends))
            .SelectMany(backend => backend.Policies).Distinct()
        from use in Listeners.Where(listener => listener.BypassesBackendTls)
            .Select(listener => new BackendPolicyUse(listener.GatewayKey, listener.Protocol))
            .Union(Attachments.Select(attachment => new BackendPolicyUse(attachment.Gateway)))
        select (policy, use);

    /// <summary>Attaches a route to each referenced listener that allows it, and translates its rules.</summary>
    /// <param name="findParent">Returns one of Clarion's Gateways or ListenerSets, or null for any other.</param>
    /// <returns>The result, or null if the route has no Clarion parent.</returns>
    public static RouteState? Create(
        ResourceId id, IRoute route, Rejection? rejection, Func<ResourceId, RouteParent?> findParent,
        PolicyBinder binder, TrackedObjects objects, BackendResolver backends)
    {
        var attachments = new List<RouteAttachment>();
        var otherParents = new List<ParentReference>();
        foreach (var (index, reference) in route.ParentRefs.Index())
        {
            if (RouteParent.FindId(reference, route) is { } parentId && findParent(parentId) is { } parent)
                attachments.Add(RouteAttachment.Create(id.Kind, route, index, parent, objects));
            else
                otherParents.Add(reference);
        }

        if (attachments.Count == 0)
            return null;
        var policies = binder.BindRoute(id.Kind, route, otherParents);
        return new RouteState(id, route, [.. attachments], policies, rejection, backends);
    }
}
