namespace Clarion.Translation.Inputs;

/// <summary>A shared resource of which each namespace may use a limited amount.</summary>
public sealed class Budget
{
    private Budget(string name, long defaultLimit, string remedy)
    {
        Name = name;
        DefaultLimit = defaultLimit;
        Remedy = remedy;
    }

    /// <summary>The approximate size of the proxies' configuration, in bytes.</summary>
    public static Budget ConfigBytes { get; } = new("configBytes", 16 * 1024 * 1024, "Delete or shrink objects");

    /// <summary>The size of one route's spec, in bytes. Each route has this limit to itself.</summary>
    public static Budget RouteBytes { get; } = new("routeBytes", 512 * 1024, "Shrink or split the route");

    /// <summary>The characters and instructions of all regular expressions.</summary>
    public static Budget RegexCompileCost { get; } =
        new("regexCompileCost", 1_000_000, "Use fewer or simpler regular expressions");

    /// <summary>
    /// The instructions of the regular expressions for one hostname, which is the number of steps that each character
    /// of a request can cost. Routes with a wildcard or no hostname count as one hostname.
    /// </summary>
    public static Budget RegexMatchCost { get; } =
        new("regexMatchCost", 20_000, "Use fewer or simpler regular expressions on this hostname");

    /// <summary>The endpoints of all referenced Service ports.</summary>
    public static Budget Endpoints { get; } = new("endpoints", 50_000, "Reference fewer or smaller Services");

    /// <summary>The ports of backends that are given by DNS name, which every proxy resolves periodically.</summary>
    public static Budget DnsNames { get; } = new("dnsNames", 100, "Reference fewer ExternalName Services");

    /// <summary>The listeners of Gateways and ListenerSets.</summary>
    public static Budget Listeners { get; } = new("listeners", 1_000, "Remove listeners");

    /// <summary>The distinct ports of each Gateway, which each occupy a port on every proxy.</summary>
    public static Budget ProxyPorts { get; } = new("proxyPorts", 256, "Use fewer Gateways or ports");

    /// <summary>The referenced TLS Secrets, and the certificates in the referenced CA bundles.</summary>
    public static Budget Certificates { get; } = new("certificates", 2_000, "Reference fewer certificates");

    public static IReadOnlyList<Budget> All { get; } =
    [
        RouteBytes, ConfigBytes, RegexCompileCost, RegexMatchCost, Endpoints, DnsNames, Listeners, ProxyPorts,
        Certificates,
    ];

    /// <summary>The name in options, Helm values and messages.</summary>
    public string Name { get; }

    public long DefaultLimit { get; }

    /// <summary>The start of a sentence that tells the namespace's owner how to use less.</summary>
    internal string Remedy { get; }

    public override string ToString() => Name;
}
