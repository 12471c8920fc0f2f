using System.Text.Json.Serialization;
using Clarion.Routing.Patterns;

namespace Clarion.Routing.Snapshots;

/// <summary>The operator's declaration of which namespaces may serve which hostnames.</summary>
/// <param name="Domains">
/// The namespaces of each assigned domain, or null if multi-tenancy is off and all namespaces trust each other. A key
/// is a lowercase hostname, a wildcard such as <c>*.example.com</c> for the names at any depth below it, or <c>*</c>
/// for all other names and the rules without a host.
/// </param>
public sealed record Tenancy(IReadOnlyDictionary<string, IReadOnlyList<string>>? Domains)
{
    /// <summary>The assignments without their asterisks, so that a lookup for a request does not allocate.</summary>
    private readonly Dictionary<string, IReadOnlyList<string>> index =
        Domains?.ToDictionary(entry => entry.Key.TrimStart('*'), entry => entry.Value, StringComparer.OrdinalIgnoreCase)
        ?? [];

    private readonly ILookup<string, string>? domainsByNamespace = Domains
        ?.SelectMany(entry => entry.Value, (entry, ns) => (Namespace: ns, Domain: entry.Key))
        .ToLookup(entry => entry.Namespace, entry => entry.Domain);

    public static Tenancy Off { get; } = new(Domains: null);

    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Domains { get; } = Domains;

    [JsonIgnore]
    public bool IsEnabled => Domains is not null;

    /// <summary>Returns whether a namespace may serve a hostname.</summary>
    /// <param name="host">A value in the format of <see cref="GatewayListener.Hostname"/>.</param>
    public bool Allows(string ns, ReadOnlySpan<char> host) => !IsEnabled || FindNamespaces(host).Contains(ns);

    /// <summary>Returns whether a namespace may serve all names below a domain, and its apex if assigned.</summary>
    public bool AllowsWholeDomain(string ns, string domain) => Domains is null
        || (Allows(ns, $"*.{domain}") && (Allows(ns, domain) || FindNamespaces(domain).Count == 0)
            && Domains.Keys.All(name => !name.EndsWith($".{domain}", StringComparison.Ordinal) || Allows(ns, name)));

    /// <summary>Returns whether a wider assignment lets a namespace other than the given one take a hostname.</summary>
    public bool IsClaimableByOthers(string ns, string host) =>
        Domains?.ContainsKey(host) == false && FindNamespaces(host).Any(other => other != ns);

    /// <summary>Returns whether a namespace may serve at least one of the names that a hostname matches.</summary>
    public bool AllowsAny(string ns, string host) =>
        Allows(ns, host) || domainsByNamespace![ns].Any(domain => HostnameMatcher.Covers(host, domain));

    /// <summary>Returns whether the rules of a wildcard or of the source of an alias may also serve a host.</summary>
    public bool AllowsRules(string source, ReadOnlySpan<char> host)
    {
        var authors = FindNamespaces(source);
        var allowed = FindNamespaces(host);
        return ReferenceEquals(authors, allowed) || authors.All(allowed.Contains);
    }

    /// <summary>Returns the namespaces of the most specific assignment, or an empty list if there is none.</summary>
    /// <param name="host">A request's host, or a value in the format of <see cref="GatewayListener.Hostname"/>.</param>
    public IReadOnlyList<string> FindNamespaces(ReadOnlySpan<char> host)
    {
        host = host.TrimEnd('.');
        var lookup = index.GetAlternateLookup<ReadOnlySpan<char>>();
        if (lookup.TryGetValue(host, out var namespaces))
            return namespaces;

        for (var start = Math.Max(host.Length - DnsName.MaxLength, 0); start < host.Length; start++)
        {
            if (host[start] == '.' && lookup.TryGetValue(host[start..], out namespaces))
                return namespaces;
        }

        return index.GetValueOrDefault("") ?? [];
    }
}
