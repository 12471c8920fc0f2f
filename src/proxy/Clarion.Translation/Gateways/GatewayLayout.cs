using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Gateways;

/// <summary>The ports and conflicts of the listeners of a Gateway and of all its ListenerSets together.</summary>
/// <param name="Features">The features of the whole Gateway, without those of its ports and its Service.</param>
/// <param name="Ports">The ports of the Gateway's Service.</param>
/// <param name="Conflicts">The listeners of ListenerSets that conflict with an earlier listener.</param>
internal sealed record GatewayLayout(
    TargetFeatures Features, ValueArray<ExposedPort> Ports, ValueArray<(ObjectKey Set, SetConflict Conflict)> Conflicts)
{
    /// <param name="sets">The ListenerSets that reference the Gateway, in any order.</param>
    public static GatewayLayout Create(Gateway gateway, IEnumerable<SelectedListenerSet> sets, Tenancy tenancy)
    {
        var oldestFirst = sets.OrderBy(set => set.Age).ToList();
        var listeners = gateway.Spec.Listeners.Concat(oldestFirst.SelectMany(set => set.Listeners)).ToList();
        return new GatewayLayout(
            GatewayPolicies.GetFeatures(listeners),
            [.. ExposedPort.FromListeners(listeners)],
            [.. ListenerConflicts.FindInSets(gateway, oldestFirst, tenancy)]);
    }
}
