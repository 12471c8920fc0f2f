using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>Applies the annotation <c>ssl-passthrough</c>, which takes all TLS connections of a host.</summary>
internal static class HostPassthrough
{
    /// <param name="problems">Receives the problems.</param>
    /// <returns>The rule for the host's TLS connections, or null if the proxy terminates them.</returns>
    public static StreamRule? CreateRule(MergedHost host, List<IngressProblem> problems)
    {
        var byIsValid = host.WithRules.Where(ingress => ingress.Settings.IsPassthrough)
            .ToLookup(ingress => host.Name.Length > 0 && FindRootPath(host, ingress) is not null);
        problems.AddRange(byIsValid[false].Select(ingress => new IngressProblem(
            ingress,
            RoutingReason.SettingIgnored,
            $"Annotation {NginxAnnotations.Prefix}ssl-passthrough is not used for {host.Description}.",
            "Add a rule with a host and the path \"/\".")));
        if (byIsValid[true].FirstOrDefault() is not { } winner)
            return null;

        var others = host.WithRules.Concat(host.Canaries).Where(other => other != winner && !other.IsSolver(host.Name));
        problems.AddRange(others.Select(other => new IngressProblem(
            other,
            RoutingReason.HostNotServed,
            $"The Ingress receives no HTTPS requests for {host.Description}, because Ingress {winner.Key} uses "
                + "ssl-passthrough.",
            "Use another host.")));

        problems.AddRange(FindIgnoredLimits(winner));
        var control = FindUnenforceableControl(host, winner);
        if (control is not null)
        {
            problems.Add(new IngressProblem(
                winner,
                RoutingReason.UnsupportedValue,
                $"TLS connections for {host.Description} are closed, because {control} cannot be enforced with "
                    + "ssl-passthrough.",
                "Remove ssl-passthrough or the access control."));
        }

        if (control is not null || !winner.IsUsable)
            return new StreamRule(winner.Name, [""], []) { Policies = [IngressNames.DenyAllPolicy] };
        return new StreamRule(winner.Name, [""], [winner.CreateBackend(FindRootPath(host, winner)!)])
        {
            Policies =
                [.. winner.PolicyParts.Select(part => part.Name).Prepend(winner.Policies!.Main).OfType<string>()],
            IsUnlogged = winner.Settings.IsUnlogged,
        };
    }

    private static IEnumerable<IngressProblem> FindIgnoredLimits(IngressState ingress) =>
        from binding in ingress.TrafficPolicies.ForObject
        from entry in binding.Fields
        where entry.IsClientLimit && entry.Needs.HasFlag(TargetFeatures.Http)
        select new IngressProblem(
            ingress,
            RoutingReason.SettingIgnored,
            $"spec.{entry.Name} of TrafficPolicy {binding.Policy.Key} does not apply to TLS connections with "
                + "ssl-passthrough.",
            "Use connectionLimit without a header, or remove ssl-passthrough.");

    private static PathSpec? FindRootPath(MergedHost host, IngressState ingress) =>
        ingress.GetSpec(host.Name).Paths.Find(path => path.Stem.Length == 0) ?? ingress.DefaultBackend;

    /// <summary>The parser has already reported the annotations that make the Ingress unusable.</summary>
    private static string? FindUnenforceableControl(MergedHost host, IngressState ingress)
    {
        if (!ingress.IsUsable)
            return null;
        if ((host.FindStricterIngress(ingress) ?? host.PathDenier) is { } sibling)
            return $"an access control of Ingress {sibling.Key}";
        var needsHttp = ingress.TrafficPolicies.ForObject.Concat(ingress.Class.Policies.ForObject).Where(binding =>
            binding.Protection is { RequiresIdentity: true } or { IsClosed: true });
        return needsHttp.Select(binding => $"TrafficPolicy {binding.Policy.Key}").FirstOrDefault();
    }
}
