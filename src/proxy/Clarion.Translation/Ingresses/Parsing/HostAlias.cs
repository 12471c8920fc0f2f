using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Translation.Ingresses.Parsing;

/// <summary>A hostname that <c>server-alias</c> or <c>from-to-www-redirect</c> adds to the host of a rule.</summary>
/// <param name="Source">The host of the rule.</param>
/// <param name="IsRedirect">Whether requests are redirected to the source instead of being served.</param>
internal sealed record HostAlias(string Host, string Source, bool IsRedirect)
{
    private const string Www = "www.";

    /// <summary>The annotation, for messages.</summary>
    public string Annotation => NginxAnnotations.Prefix + (IsRedirect ? "from-to-www-redirect" : "server-alias");

    /// <summary>
    /// Returns the aliases of an Ingress. As in nginx, server aliases belong to its first host by name. They
    /// precede the redirects.
    /// </summary>
    public static List<HostAlias> CreateAll(NginxSettings settings, IEnumerable<HostSpec> specs)
    {
        if (settings.ServerAliases.Count == 0 && !settings.Redirects.RedirectsWww)
            return [];
        var hosts = specs.Where(spec => spec is { HasRule: true, Host.Length: > 0 }).Select(spec => spec.Host)
            .Order(StringComparer.Ordinal).ToList();
        var aliases = hosts.Take(1).SelectMany(
            _ => settings.ServerAliases.Except(hosts), (source, alias) => new HostAlias(alias, source, false));
        var redirects =
            from host in hosts
            where settings.Redirects.RedirectsWww && host[0] != '*'
            let other = host.StartsWith(Www, StringComparison.Ordinal) ? host[Www.Length..] : Www + host
            select new HostAlias(other, host, IsRedirect: true);
        return [.. aliases.Concat(redirects).DistinctBy(alias => alias.Host)];
    }
}
