using System.Globalization;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Budgets;

/// <summary>Adds up the charges of the objects in one namespace.</summary>
internal sealed class BudgetAccount(string ns, NamespaceBudgets budgets)
{
    private readonly Dictionary<(Budget Budget, string? Scope), long> totals = [];

    /// <summary>The number of users of each shared charge.</summary>
    private readonly Dictionary<Charge, int> userCounts = [];

    private int exceededCount;

    public bool IsExceeded => exceededCount > 0;

    /// <summary>Adds the charges, even if they exceed a limit.</summary>
    public void Add(IReadOnlyList<Charge> charges)
    {
        foreach (var charge in charges)
        {
            if (charge.SharedName is null || ChangeUserCount(charge, 1) == 1)
                ChangeTotal(charge, charge.Amount);
        }
    }

    /// <summary>Removes charges that were added before.</summary>
    public void Remove(IReadOnlyList<Charge> charges)
    {
        foreach (var charge in charges)
        {
            if (charge.SharedName is null || ChangeUserCount(charge, -1) == 0)
                ChangeTotal(charge, -charge.Amount);
        }
    }

    /// <summary>Changes the amount of a shared charge for all its users. Returns false if it has none.</summary>
    public bool TryChangeAmount(Charge charge, long amount)
    {
        if (!userCounts.Remove(charge, out var count))
            return false;
        userCounts.Add(charge with { Amount = amount }, count);
        ChangeTotal(charge, amount - charge.Amount);
        return true;
    }

    /// <summary>Adds the charges if they all fit. The account must not be exceeded already.</summary>
    /// <param name="kind">The kind of the object, for the message.</param>
    /// <returns>The error for the first budget that the charges exceed, or null if they were added.</returns>
    public Diagnostic? TryAdd(string kind, IReadOnlyList<Charge> charges)
    {
        Add(charges);
        if (!IsExceeded)
            return null;

        var exceeded = charges.First(charge => GetTotal(charge) > budgets.GetLimit(ns, charge.Budget));
        var requested = GetTotal(exceeded);
        Remove(charges);
        return CreateError(kind, exceeded, requested - GetTotal(exceeded));
    }

    /// <summary>
    /// Creates the error. The usage is a percentage, because an exact number would change the status of every rejected
    /// object whenever an older object changes.
    /// </summary>
    private Diagnostic CreateError(string kind, Charge charge, long needed)
    {
        var limit = budgets.GetLimit(ns, charge.Budget);
        var percent = GetTotal(charge) * 100 / Math.Max(limit, 1);
        var scope = charge.Scope is null ? "" : $" for {charge.Scope}";
        var usage = GetTotal(charge) == 0 ? "" : $" and older objects use {percent}% of it";
        return RoutingReason.BudgetExceeded.ToDiagnostic(
            string.Create(
                CultureInfo.InvariantCulture,
                $"The {kind} needs {needed:N0} of the {charge.Budget} budget of namespace {ns}, but the limit{scope} "
                    + $"is {limit:N0}{usage}."),
            $"{charge.Budget.Remedy}, or ask the cluster operator to raise the budget.");
    }

    private long GetTotal(Charge charge) => totals.GetValueOrDefault((charge.Budget, charge.Scope));

    private void ChangeTotal(Charge charge, long difference)
    {
        var limit = budgets.GetLimit(ns, charge.Budget);
        var before = GetTotal(charge);
        var after = before + difference;
        if (before > limit)
            exceededCount--;
        if (after > limit)
            exceededCount++;

        if (after == 0)
            totals.Remove((charge.Budget, charge.Scope));
        else
            totals[(charge.Budget, charge.Scope)] = after;
    }

    private int ChangeUserCount(Charge charge, int difference)
    {
        var count = userCounts.GetValueOrDefault(charge) + difference;
        if (count == 0)
            userCounts.Remove(charge);
        else
            userCounts[charge] = count;
        return count;
    }
}
