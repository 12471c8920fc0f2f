using Clarion.Api.Meta;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Budgets;

/// <summary>
/// Decides which routes fit into the budgets of their namespaces. Routes are admitted oldest first, and a route that
/// does not fit uses only the steps that it took. Once the steps are used up, the remaining routes are rejected without
/// being read. The verdicts depend only on the current routes, so all replicas agree.
/// </summary>
/// <remarks>
/// While a namespace is within its budgets, a change takes constant time. Otherwise <see cref="UpdateVerdicts"/> goes
/// through the demands of that namespace.
/// </remarks>
internal sealed class RouteLedger(NamespaceBudgets budgets)
{
    /// <summary>The limits for the guards of one namespace's rejected routes.</summary>
    private static readonly NamespaceBudgets GuardBudgets =
        NamespaceBudgets.Parse($"{Budget.ConfigBytes}={8 * 1024 * 1024},{Budget.Expressions}=4096");

    private readonly Dictionary<string, NamespaceEntry> namespaces = new(StringComparer.Ordinal);
    private readonly HashSet<string> changedNamespaces = new(StringComparer.Ordinal);

    /// <summary>The endpoint counts that have changed since demands were filed, by backend name.</summary>
    private readonly Dictionary<string, long> endpointCounts = new(StringComparer.Ordinal);

    public NamespaceBudgets Budgets => budgets;

    /// <summary>Adds or replaces a route. <see cref="UpdateVerdicts"/> calls each delegate at most once.</summary>
    /// <param name="read">Does the work for the route. It has run to its end if the route is admitted.</param>
    /// <param name="readGuard">Does the work for the route's guard, or is null if it has no access control.</param>
    public void Set(RouteId id, ObjectMeta metadata, Action<WorkMeter> read, Action<WorkMeter>? readGuard)
    {
        Remove(id);
        var ns = id.Key.Namespace;
        if (!namespaces.TryGetValue(ns, out var entry))
        {
            entry = new NamespaceEntry(new BudgetAccount(ns, budgets));
            namespaces.Add(ns, entry);
        }

        var route = new RouteEntry(id, metadata.CreationTimestamp, read, readGuard);
        entry.Routes.Add(id, route);
        entry.Unmeasured.Add(route);
        changedNamespaces.Add(ns);
    }

    /// <summary>Removes the demand of a route, if it has one.</summary>
    public void Remove(RouteId id)
    {
        if (!namespaces.TryGetValue(id.Key.Namespace, out var entry) || !entry.Routes.Remove(id, out var removed))
            return;
        if (!entry.Unmeasured.Remove(removed))
            entry.Requested.Remove(WithCurrentEndpoints(removed.Demand!));
        changedNamespaces.Add(id.Key.Namespace);
    }

    /// <summary>Changes the endpoint charge of a backend in all demands, without visiting the demands.</summary>
    public void SetEndpointCount(string backend, long before, long after)
    {
        if (before == after)
            return;
        endpointCounts[backend] = after;
        foreach (var (ns, entry) in namespaces)
        {
            if (entry.Requested.TryChangeAmount(new Charge(Budget.Endpoints, before, backend), after))
                changedNamespaces.Add(ns);
        }
    }

    /// <summary>Does the work for new routes as far as the budgets allow, and updates the verdicts.</summary>
    /// <returns>The routes for which the result of <see cref="FindRejection"/> has changed.</returns>
    public IReadOnlyCollection<RouteId> UpdateVerdicts()
    {
        var changedRoutes = new HashSet<RouteId>();
        foreach (var ns in changedNamespaces)
        {
            var entry = namespaces[ns];
            var before = entry.Rejections;
            foreach (var route in SortByAge(entry.Unmeasured).TakeWhile(_ => !entry.Requested.IsExceeded))
                GetDemand(entry, route);
            entry.Unmeasured.TrimExcess();
            var after = entry.Requested.IsExceeded ? FindRejections(ns, entry) : [];
            changedRoutes.UnionWith(before.Keys.Concat(after.Keys)
                .Where(id => before.GetValueOrDefault(id) != after.GetValueOrDefault(id)));
            entry.Rejections = after;
            if (entry.Routes.Count == 0)
                namespaces.Remove(ns);
        }

        changedNamespaces.Clear();
        return changedRoutes;
    }

