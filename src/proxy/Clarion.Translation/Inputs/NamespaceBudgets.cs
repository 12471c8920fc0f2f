using System.Globalization;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>The limits of every namespace. An instance is immutable.</summary>
public sealed class NamespaceBudgets
{
    /// <summary>The largest limit. It keeps sums and percentages from overflowing.</summary>
    private const long MaxLimit = 1_000_000_000_000;

    /// <summary>The configured limits. An empty namespace stands for all namespaces.</summary>
    private readonly Dictionary<(string Namespace, Budget Budget), long> limits;

    private NamespaceBudgets(Dictionary<(string Namespace, Budget Budget), long> limits) => this.limits = limits;

    public static NamespaceBudgets Default { get; } = new([]);

    /// <summary>
    /// The defaults, for a tool that does not know the controller's options. A rejection is then only a warning.
    /// </summary>
    public static NamespaceBudgets Assumed { get; } = new([]);

    /// <summary>
    /// Parses a comma-separated list of <c>[NAMESPACE/]BUDGET=LIMIT</c>. An entry without a namespace changes the
    /// default.
    /// </summary>
    /// <exception cref="FormatException">An entry is invalid. The message is the fix.</exception>
    public static NamespaceBudgets Parse(string text)
    {
        var limits = new Dictionary<(string Namespace, Budget Budget), long>();
        foreach (var entry in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (entry.Split('=') is not [var target, var limitText])
                throw new FormatException($"Write \"{entry}\" as BUDGET=LIMIT or NAMESPACE/BUDGET=LIMIT.");
            var slash = target.IndexOf('/', StringComparison.Ordinal);
            var ns = target[..Math.Max(slash, 0)];
            if (slash == 0 || !ns.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-'))
                throw new FormatException($"Use the name of a namespace in front of the slash in \"{entry}\".");
            var budget = Budget.All.FirstOrDefault(candidate => candidate.Name == target[(slash + 1)..])
                ?? throw new FormatException($"Use one of the budgets {string.Join(", ", Budget.All)}.");
            if (!long.TryParse(limitText, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)
                || limit > MaxLimit)
                throw new FormatException($"Use an integer from 0 to {MaxLimit} for {target}.");
            if (!limits.TryAdd((ns, budget), limit))
                throw new FormatException($"Set {target} only once.");
        }

        return new NamespaceBudgets(limits);
    }

    public long GetLimit(string ns, Budget budget) => limits.TryGetValue((ns, budget), out var limit)
        ? limit
        : limits.GetValueOrDefault(("", budget), budget.DefaultLimit);

    /// <summary>Creates the diagnostic for an object that does not fit into these budgets.</summary>
    internal Diagnostic CreateError(string detail, string fix)
    {
        if (this != Assumed)
            return RoutingReason.BudgetExceeded.ToDiagnostic(detail, fix);
        detail += " This assumes the default budgets, and the rest of the object was not checked.";
        return RoutingReason.BudgetExceeded.ToDiagnostic(detail, fix) with { Severity = DiagnosticSeverity.Warning };
    }
}
