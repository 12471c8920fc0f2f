using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Gateways;

/// <summary>Holds the state of a ListenerSet during one translation.</summary>
/// <param name="isAllowed">Whether the Gateway's <c>allowedListeners</c> allows the ListenerSet.</param>
/// <param name="listeners">The set's listeners. Empty if the set is not allowed.</param>
/// <param name="budgetError">The error if the set is over budget. Its listeners then only block traffic.</param>
internal sealed class ListenerSetState(
    ListenerSet set, bool isAllowed, ImmutableArray<ListenerState> listeners, RoutingError? budgetError)
{
    public ObjectKey Key => set.Metadata.Key;

    public ImmutableArray<ListenerState> Listeners => listeners;

    /// <summary>The report on other products' policies for the set, or null if there are none.</summary>
    public ForeignPolicyNotice? ForeignNotice { get; init; }

    /// <summary>Whether the set adds at least one usable listener to the Gateway.</summary>
    public bool IsAttached => budgetError is null && listeners.Any(listener => listener.CanServe);

    /// <param name="missingResource">The address or proxy port that the Gateway still lacks, or null.</param>
    public ListenerSetStatus CreateStatus(ObjectKey gateway, bool isGatewayAccepted, RoutingError? missingResource)
    {
        var generation = set.Metadata.Generation;
        var acceptanceError = FindAcceptanceError(gateway, isGatewayAccepted);
        var programmingError = acceptanceError ?? missingResource;
        var reportedListeners = budgetError is null ? listeners : [];
        return new ListenerSetStatus(
            [
                StatusConditions.Create("Accepted", generation, acceptanceError),
                StatusConditions.Create("Programmed", generation, programmingError),
                .. StatusConditions.CreateSettingsIgnored(
                    generation, IgnoredAnnotations.Find("ListenerSet", set.Metadata)),
                .. StatusConditions.CreateForeignPolicy(generation, ForeignNotice),
            ],
            [.. reportedListeners.Select(listener => listener.CreateStatus(generation, programmingError, listeners))]);
    }

    private RoutingError? FindAcceptanceError(ObjectKey gateway, bool isGatewayAccepted)
    {
        if (!isAllowed)
        {
            return new RoutingError(
                RoutingReason.NotAllowed,
                $"Gateway {gateway} does not allow ListenerSets from namespace {Key.Namespace}.");
        }

        if (budgetError is not null)
            return budgetError;
        if (!isGatewayAccepted)
            return new RoutingError(RoutingReason.ParentNotAccepted, $"Parent Gateway {gateway} is not accepted.");
        if (!IsAttached)
            return new RoutingError(RoutingReason.ListenersNotValid, $"ListenerSet {Key} has no valid listeners.");
        return null;
    }
}
