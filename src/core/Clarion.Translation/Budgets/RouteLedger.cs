using Clarion.Api.Meta;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Budgets;

/// <summary>
/// Decides which routes fit into the budgets of their namespaces. Routes are admitted oldest first, and a route that
/// does not fit uses nothing. The verdicts depend only on the current demands, so all replicas agree.
/// </summary>
/// <remarks>
/// While a namespace is within its budgets, a change takes constant time. Otherwise <see cref="UpdateVerdicts"/> goes
/// through the demands of that namespace.
/// </remarks>
internal sealed class RouteLedger(NamespaceBudgets budgets)
{
    /// <summary>The limit for the guards of one namespace's rejected routes, in bytes.</summary>
    private const long MaxGuardBytes = 8 * 1024 * 1024;

    private readonly Dictionary<string, NamespaceEntry> namespaces = new(StringComparer.Ordinal);
    private readonly HashSet<string> changedNamespaces = new(StringComparer.Ordinal);

    /// <summary>The endpoint counts that have changed since demands were filed, by backend name.</summary>
    private readonly Dictionary<string, long> endpointCounts = new(StringComparer.Ordinal);

    public NamespaceBudgets Budgets => budgets;

    /// <summary>Adds or replaces the demand of a route.</summary>
    public void Set(RouteId id, ObjectMeta metadata, BudgetDemand demand)
    {
        Remove(id);
        var ns = id.Key.Namespace;
        if (!namespaces.TryGetValue(ns, out var entry))
        {
            entry = new NamespaceEntry(new BudgetAccount(ns, budgets));
            namespaces.Add(ns, entry);
        }

        entry.Demands.Add(id, (metadata.CreationTimestamp, demand));
        entry.Requested.Add(demand.Charges);
        changedNamespaces.Add(ns);
    }

    /// <summary>Removes the demand of a route, if it has one.</summary>
    public void Remove(RouteId id)
    {
        if (!namespaces.TryGetValue(id.Key.Namespace, out var entry) || !entry.Demands.Remove(id, out var removed))
            return;
        entry.Requested.Remove(GetCurrentCharges(removed.Demand));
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

    /// <summary>Updates the verdicts after demands have changed.</summary>
    /// <returns>The routes for which the result of <see cref="FindRejection"/> has changed.</returns>
    public IReadOnlyCollection<RouteId> UpdateVerdicts()
    {
        var changedRoutes = new HashSet<RouteId>();
        foreach (var ns in changedNamespaces)
        {
            var entry = namespaces[ns];
            var before = entry.Rejections;
            var after = entry.Requested.IsExceeded ? FindRejections(ns, entry) : [];
            changedRoutes.UnionWith(before.Keys.Concat(after.Keys)
                .Where(id => before.GetValueOrDefault(id) != after.GetValueOrDefault(id)));
            entry.Rejections = after;
            if (entry.Demands.Count == 0)
                namespaces.Remove(ns);
        }

        changedNamespaces.Clear();
        return changedRoutes;
    }

    /// <summary>Returns the rejection from the last <see cref="UpdateVerdicts"/>, or null if there is none.</summary>
    public BudgetRejection? FindRejection(RouteId id) =>
        namespaces.GetValueOrDefault(id.Key.Namespace)?.Rejections.GetValueOrDefault(id);

    private List<Charge> GetCurrentCharges(BudgetDemand demand) =>
    [
        .. demand.Charges.Select(charge =>
            charge.Budget == Budget.Endpoints && endpointCounts.TryGetValue(charge.SharedName!, out var count)
                ? charge with { Amount = count }
                : charge),
    ];

    private Dictionary<RouteId, BudgetRejection> FindRejections(string ns, NamespaceEntry entry)
    {
        var account = new BudgetAccount(ns, budgets);
        var rejections = new Dictionary<RouteId, BudgetRejection>();
        var guardBytes = 0L;
        RouteId? unguarded = null;
        foreach (var (id, (_, demand)) in entry.Demands.OrderBy(route => route.Value.Created)
            .ThenBy(route => route.Key.Key).ThenBy(route => route.Key.Kind, StringComparer.Ordinal))
        {
            if (account.TryAdd(id.Kind, GetCurrentCharges(demand)) is not { } error)
                continue;
            var hasRoom = guardBytes + demand.GuardBytes <= MaxGuardBytes;
            if (hasRoom)
                guardBytes += demand.GuardBytes;
            else
                unguarded ??= id;
            rejections.Add(id, new BudgetRejection(error, HasGuard: hasRoom && demand.GuardBytes > 0));
        }

        // Fail closed: without a guard, protected requests could reach the same backends through another route.
        if (unguarded is { } cause)
        {
            var suspension = new BudgetRejection(CreateSuspensionError(ns, cause), HasGuard: false);
            foreach (var id in entry.Demands.Keys)
                rejections.TryAdd(id, suspension);
        }

        return rejections;
    }

    private static Diagnostic CreateSuspensionError(string ns, RouteId cause) =>
        RoutingReason.BudgetExceeded.ToDiagnostic(
            $"No route in namespace {ns} is served, because the routes that are over budget have too many access "
                + $"controls to enforce, starting with {cause.Kind} {cause.Key}.",
            "Delete the routes that are over budget.");

    /// <param name="Requested">The sum of all demands, including the rejected ones.</param>
    private sealed record NamespaceEntry(BudgetAccount Requested)
    {
        public Dictionary<RouteId, (DateTimeOffset? Created, BudgetDemand Demand)> Demands { get; } = [];

        public Dictionary<RouteId, BudgetRejection> Rejections { get; set; } = [];
    }
}
