using System.Globalization;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Budgets;

/// <summary>Adds up the charges of the objects in one namespace.</summary>
internal sealed class BudgetAccount(string ns, NamespaceBudgets budgets)
{
    /// <summary>One object can use only a fraction of the steps, so that it cannot displace all newer ones.</summary>
    private const int ObjectStepsDivisor = 4;

    private readonly long maxSteps = budgets.GetLimit(ns, Budget.TranslationSteps);
    private readonly Dictionary<(Budget Budget, string? Scope), long> totals = [];

    /// <summary>The number of users of each shared charge.</summary>
    private readonly Dictionary<Charge, int> userCounts = [];

    /// <summary>The number of totals that exceed their limits, plus the number of incomplete demands.</summary>
    private int exceededCount;

    private long steps;

    public bool IsExceeded => exceededCount > 0 || steps > maxSteps;

    private long MaxObjectSteps => maxSteps / ObjectStepsDivisor;

    /// <summary>Does the work for an object. The result does not depend on what the account contains.</summary>
    public BudgetDemand Measure(Action<WorkMeter> work)
    {
        var meter = new WorkMeter(MaxObjectSteps);
        work(meter);
        return meter.ToDemand();
    }

    /// <summary>Adds a demand, even if it exceeds a limit.</summary>
    public void Add(BudgetDemand demand)
    {
        steps += demand.Steps;
        if (!demand.IsComplete)
            exceededCount++;
        foreach (var charge in demand.Charges)
        {
            if (charge.SharedName is null || ChangeUserCount(charge, 1) == 1)
                ChangeTotal(charge, charge.Amount);
        }
    }

    /// <summary>Removes a demand that was added before.</summary>
    public void Remove(BudgetDemand demand)
    {
        steps -= demand.Steps;
        if (!demand.IsComplete)
            exceededCount--;
        foreach (var charge in demand.Charges)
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

    /// <summary>Does the work for an object, and admits it as in the other overload.</summary>
    public Diagnostic? TryAdd(string kind, Action<WorkMeter> work) => TryAdd(kind, () => Measure(work));

    /// <summary>
    /// Adds the demand of an object if it fits. Otherwise only its steps are added, because that work has been done.
    /// </summary>
    /// <param name="kind">The kind of the object, for the message.</param>
    /// <param name="getDemand">Returns the demand. It is not called once the steps are used up.</param>
    /// <returns>The error for the first budget that the demand exceeds, or null if it was added.</returns>
    public Diagnostic? TryAdd(string kind, Func<BudgetDemand> getDemand)
    {
        if (steps > maxSteps)
            return CreateNoStepsError(kind);
        var demand = getDemand();
        Add(demand);
        if (!IsExceeded)
            return null;

        var exceeded = demand.Charges.Where(charge => GetTotal(charge) > budgets.GetLimit(ns, charge.Budget))
            .Select(charge => (Charge: charge, Total: GetTotal(charge))).Take(1).ToList();
        Remove(demand with { Steps = 0 });
        if (exceeded is [var first])
            return CreateLimitError(kind, first.Charge, first.Total - GetTotal(first.Charge));
        if (demand.IsComplete)
            return CreateNoStepsError(kind);
        return CreateError(
            Budget.TranslationSteps,
            $"The {kind} needs more than the {Format(MaxObjectSteps)} steps that one object can use of the "
                + $"{Budget.TranslationSteps} budget of namespace {ns}.");
    }

    private static string Format(long amount) => amount.ToString("N0", CultureInfo.InvariantCulture);

    private Diagnostic CreateNoStepsError(string kind) => CreateError(
        Budget.TranslationSteps,
        $"The {kind} does not fit into the {Budget.TranslationSteps} budget of namespace {ns}, because older objects, "
            + $"including rejected ones, leave too few of its {Format(maxSteps)} steps.");

    /// <summary>
    /// Creates the error. The usage is a percentage, because an exact number would change the status of every rejected
    /// object whenever an older object changes.
    /// </summary>
    private Diagnostic CreateLimitError(string kind, Charge charge, long needed)
    {
        var limit = budgets.GetLimit(ns, charge.Budget);
        var percent = GetTotal(charge) * 100 / Math.Max(limit, 1);
        var scope = charge.Scope is null ? "" : $" for {charge.Scope}";
        var usage = GetTotal(charge) == 0 ? "" : $" and older objects use {percent}% of it";
        return CreateError(
            charge.Budget,
            $"The {kind} needs {Format(needed)} of the {charge.Budget} budget of namespace {ns}, but the limit{scope} "
                + $"is {Format(limit)}{usage}.");
    }

    private Diagnostic CreateError(Budget budget, string detail) =>
        budgets.CreateError(detail, $"{budget.Remedy}, or ask the cluster operator to raise the budget.");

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
