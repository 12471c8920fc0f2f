using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>States that an Ingress names a host in its spec or as an alias.</summary>
internal readonly record struct HostUse(IngressState Ingress, bool IsAlias)
{
    /// <summary>Returns the hosts and aliases of an Ingress, unless it is omitted.</summary>
    public static IEnumerable<(HostKey Host, HostUse Use)> GetAll(IngressState ingress)
    {
        if (ingress.Mode == IngressMode.Omitted)
            yield break;
        foreach (var spec in ingress.Hosts)
            yield return (new HostKey(ingress.Class.Name, spec.Host), new HostUse(ingress, IsAlias: false));
        foreach (var alias in ingress.Aliases)
            yield return (new HostKey(ingress.Class.Name, alias.Host), new HostUse(ingress, IsAlias: true));
    }
}

/// <summary>Orders and merges the Ingresses of each host.</summary>
/// <param name="getUses">Returns the uses of a host, in any order.</param>
internal sealed class HostUsers(Func<HostKey, IEnumerable<HostUse>> getUses)
{
    /// <summary>Returns the Ingresses that have a hostname as an alias, oldest first.</summary>
    public IEnumerable<IngressState> GetWithAlias(HostKey key) => SortByAge(getUses(key).Where(use => use.IsAlias));

    /// <returns>The host, or null if no Ingress has a spec for it.</returns>
    public MergedHost? Merge(HostKey key) => Merge(key, _ => true);

    /// <summary>Merges the Ingresses for unknown hosts, whose key has an empty name.</summary>
    /// <param name="findHost">Returns the result of <see cref="Merge(HostKey)"/>.</param>
    public MergedHost? MergeCatchAll(HostKey key, Func<HostKey, MergedHost?> findHost) =>
        Merge(key, ingress => ServesUnknownHosts(ingress, findHost));

    private MergedHost? Merge(HostKey key, Func<IngressState, bool> isIncluded)
    {
        var ingresses = SortByAge(getUses(key).Where(use => !use.IsAlias)).Where(isIncluded).ToList();
        return ingresses.Count > 0 ? new MergedHost(key.Host, ingresses) : null;
    }

    /// <summary>Among Ingresses that were created in the same second, ingress-nginx prefers the last name.</summary>
    private static IEnumerable<IngressState> SortByAge(IEnumerable<HostUse> uses) => uses.Select(use => use.Ingress)
        .OrderBy(ingress => ingress.CreatedAt)
        .ThenByDescending(
            ingress => ingress is { IsNginxClass: true, CreatedAt: not null } ? ingress.Key.ToString() : "",
            StringComparer.Ordinal)
        .ThenBy(ingress => ingress.Key);

    /// <summary>A client must not avoid the protection of a default backend's hosts by naming another host.</summary>
    private static bool ServesUnknownHosts(IngressState ingress, Func<HostKey, MergedHost?> findHost)
    {
        if (ingress.GetSpec("").HasRule)
            return true;
        var namedHosts = ingress.Hosts.Where(spec => spec.HasRule)
            .Select(spec => findHost(new HostKey(ingress.Class.Name, spec.Host))!);
        return !ingress.HasRejectedRule && namedHosts.All(
            host => (host.ClientValidator ?? host.PathDenier ?? host.FindStricterIngress(ingress)) is null);
    }
}