    /// <summary>Returns the rejection from the last <see cref="UpdateVerdicts"/>, or null if there is none.</summary>
    public BudgetRejection? FindRejection(RouteId id) =>
        namespaces.GetValueOrDefault(id.Key.Namespace)?.Rejections.GetValueOrDefault(id);

    private static List<RouteEntry> SortByAge(IEnumerable<RouteEntry> routes) =>
    [
        .. routes.OrderBy(route => route.Created).ThenBy(route => route.Id.Key)
            .ThenBy(route => route.Id.Kind, StringComparer.Ordinal),
    ];

    private BudgetDemand GetDemand(NamespaceEntry entry, RouteEntry route)
    {
        if (!entry.Unmeasured.Remove(route))
            return WithCurrentEndpoints(route.Demand!);
        route.Demand = entry.Requested.Measure(route.Read);
        entry.Requested.Add(route.Demand);
        return route.Demand;
    }

    private BudgetDemand WithCurrentEndpoints(BudgetDemand demand)
    {
        var charges = demand.Charges.Select(charge =>
            charge.Budget == Budget.Endpoints && endpointCounts.TryGetValue(charge.SharedName!, out var count)
                ? charge with { Amount = count }
                : charge);
        return demand with { Charges = [.. charges] };
    }

    private Dictionary<RouteId, BudgetRejection> FindRejections(string ns, NamespaceEntry entry)
    {
        var account = new BudgetAccount(ns, budgets);
        var guards = new BudgetAccount(ns, GuardBudgets);
        var rejections = new Dictionary<RouteId, BudgetRejection>();
        RouteId? unguarded = null;
        foreach (var route in SortByAge(entry.Routes.Values))
        {
            if (account.TryAdd(route.Id.Kind, () => GetDemand(entry, route)) is not { } error)
                continue;
            var hasGuard = route.ReadGuard is { } readGuard
                && guards.TryAdd(route.Id.Kind, () => route.GuardDemand ??= guards.Measure(readGuard)) is null;
            if (route.ReadGuard is not null && !hasGuard)
                unguarded ??= route.Id;
            rejections.Add(route.Id, new BudgetRejection(error, hasGuard));
        }

        // Fail closed: without a guard, protected requests could reach the same backends through another route.
        // The routes that fit can keep guards, because a guard costs no more than the route.
        if (unguarded is { } cause)
        {
            var error = CreateSuspensionError(ns, cause);
            foreach (var route in entry.Routes.Values)
                rejections.TryAdd(route.Id, new BudgetRejection(error, HasGuard: route.ReadGuard is not null));
        }

        return rejections;
    }

    private Diagnostic CreateSuspensionError(string ns, RouteId cause) => budgets.CreateError(
        $"No route in namespace {ns} is served, because the routes that are over budget have too many access "
            + $"controls to enforce, starting with {cause.Kind} {cause.Key}.",
        "Delete the routes that are over budget.");

    /// <param name="Requested">The sum of all measured demands, including the rejected ones.</param>
    private sealed record NamespaceEntry(BudgetAccount Requested)
    {
        public Dictionary<RouteId, RouteEntry> Routes { get; } = [];

        /// <summary>The routes that have no demand yet.</summary>
        public HashSet<RouteEntry> Unmeasured { get; } = new(ReferenceEqualityComparer.Instance);

        public Dictionary<RouteId, BudgetRejection> Rejections { get; set; } = [];
    }

    private sealed record RouteEntry(
        RouteId Id, DateTimeOffset? Created, Action<WorkMeter> Read, Action<WorkMeter>? ReadGuard)
    {
        public BudgetDemand? Demand { get; set; }

        public BudgetDemand? GuardDemand { get; set; }
    }
}
