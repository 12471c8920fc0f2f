using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Ingresses.Parsing;

/// <summary>Assigns the entries of an Ingress's <c>spec.tls</c> to its hosts.</summary>
internal static class IngressTlsReader
{
    /// <param name="hosts">The hosts of the rules. An entry is added for each TLS host that no rule covers.</param>
    public static void AddTo(Dictionary<string, HostSpec> hosts, Ingress ingress, Tenancy tenancy)
    {
        var ruleSpecs = hosts.Values.Where(spec => spec.HasRule).ToList();
        var specsByWildcard = ruleSpecs.ToLookup(spec => HostKey.GetWildcard(spec.Host), StringComparer.Ordinal);
        var secretsByHost =
            from entry in ingress.Spec.Tls
            from host in (entry.Hosts ?? []).DefaultIfEmpty("")
            group entry.SecretName by host.ToLowerInvariant();
        foreach (var entries in secretsByHost)
        {
            var host = entries.Key;

            // One Secret more than the limit is enough to report the limit.
            var secrets = entries.Where(name => !string.IsNullOrEmpty(name)).Distinct()
                .Take(HostSpec.MaxCertificates + 1)
                .Select(name => new ObjectKey(ingress.Metadata.Key.Namespace, name!)).ToList();
            List<HostSpec> covered = host switch
            {
                "" => ruleSpecs,
                ['*', ..] => [.. specsByWildcard[host]],
                _ => FindRuleSpec(host) is { } exact ? [exact] : [],
            };
            if (covered.Count == 0 && host.Length > 0)
            {
                // The proxy selects among the certificates of a wider rule by SNI. A name that is not assigned gets
                // a spec instead, which the admission rejects.
                var isAssigned = tenancy.Allows(ingress.Metadata.Key.Namespace, host);
                if (isAssigned && (FindRuleSpec(HostKey.GetWildcard(host)) ?? FindRuleSpec("")) is { } wider)
                {
                    wider.Secrets.AddRange(secrets);
                    continue;
                }

                // Another Ingress may have a rule for the host.
                hosts.Add(host, new HostSpec(host));
                covered = [hosts[host]];
            }

            foreach (var spec in covered)
            {
                spec.RequiresTls = true;
                spec.Secrets.AddRange(secrets);
            }
        }

        HostSpec? FindRuleSpec(string host) =>
            hosts.GetValueOrDefault(host) is { HasRule: true } found ? found : null;
    }

    /// <summary>Applies <c>spec.tls</c> also to the hosts that it does not list, as ingress-nginx does.</summary>
    public static void AddToUnlistedHosts(IEnumerable<HostSpec> hosts, Ingress ingress)
    {
        if (ingress.Spec.Tls.Count == 0)
            return;
        var listed = ingress.Spec.Tls.SelectMany(entry => entry.Hosts ?? [])
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        var secrets = ingress.Spec.Tls.Select(entry => entry.SecretName).Where(name => !string.IsNullOrEmpty(name))
            .Distinct().Take(HostSpec.MaxCertificates)
            .Select(name => new ObjectKey(ingress.Metadata.Key.Namespace, name!)).ToList();
        foreach (var spec in hosts.Where(spec => spec.Host.Length > 0 && !listed.Contains(spec.Host)))
        {
            spec.RequiresTls = true;
            spec.CandidateSecrets = secrets;
        }
    }
}
