using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Limits;

/// <summary>
/// Removes the listeners of rejected Gateways and ListenerSets, so that no later step allocates a port or parses a
/// certificate for them.
/// </summary>
internal static class RejectedListeners
{
    /// <summary>The limit for the guard listeners of one namespace's rejected ListenerSets.</summary>
    private const int MaxGuardListeners = 1_000;

    public static Gateway Remove(Gateway gateway) => gateway with
    {
        Metadata = gateway.Metadata with { Annotations = null },
        Spec = gateway.Spec with { Listeners = [], Tls = null },
    };

    public static SelectedListenerSet Replace(SelectedListenerSet selected, IReadOnlyList<Listener> guards) =>
        selected with { Set = selected.Set with { Spec = selected.Set.Spec with { Listeners = guards } } };

    /// <summary>
    /// Replaces each listener that has access controls with one that serves nothing. Otherwise its requests would
    /// reach a less specific listener on the same port of the Gateway.
    /// </summary>
    /// <param name="sets">The rejected ListenerSets of one namespace.</param>
    /// <param name="findProtected">Returns the sections of a set that policies protect. Null is the whole set.</param>
    /// <param name="getAdmitted">Returns the listeners of a Gateway and its sets that are not rejected.</param>
    /// <returns>The guards of each set.</returns>
    public static ILookup<ObjectKey, Listener> CreateGuards(
        IEnumerable<SelectedListenerSet> sets,
        Func<ObjectKey, IEnumerable<string?>> findProtected,
        Func<ObjectKey, IEnumerable<Listener>> getAdmitted)
    {
        var admittedPorts = sets.Select(set => set.Gateway).Distinct()
            .ToDictionary(gateway => gateway, gateway => getAdmitted(gateway).Select(GetPort).ToHashSet());
        var guards =
            from set in sets.OrderBy(set => set.Age)
            let key = set.Set.Metadata.Key
            let protectedSections = findProtected(key).ToList()

            // As in PolicyBinding, a policy for a missing listener protects the whole ListenerSet.
            let protectsAll = protectedSections.Except(set.Listeners.Select(listener => listener.Name)).Any()
            from listener in set.Listeners
            where UnenforceableControls.HasOwnControls(listener) || protectsAll
                || protectedSections.Contains(listener.Name)
            where admittedPorts[set.Gateway].Contains(GetPort(listener))
            select (Set: key, Listener: listener with
            {
                Tls = null,
                Filters = null,
                AllowedRoutes = new AllowedRoutes(new RouteNamespaces("None")),
            });
        return guards.Take(MaxGuardListeners).ToLookup(guard => guard.Set, guard => guard.Listener);
    }

    private static (int Port, bool IsUdp) GetPort(Listener listener) => (listener.Port, listener.Protocol == "UDP");
}
