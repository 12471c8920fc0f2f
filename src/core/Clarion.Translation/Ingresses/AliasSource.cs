using Clarion.Routing.Reasons;

namespace Clarion.Routing.Ingresses;

/// <summary>
/// Selects the claims on a host that its server aliases copy. The limit admits whole namespaces, starting with the
/// owner, because the access controls of one Ingress can protect a part of another Ingress in its namespace.
/// </summary>
internal static class AliasSource
{
    /// <summary>The limit on the configuration that one alias copies, about 300 paths.</summary>
    public const int MaxBytes = 128 * 1024;

    /// <summary>Selects the claims, and reports the Ingresses of other namespaces that do not fit.</summary>
    /// <returns>
    /// The same instance if all claims fit. Null if the host has no server alias or the owner's claims do not fit.
    /// </returns>
    public static HostClaims? SelectClaims(HostClaims claims)
    {
        var hasAlias = claims.WithRules.Exists(state => state.Mode == IngressMode.Served && claims.IsOfOwner(state)
            && state.Aliases.Any(alias => !alias.IsRedirect && alias.Source == claims.Host));
        if (!hasAlias)
            return null;
        var namespaces = claims.All.Concat(claims.Canaries).GroupBy(entry => entry.Ingress.Key.Namespace)
            .OrderByDescending(entries => entries.Key == claims.Owner!.Key.Namespace);
        var selected = new List<IngressState>();

        // A host that validates clients has a separate listener for TLS, which holds the CAs.
        var validation = claims.ClientValidator?.ClientValidation;
        var listenerCount = validation is null ? 1 : 2;
        long remainingBytes = MaxBytes - (validation?.CaCertificates.Length ?? 0);
        foreach (var entries in namespaces)
        {
            var bytes = listenerCount * entries.Sum(entry => IngressCost.MeasureCopy(entry.Ingress, entry.Claim));
            if (bytes <= remainingBytes)
            {
                remainingBytes -= bytes;
                selected.AddRange(entries.Select(entry => entry.Ingress));
                continue;
            }

            if (entries.Key == claims.Owner!.Key.Namespace)
                return null;
            foreach (var (ingress, _) in entries)
                ReportOmission(claims, ingress);
        }

        var isComplete = selected.Count == claims.All.Count + claims.Canaries.Count;
        return isComplete ? claims : new HostClaims(claims.Host, selected);
    }

    private static void ReportOmission(HostClaims claims, IngressState ingress) => claims.Report(
        ingress, RoutingReason.IngressConflict,
        $"The Ingress is not served for the aliases of {claims.Description}, because the rules of namespace "
            + $"{ingress.Key.Namespace} do not fit into the {MaxBytes} bytes that an alias can copy.",
        "Use fewer paths on the host, or add rules for the aliases to all of its Ingresses.");
}
