using Clarion.Api.Meta;
using Clarion.Api.Networking;

namespace Clarion.Routing.Ingresses;

/// <summary>Assigns the entries of an Ingress's <c>spec.tls</c> to its claims.</summary>
internal static class IngressTlsReader
{
    /// <param name="hosts">The claims of the rules. A claim is added for each TLS host that no rule covers.</param>
    public static void AddTo(Dictionary<string, HostClaim> hosts, Ingress ingress)
    {
        var ruleClaims = hosts.Values.Where(claim => claim.HasRule).ToList();
        var claimsByWildcard = ruleClaims.ToLookup(claim => GetWildcard(claim.Host), StringComparer.Ordinal);
        var secretsByHost =
            from entry in ingress.Spec.Tls
            from host in (entry.Hosts ?? []).DefaultIfEmpty("")
            group entry.SecretName by host.ToLowerInvariant();
        foreach (var entries in secretsByHost)
        {
            var host = entries.Key;

            // One Secret more than the limit is enough to report the limit.
            var secrets = entries.Where(name => !string.IsNullOrEmpty(name)).Distinct()
                .Take(IngressHost.MaxCertificates + 1)
                .Select(name => new ObjectKey(ingress.Metadata.Key.Namespace, name!)).ToList();
            List<HostClaim> covered = host switch
            {
                "" => ruleClaims,
                ['*', ..] => [.. claimsByWildcard[host]],
                _ => FindRuleClaim(host) is { } exact ? [exact] : [],
            };
            if (covered.Count == 0 && host.Length > 0)
            {
                // The proxy selects among the certificates of a wider rule by SNI.
                if ((FindRuleClaim(GetWildcard(host)) ?? FindRuleClaim("")) is { } wider)
                {
                    wider.Secrets.AddRange(secrets);
                    continue;
                }

                // Another Ingress in the same namespace may have a rule for the host.
                hosts.Add(host, new HostClaim(host));
                covered = [hosts[host]];
            }

            foreach (var claim in covered)
            {
                claim.RequiresTls = true;
                claim.Secrets.AddRange(secrets);
            }
        }

        HostClaim? FindRuleClaim(string host) =>
            hosts.GetValueOrDefault(host) is { HasRule: true } found ? found : null;
    }

    /// <summary>Replaces the first label with an asterisk. A host without a dot is returned unchanged.</summary>
    public static string GetWildcard(string host) =>
        host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot ? $"*{host[dot..]}" : host;
}
