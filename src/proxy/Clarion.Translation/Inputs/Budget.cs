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

    /// <summary>The work of the translation, in steps of roughly 10 ns. One object can use a quarter of them.</summary>
    public static Budget TranslationSteps { get; } =
        new("translationSteps", 50_000_000, "Use fewer or shorter rules and regular expressions");

    /// <summary>The matches of routes, the paths of Ingresses and the targets of TrafficPolicies.</summary>
    public static Budget Rules { get; } = new("rules", 50_000, "Remove rules");

    /// <summary>The hosts of each Ingress, and the hostnames of each route on each of its listeners.</summary>
    public static Budget Hosts { get; } = new("hosts", 50_000, "Use fewer hostnames or listeners");

    /// <summary>The distinct server aliases, which each copy the rules of a host.</summary>
    public static Budget Aliases { get; } = new("aliases", 128, "Replace server aliases with rules");

    /// <summary>The copies of the Secrets that annotations name. Each Secret has a limited length.</summary>
    public static Budget AnnotationSecrets { get; } =
        new("annotationSecrets", 256, "Use Secrets in the annotations of fewer Ingresses, hosts or paths");

    /// <summary>The Secrets and ConfigMaps that TrafficPolicies name, which the controller must watch.</summary>
    public static Budget PolicyObjects { get; } = new("policyObjects", 512, "Reference fewer Secrets and ConfigMaps");

    /// <summary>The total length of the rules, settings and certificates for the proxies, in bytes.</summary>
    public static Budget ConfigBytes { get; } = new("configBytes", 16 * 1024 * 1024, "Delete or shrink objects");

    /// <summary>The size of one route's spec, in bytes. Each route has this limit to itself.</summary>
    public static Budget RouteBytes { get; } = new("routeBytes", 512 * 1024, "Shrink or split the route");

    /// <summary>The regular expressions that the proxies compile.</summary>
    public static Budget Expressions { get; } = new("expressions", 20_000, "Use fewer regular expressions");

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
        TranslationSteps, Rules, Hosts, Aliases, Expressions, RegexMatchCost, RouteBytes, ConfigBytes, Endpoints,
        DnsNames, Listeners, ProxyPorts, Certificates, AnnotationSecrets, PolicyObjects,
    ];

    /// <summary>The name in options, Helm values and messages.</summary>
    public string Name { get; }

    public long DefaultLimit { get; }

    /// <summary>The start of a sentence that tells the namespace's owner how to use less.</summary>
    internal string Remedy { get; }

    public override string ToString() => Name;
}
