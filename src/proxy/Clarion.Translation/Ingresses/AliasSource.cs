using Clarion.Translation.Budgets;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Selects the Ingresses of a host that its server aliases copy. The limit admits whole namespaces, starting with the
/// owner, because the access controls of one Ingress can protect a part of another Ingress in its namespace.
/// </summary>
internal static class AliasSource
{
    /// <summary>The limit for what one alias copies, about 300 paths. Each byte takes a step.</summary>
    public const int MaxSteps = 128 * 1024;

    /// <summary>Selects the Ingresses, and reports those of other namespaces that do not fit.</summary>
    /// <returns>
    /// The same instance if all fit. Null if the host has no server alias or the owner's Ingresses do not fit.
    /// </returns>
    public static SharedHost? Select(SharedHost shared)
    {
        var hasAlias = shared.WithRules.Exists(state => state.Mode == IngressMode.Served && shared.IsOfOwner(state)
            && state.Aliases is [{ IsRedirect: false } alias, ..] && alias.Source == shared.Host);
        if (!hasAlias)
            return null;
        var namespaces = shared.All.Concat(shared.Canaries).GroupBy(entry => entry.Ingress.Key.Namespace)
            .OrderByDescending(entries => entries.Key == shared.Owner!.Key.Namespace);
        var selected = new List<IngressState>();

        // A host that validates clients has a separate listener for TLS, which holds the CAs.
        var validation = shared.ClientValidator?.ClientValidation;
        var listenerCount = validation is null ? 1 : 2;
        long remainingSteps = MaxSteps - (validation?.CaCertificates.Length ?? 0);
        foreach (var entries in namespaces)
        {
            var meter = new WorkMeter(remainingSteps / listenerCount);
            foreach (var (ingress, spec) in meter.Visit(entries))
                AddCopy(meter, shared, ingress, spec);
            if (!meter.IsExhausted)
            {
                remainingSteps -= listenerCount * meter.Steps;
                selected.AddRange(entries.Select(entry => entry.Ingress));
                continue;
            }

            if (entries.Key == shared.Owner!.Key.Namespace)
                return null;
            foreach (var (ingress, _) in entries)
                ReportOmission(shared, ingress);
        }

        var isComplete = selected.Count == shared.All.Count + shared.Canaries.Count;
        return isComplete ? shared : new SharedHost(shared.Host, selected);
    }

    private static void AddCopy(WorkMeter meter, SharedHost shared, IngressState ingress, HostSpec spec)
    {
        if (ingress.Mode == IngressMode.Served)
            IngressCharges.AddHost(meter, ingress, spec);
        else
            IngressCharges.AddGuard(meter, ingress, spec);
        if (ingress is { IsCanary: true, Links: { BudgetError: null } })
            CanaryRouting.AddCopies(meter, shared, ingress, spec);
    }

    private static void ReportOmission(SharedHost shared, IngressState ingress) => shared.Report(
        ingress, RoutingReason.IngressConflict,
        $"The Ingress is not served for the aliases of {shared.Description}, because the rules of namespace "
            + $"{ingress.Key.Namespace} do not fit into the {MaxSteps} translation steps of an alias.",
        "Use fewer paths on the host, or add rules for the aliases to all of its Ingresses.");
}
