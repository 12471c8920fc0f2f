using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Translation.Inputs;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Budgets;

/// <summary>
/// Counts the steps of the work for one object while that work is done, and collects the object's other charges. The
/// count must depend only on the input, so a result from a cache is charged as if it had been computed again.
/// </summary>
/// <remarks>
/// A step is one serialized byte or one step of matching, and takes roughly 10 ns. The constants convert other work.
/// </remarks>
/// <param name="maxSteps">The number of steps after which the work stops.</param>
internal sealed class WorkMeter(long maxSteps)
{
    /// <summary>The steps for visiting a rule or a reference.</summary>
    public const int StepsPerItem = 150;

    /// <summary>The steps for visiting a host of an Ingress, which becomes a part of the snapshot.</summary>
    public const int StepsPerHost = 1_500;

    /// <summary>The steps for parsing a character or compiling an instruction.</summary>
    public const int StepsPerSymbol = 16;

    private readonly Dictionary<(Budget Budget, string? Scope), long> totals = [];
    private readonly HashSet<Charge> sharedCharges = [];

    /// <summary>The steps that are left. The value is negative once the limit has been exceeded.</summary>
    public long RemainingSteps => maxSteps - Steps;

    public long Steps { get; private set; }

    /// <summary>Whether the work stopped early. Its results are then incomplete, and the object is rejected.</summary>
    public bool IsExhausted => Steps > maxSteps;

    /// <summary>Returns the length of a value in JSON, in bytes. An escaped character takes six bytes.</summary>
    public static long GetLength<T>(T value, JsonTypeInfo<T> json) =>
        JsonSerializer.SerializeToUtf8Bytes(value, json).Length;

    public void Spend(long steps) => Steps += steps;

    /// <summary>Runs a match with the remaining steps, and charges those that it takes.</summary>
    public T Match<T>(Func<MatchMeter, T> match)
    {
        var meter = new MatchMeter(RemainingSteps);
        var result = match(meter);
        Spend(RemainingSteps - meter.RemainingSteps);
        return result;
    }

    /// <summary>Charges each item as it is enumerated. The sequence ends early if the meter is exhausted.</summary>
    public IEnumerable<T> Visit<T>(IEnumerable<T> items, int stepsPerItem = StepsPerItem)
    {
        foreach (var item in items)
        {
            Spend(stepsPerItem);
            if (IsExhausted)
                yield break;
            yield return item;
        }
    }

    /// <param name="scope">The value of <see cref="Charge.Scope"/>.</param>
    public void Add(Budget budget, long amount, string? scope = null)
    {
        if (budget == Budget.TranslationSteps)
            Spend(amount);
        else if (amount > 0)
            totals[(budget, scope)] = totals.GetValueOrDefault((budget, scope)) + amount;
    }

    public void Add(IEnumerable<Charge> charges)
    {
        foreach (var charge in charges)
        {
            if (charge.SharedName is null)
                Add(charge.Budget, charge.Amount, charge.Scope);
            else
                sharedCharges.Add(charge);
        }
    }

    /// <summary>Charges the length of something that is sent to the proxies, and the work of serializing it.</summary>
    public void AddConfig(long bytes)
    {
        Spend(bytes);
        Add(Budget.ConfigBytes, bytes);
    }

    /// <inheritdoc cref="AddConfig(long)"/>
    public void AddConfig<T>(T value, JsonTypeInfo<T> json) => AddConfig(GetLength(value, json));

    /// <inheritdoc cref="AddConfig(long)"/>
    public void AddConfig(string text) => AddConfig(text, SnapshotJson.Default.String);

    /// <summary>Charges one use of an expression, because a proxy parses and compiles each use.</summary>
    public void AddExpression(ParsedExpression expression)
    {
        Spend((long)(expression.Length + expression.InstructionCount) * StepsPerSymbol);
        Add(Budget.Expressions, 1);
    }

    /// <summary>Charges instructions to a hostname. A request can match several wildcards, so they share one.</summary>
    public void AddMatchCost(string hostname, long instructions) => Add(
        Budget.RegexMatchCost,
        instructions,
        hostname is "" or ['*', ..] ? "wildcard hostnames" : $"hostname {hostname}");

    /// <summary>Charges reading a route or Ingress.</summary>
    /// <param name="maxBytes">The limit of <see cref="Budget.RouteBytes"/>, which each object has to itself.</param>
    /// <returns>False if the object is too long, so that it is rejected without further work.</returns>
    public bool TryAddSpec(long bytes, long maxBytes)
    {
        Spend(bytes);
        if (bytes > maxBytes)
            Add(Budget.RouteBytes, bytes, "one object");
        return bytes <= maxBytes && !IsExhausted;
    }

    public BudgetDemand ToDemand()
    {
        if (IsExhausted)
            return new BudgetDemand(maxSteps, [], IsComplete: false);
        var charges = totals.Select(total => new Charge(total.Key.Budget, total.Value, Scope: total.Key.Scope));
        return new BudgetDemand(Steps, [.. charges, .. sharedCharges], IsComplete: true);
    }
}
