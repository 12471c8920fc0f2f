namespace Clarion.Routing.Snapshots;

/// <summary>The operator's declaration of which namespaces may serve which hostnames.</summary>
/// <param name="Domains">
/// The namespaces of each assigned domain, or null if multi-tenancy is off and all namespaces trust each other. A key
/// is a lowercase hostname, a wildcard such as <c>*.example.com</c> for the names at any depth below it, or <c>*</c>
/// for all other names and the rules without a host.
/// </param>
public sealed record Tenancy(IReadOnlyDictionary<string, IReadOnlyList<string>>? Domains)
{
    public static Tenancy Off { get; } = new(Domains: null);

    public bool IsEnabled => Domains is not null;

    /// <summary>Returns whether a namespace may serve a hostname.</summary>
    /// <param name="host">A value in the format of <see cref="GatewayListener.Hostname"/>.</param>
    public bool Allows(string ns, string host) => !IsEnabled || FindNamespaces(host).Contains(ns);

    /// <summary>Returns whether the rules of a wildcard or of the source of an alias may also serve a host.</summary>
    public bool AllowsRules(string source, string host) => FindNamespaces(source).All(ns => Allows(ns, host));

    /// <summary>Returns the namespaces of the most specific assignment, or an empty list if there is none.</summary>
    /// <param name="host">A value in the format of <see cref="GatewayListener.Hostname"/>.</param>
    public IReadOnlyList<string> FindNamespaces(string host)
    {
        ArgumentNullException.ThrowIfNull(host);
        if (Domains is null)
            return [];
        if (Domains.TryGetValue(host, out var namespaces))
            return namespaces;

        for (var dot = host.IndexOf('.', 0); dot >= 0; dot = host.IndexOf('.', dot + 1))
        {
            if (Domains.TryGetValue($"*{host[dot..]}", out namespaces))
                return namespaces;
        }

        return Domains.GetValueOrDefault("*") ?? [];
    }
}
