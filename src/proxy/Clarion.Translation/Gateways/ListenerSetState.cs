using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Gateways;

/// <summary>A ListenerSet with its validated listeners, of which it has none if it is not allowed.</summary>
internal sealed record ListenerSetState(
    SelectedListenerSet Selected, ImmutableArray<ListenerState> Listeners, TargetPolicies Policies)
    : RouteParent(Selected.Gateway, Listeners)
{
    public ObjectKey Key => Selected.Set.Metadata.Key;

    /// <inheritdoc cref="SelectedListenerSet.Age"/>
    public (DateTimeOffset? CreatedAt, ObjectKey Key) Age => Selected.Age;

    /// <summary>Whether the set adds at least one usable listener to the Gateway.</summary>
    public bool IsAttached => Selected.LimitError is null && Listeners.Any(listener => listener.CanServe);

    public static ListenerSetState Create(
        SelectedListenerSet selected,
        IReadOnlyCollection<SetConflict> conflicts,
        GatewayPolicies gatewayPolicies,
        PolicyBinder binder,
        TrackedObjects objects,
        BackendResolver backends)
    {
        var isOverLimit = selected.LimitError is not null;
        var policies = selected.IsAllowed && !isOverLimit ? Bind(selected.Set, binder) : TargetPolicies.None;

        // The listeners of a rejected set serve nothing and count toward no limit, so they must not get copies of the
        // Gateway's CA bundles.
        var gateway = gatewayPolicies.Gateway;
        if (isOverLimit)
            gateway = gateway with { Spec = gateway.Spec with { Tls = null } };
        var listeners = selected.Listeners.Select((listener, index) => new ListenerState(
            listener, gateway, selected.Set, conflicts.FirstOrDefault(entry => entry.Index == index)?.Error, objects,
            backends, GetPolicies(listener))
        {
            IsOverLimit = isOverLimit,
        });
        return new ListenerSetState(selected, [.. listeners], policies);

        ListenerPolicies GetPolicies(Listener listener) => isOverLimit
            ? ListenerPolicies.None
            : new ListenerPolicies(gatewayPolicies.Inherited, policies.GetEffective(listener.Name));
    }

    /// <param name="countRoutes">Returns the number of routes with usable rules on a listener.</param>
    public StatusReport<ListenerSetStatus> CreateReport(GatewayVerdict gateway, Func<ListenerId, int> countRoutes)
    {
        var generation = Selected.Set.Metadata.Generation;
        var acceptanceError = FindAcceptanceError(gateway.IsAccepted);
        var programmingError = acceptanceError ?? gateway.MissingResource;
        var reported = Selected.LimitError is null ? Listeners : [];
        List<Diagnostic> ignored = [.. IgnoredAnnotations.Find("ListenerSet", Selected.Set.Metadata)];
        var foreign = Policies.ForeignDiagnostics;
        var status = new ListenerSetStatus(
            [
                StatusConditions.Create("Accepted", generation, acceptanceError),
                StatusConditions.Create("Programmed", generation, programmingError),
                .. StatusConditions.CreateWarning(StatusConditions.SettingsIgnored, generation, ignored),
                .. StatusConditions.CreateWarning(StatusConditions.ForeignPolicy, generation, foreign),
            ],
            ListenerState.CreateStatuses(reported, generation, programmingError, countRoutes));
        return new StatusReport<ListenerSetStatus>(status, RoutingDiagnostics.ForObject(
            "ListenerSet", Key, [programmingError, .. ignored, .. foreign, .. ListenerState.GetDiagnostics(reported)]));
    }

    private static TargetPolicies Bind(ListenerSet set, PolicyBinder binder)
    {
        var listeners = set.Spec.Listeners;
        var policies = binder.Bind("ListenerSet", set.Metadata.Key, GatewayPolicies.GetFeatures(listeners), name =>
            listeners.FirstOrDefault(entry => entry.Name == name) is { } found
                ? GatewayPolicies.GetFeatures([found])
                : null);
        return binder.Foreign.Bind("ListenerSet", set.Metadata, listeners, policies);
    }

    private Diagnostic? FindAcceptanceError(bool isGatewayAccepted)
    {
        if (!Selected.IsAllowed)
        {
            return RoutingReason.NotAllowed.ToDiagnostic(
                $"Gateway {Gateway} does not allow ListenerSets from namespace {Key.Namespace}.");
        }

        if (Selected.LimitError is { } limitError)
            return limitError;
        if (!isGatewayAccepted)
            return RoutingReason.ParentNotAccepted.ToDiagnostic($"Parent Gateway {Gateway} is not accepted.");
        if (!IsAttached)
            return RoutingReason.ListenersNotValid.ToDiagnostic($"ListenerSet {Key} has no valid listeners.");
        return null;
    }
}
