using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Ingresses.Linking;

/// <summary>Finds the hosts that serve a name, which may be an alias or match a wildcard.</summary>
/// <param name="getClassNames">Returns the names of Clarion's IngressClasses.</param>
/// <param name="findHost">Returns a host, or null if no Ingress names it.</param>
internal sealed class HostSearch(
    HostUsers users, Func<ValueArray<string>> getClassNames, Func<HostKey, MergedHost?> findHost, Tenancy tenancy)
{
    /// <summary>Returns the hosts that serve a name. Exact hosts come first, and then the class of the key.</summary>
    public IEnumerable<ServingHost> FindInAllClasses(HostKey key) =>
        from className in getClassNames().Order(StringComparer.Ordinal).Prepend(key.ClassName).Distinct()
        let exact = FindServingHost(new HostKey(className, key.Host))
        let wildcard = HostKey.GetWildcard(key.Host)
        where exact is not null || tenancy.AllowsRules(wildcard, key.Host)
        let host = exact ?? FindServingHost(new HostKey(className, wildcard))
        where host is not null
        orderby exact is null
        select new ServingHost(host, className, IsExact: exact is not null);

    /// <summary>Returns the host with the rules for a name, which is the source for a server alias, or null.</summary>
    private MergedHost? FindServingHost(HostKey key)
    {
        if (findHost(key) is { HasSite: true } host)
            return host;
        var oldest = users.GetWithAlias(key).FirstOrDefault(ingress => ingress.Mode == IngressMode.Served);
        return oldest?.GetAlias(key.Host) is { IsRedirect: false } alias
            ? findHost(key with { Host = alias.Source })
            : null;
    }
}
