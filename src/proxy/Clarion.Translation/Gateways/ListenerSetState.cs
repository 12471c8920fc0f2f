using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Gateways;

/// <summary>Holds the state of a ListenerSet during one translation.</summary>
/// <param name="isAllowed">Whether the Gateway's <c>allowedListeners</c> allows the ListenerSet.</param>
/// <param name="listeners">The set's listeners. Empty if the set is not allowed.</param>
/// <param name="limitError">The error if the set exceeds a limit. Its listeners then only block traffic.</param>
internal sealed class ListenerSetState(
    ListenerSet set, bool isAllowed, ImmutableArray<ListenerState> listeners, Diagnostic? limitError)
{
    public ObjectKey Key => set.Metadata.Key;

    public ImmutableArray<ListenerState> Listeners => listeners;

    /// <summary>The effects of other products' policies on the set.</summary>
    public IReadOnlyList<Diagnostic> ForeignDiagnostics { get; init; } = [];

    /// <summary>Whether the set adds at least one usable listener to the Gateway.</summary>
    public bool IsAttached => limitError is null && listeners.Any(listener => listener.CanServe);

    /// <param name="missingResource">The address or proxy port that the Gateway still lacks, or null.</param>
    public ListenerSetStatus CreateStatus(ObjectKey gateway, bool isGatewayAccepted, Diagnostic? missingResource)
    {
        var generation = set.Metadata.Generation;
        var acceptanceError = FindAcceptanceError(gateway, isGatewayAccepted);
        var programmingError = acceptanceError ?? missingResource;
        var reportedListeners = limitError is null ? listeners : [];
        return new ListenerSetStatus(
            [
                StatusConditions.Create("Accepted", generation, acceptanceError),
                StatusConditions.Create("Programmed", generation, programmingError),
                .. StatusConditions.CreateWarning(StatusConditions.SettingsIgnored, generation, FindIgnoredSettings()),
                .. StatusConditions.CreateWarning(StatusConditions.ForeignPolicy, generation, ForeignDiagnostics),
            ],
            [.. reportedListeners.Select(listener => listener.CreateStatus(generation, programmingError, listeners))]);
    }

    /// <inheritdoc cref="CreateStatus"/>
    public IReadOnlyList<Diagnostic> GetDiagnostics(
        ObjectKey gateway, bool isGatewayAccepted, Diagnostic? missingResource) => RoutingDiagnostics.ForObject(
        "ListenerSet",
        Key,
        [
            FindAcceptanceError(gateway, isGatewayAccepted) ?? missingResource,
            .. FindIgnoredSettings(),
            .. ForeignDiagnostics,
            .. ListenerState.GetDiagnostics(limitError is null ? listeners : []),
        ]);

    private List<Diagnostic> FindIgnoredSettings() => [.. IgnoredAnnotations.Find("ListenerSet", set.Metadata)];

    private Diagnostic? FindAcceptanceError(ObjectKey gateway, bool isGatewayAccepted)
    {
        if (!isAllowed)
        {
            return RoutingReason.NotAllowed.ToDiagnostic(
                $"Gateway {gateway} does not allow ListenerSets from namespace {Key.Namespace}.");
        }

        if (limitError is not null)
            return limitError;
        if (!isGatewayAccepted)
            return RoutingReason.ParentNotAccepted.ToDiagnostic($"Parent Gateway {gateway} is not accepted.");
        if (!IsAttached)
            return RoutingReason.ListenersNotValid.ToDiagnostic($"ListenerSet {Key} has no valid listeners.");
        return null;
    }
}
