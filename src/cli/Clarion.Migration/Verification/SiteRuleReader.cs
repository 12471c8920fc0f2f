using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Schemas;

namespace Clarion.Migration.Verification;

/// <summary>A host and a path that an object routes. Both are untrusted.</summary>
/// <param name="Host">A hostname, a wildcard such as <c>*.example.com</c>, or <c>*</c> for all hosts.</param>
internal sealed record SiteRule(string Host, string Path, bool IsRegex = false)
{
    public bool IsHead { get; init; }

    public bool ExpectsTls { get; init; }

    /// <summary>Whether the rule also depends on something that the requests lack, such as a header.</summary>
    public bool HasOtherConditions { get; init; }
}

/// <summary>Reads the hosts and paths of routing objects, regardless of the controller that serves them.</summary>
internal sealed partial class SiteRuleReader(IReadOnlyList<InputObject> objects)
{
    public const string AnyHost = "*";

    private const string NginxPrefix = "nginx.ingress.kubernetes.io/";

    private readonly ILookup<(string Kind, string Name), InputObject> objectsByName =
        objects.ToLookup(item => (item.Kind, item.Name));

    [GeneratedRegex("""(?<name>\b\w+)\((?>\s*[`"](?<value>[^`"]*)[`"]\s*,?)+\)""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex TraefikMatcher { get; }

    public IEnumerable<SiteRule> Read(InputObject item) => item.Kind switch
    {
        "Ingress" => ReadIngress(item),
        "HTTPRoute" => ReadHttpRoute(item),
        "IngressRoute" => item.Spec.GetArray("routes").EnumerateObjects().SelectMany(ReadTraefikRoute),
        _ => [],
    };

    /// <summary>Returns the listeners that a route refers to, as far as the input contains them.</summary>
    public IEnumerable<JsonObject> GetListeners(InputObject route) =>
        from reference in route.Spec.GetArray("parentRefs").EnumerateObjects()
        from parent in objectsByName[(reference.GetString("kind") ?? "Gateway", reference.GetString("name") ?? "")]
        where parent.Namespace.Length == 0 || parent.Namespace == (reference.GetString("namespace") ?? route.Namespace)
        from listener in parent.Spec.GetArray("listeners").EnumerateObjects()
        where listener.GetString("protocol") is "HTTP" or "HTTPS"
        where reference.GetString("sectionName") is not { } section || section == listener.GetString("name")
        select listener;

    private static IEnumerable<JsonObject> GetItemsOrDefault(JsonObject? parent, string name) =>
        parent.GetArray(name).EnumerateObjects().DefaultIfEmpty([]);

    private static IEnumerable<SiteRule> ReadIngress(InputObject ingress)
    {
        var tlsHosts = ingress.Spec.GetArray("tls").EnumerateObjects()
            .SelectMany(entry => entry.GetArray("hosts").EnumerateStrings()).ToHashSet();
        var rules =
            from rule in GetItemsOrDefault(ingress.Spec, "rules")
            from host in GetIngressHosts(ingress, rule.GetString("host") ?? AnyHost)
            from entry in GetItemsOrDefault(rule.GetObject("http"), "paths")
            select new SiteRule(host, entry.GetString("path") ?? "/", IsRegex(ingress, entry))
            {
                ExpectsTls = tlsHosts.Contains(host),
                HasOtherConditions = ingress.Annotations.GetString(NginxPrefix + "canary") == "true",
            };
        return ingress.Spec.ContainsKey("defaultBackend")
            ? rules.Concat(tlsHosts.Select(host => new SiteRule(host, "/") { ExpectsTls = true }))
            : rules;
    }

    private static bool IsRegex(InputObject ingress, JsonObject entry)
    {
        var mayBeRegex = entry.GetString("pathType") is not ("Exact" or "Prefix")
            || ingress.Annotations.ContainsKey(NginxPrefix + "use-regex")
            || ingress.Annotations.ContainsKey(NginxPrefix + "rewrite-target");
        return mayBeRegex && entry.GetString("path")?.Any(@"\^$*+?()[]{}|".Contains) == true;
    }

    private static IEnumerable<string> GetIngressHosts(InputObject ingress, string host)
    {
        yield return host;
        var aliases = ingress.Annotations.GetString(NginxPrefix + "server-alias") ?? "";
        foreach (var alias in aliases.Replace(',', ' ').Split(' ', StringSplitOptions.RemoveEmptyEntries))
            yield return alias;
        if (ingress.Annotations.GetString(NginxPrefix + "from-to-www-redirect") == "true" && !host.StartsWith('*'))
            yield return host.StartsWith("www.", StringComparison.Ordinal) ? host["www.".Length..] : $"www.{host}";
    }

    /// <summary>Reads a route of Traefik, which can protect a path that the replacing HTTPRoute omits.</summary>
    private static IEnumerable<SiteRule> ReadTraefikRoute(JsonObject route)
    {
        var values = TraefikMatcher.Matches(route.GetString("match") ?? "")
            .SelectMany(match => match.Groups["value"].Captures, (match, value) => (match, value))
            .ToLookup(entry => entry.match.Groups["name"].Value, entry => entry.value.Value);
        var hasOtherConditions =
            values.Any(entry => entry.Key is not ("Host" or "Path" or "PathPrefix" or "PathRegexp"));
        return from host in values["Host"].Concat(values["HostRegexp"]).DefaultIfEmpty(AnyHost)
               from path in values["Path"].Concat(values["PathPrefix"]).Concat(values["PathRegexp"]).DefaultIfEmpty("/")
               select new SiteRule(host, path, values["PathRegexp"].Contains(path))
               {
                   HasOtherConditions = hasOtherConditions,
               };
    }

    private IEnumerable<SiteRule> ReadHttpRoute(InputObject route)
    {
        var hostnames = route.Spec.GetArray("hostnames").EnumerateStrings().ToList();
        var inherited = GetListeners(route).Select(listener => listener.GetString("hostname") ?? AnyHost)
            .Where(host => hostnames.Count == 0 || hostnames.Any(name => RequestFilter.MatchesHost(name, host)));
        return from host in hostnames.Union(inherited).DefaultIfEmpty(AnyHost)
               from rule in GetItemsOrDefault(route.Spec, "rules")
               from match in GetItemsOrDefault(rule, "matches")
               let path = match.GetObject("path")
               select new SiteRule(host, path.GetString("value") ?? "/", path.GetString("type") == "RegularExpression")
               {
                   IsHead = match.GetString("method") == "HEAD",
                   // The value of a header or query parameter can be a credential, so the requests omit it.
                   HasOtherConditions = match.GetString("method") is not (null or "GET" or "HEAD")
                       || match.GetArray("headers")?.Count > 0 || match.GetArray("queryParams")?.Count > 0,
               };
    }
}
