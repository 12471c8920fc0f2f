using Clarion.Api.Gateways;
using Clarion.Routing.Backends;
using Clarion.Routing.Budgets;

namespace Clarion.Routing.Attachment;

/// <summary>
/// Caches translated routes between translations and keeps them sorted oldest first, because the oldest route wins when
/// two rules match equally. Unchanged routes are neither read nor sorted again.
/// </summary>
internal sealed class RouteCache(NamespaceBudgets budgets)
{
    private Dictionary<IRoute, RouteState> states = [];
    private List<RouteState> sortedStates = [];

    /// <summary>The claims of the cached routes.</summary>
    public RouteLedger Ledger { get; } = new(budgets);

    /// <summary>Updates the cache and returns the routes, oldest first.</summary>
    /// <param name="routes">
    /// All routes in the cluster, in any order. Routes without a Clarion parent are skipped.
    /// </param>
    public IReadOnlyList<RouteState> Update(
        IEnumerable<(string Kind, IRoute Route)> routes, RouteParents parents, BackendResolver backends)
    {
        var nextStates = new Dictionary<IRoute, RouteState>(states.Count, ReferenceEqualityComparer.Instance);
        var changedStates = new List<RouteState>();
        foreach (var (kind, route) in routes)
        {
            if (!parents.ContainsAnyParent(route))
                continue;
            if (!states.TryGetValue(route, out var state) || !state.IsCurrent(backends))
            {
                state = new RouteState(kind, route, backends);
                changedStates.Add(state);
            }
            nextStates.Add(route, state);
        }

        // Merge the changed routes into the sorted list of unchanged routes.
        var merged = new List<RouteState>(nextStates.Count);
        var pending = new Queue<RouteState>(changedStates.Order(RouteState.ByAge));
        foreach (var state in sortedStates)
        {
            if (nextStates.GetValueOrDefault(state.Route) != state)
            {
                Ledger.Remove(state.Id);
                continue;
            }

            while (pending.TryPeek(out var first) && RouteState.ByAge.Compare(first, state) < 0)
                merged.Add(pending.Dequeue());
            merged.Add(state);
        }

        merged.AddRange(pending);
        states = nextStates;
        sortedStates = merged;
        return merged;
    }
}
