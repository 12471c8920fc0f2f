using System.Globalization;
using System.Text;

namespace Clarion.Lab.Proxying;

/// <summary>
/// Generates the rules of a node as a script for <c>nft -f</c>. The script replaces all rules atomically but keeps the
/// session affinity sets. Existing connections keep their backend through connection tracking.
/// </summary>
/// <remarks>
/// In a user namespace, nft cannot enlarge its socket buffer, which limits one transaction to about 200 kB. Frontends
/// with the same backends therefore share a chain, and each map is filled by one statement.
/// </remarks>
internal sealed class RuleSet
{
    public const string Table = "clarion-lab-proxy";

    /// <summary>The default of <c>sessionAffinityConfig.clientIP.timeoutSeconds</c> in Kubernetes.</summary>
    private const string AffinityTimeout = "3h";

    private const string ProtocolAndPort = "meta l4proto . th dport";

    private static readonly (string Name, string Address)[] Maps =
    [
        ("fronts4", "ipv4_addr . "), ("fronts6", "ipv6_addr . "), ("nodeports", ""), ("empty4", "ipv4_addr . "),
        ("empty6", "ipv6_addr . "),
    ];

    private readonly StringBuilder rules = new();
    private readonly SortedDictionary<string, List<string>> elementsByMap = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> chainsByBehavior = [];
    private readonly SortedSet<string> chains = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, IpFamily> sets = new(StringComparer.Ordinal);

    private RuleSet()
    {
    }

    /// <summary>
    /// Creates the rules for the frontends. If several have the same address, protocol and port, the first one is used.
    /// </summary>
    public static RuleSet Create(IEnumerable<ProxyFrontend> frontends)
    {
        var ruleSet = new RuleSet();
        foreach (var frontend in frontends.DistinctBy(frontend => (frontend.Address, frontend.Protocol, frontend.Port)))
            ruleSet.Add(frontend);
        return ruleSet;
    }

    /// <summary>Returns the script that replaces the installed rules with these rules.</summary>
    /// <param name="installed">The installed rules, or <c>null</c> if there are none.</param>
    public string ToScript(RuleSet? installed)
    {
        var script = new StringBuilder();
        script.Append(CultureInfo.InvariantCulture, $"add table inet {Table}\n");
        AppendDeclarations(script);
        script.Append(CultureInfo.InvariantCulture, $"flush table inet {Table}\n");
        foreach (var (map, _) in Maps)
            script.Append(CultureInfo.InvariantCulture, $"flush map inet {Table} {map}\n");
        foreach (var chain in installed?.chains.Except(chains) ?? [])
            script.Append(CultureInfo.InvariantCulture, $"delete chain inet {Table} {chain}\n");
        foreach (var set in installed?.sets.Keys.Except(sets.Keys) ?? [])
            script.Append(CultureInfo.InvariantCulture, $"delete set inet {Table} {set}\n");
        AppendBaseRules(script);
        script.Append(rules);
        foreach (var (map, elements) in elementsByMap)
            script.Append(
                CultureInfo.InvariantCulture, $"add element inet {Table} {map} {{ {string.Join(", ", elements)} }}\n");
        return script.ToString();
    }

    private void AppendDeclarations(StringBuilder script)
    {
        foreach (var (map, address) in Maps)
            script.Append(
                CultureInfo.InvariantCulture,
                $"add map inet {Table} {map} {{ type {address}inet_proto . inet_service : verdict; }}\n");
        script.Append(CultureInfo.InvariantCulture, $$"""
            add chain inet {{Table}} in { type nat hook prerouting priority dstnat; }
            add chain inet {{Table}} out { type nat hook output priority -100; }
            add chain inet {{Table}} after { type nat hook postrouting priority srcnat; }
            add chain inet {{Table}} unserved { type filter hook prerouting priority -110; }
            add chain inet {{Table}} refuse

            """);
        foreach (var (name, family) in sets)
            script.Append(
                CultureInfo.InvariantCulture,
                $"add set inet {Table} {name} {{ type {GetAddressType(family)}; "
                + $"flags dynamic,timeout; timeout {AffinityTimeout}; }}\n");
        foreach (var chain in chains)
            script.Append(CultureInfo.InvariantCulture, $"add chain inet {Table} {chain}\n");
    }

    private static void AppendBaseRules(StringBuilder script)
    {
        foreach (var chain in (string[])["in", "out"])
            script.Append(CultureInfo.InvariantCulture, $"""
                add rule inet {Table} {chain} ip daddr . {ProtocolAndPort} vmap @fronts4
                add rule inet {Table} {chain} ip6 daddr . {ProtocolAndPort} vmap @fronts6
                add rule inet {Table} {chain} meta nfproto ipv4 fib daddr type local {ProtocolAndPort} vmap @nodeports

                """);
        script.Append(CultureInfo.InvariantCulture, $"""
            add rule inet {Table} unserved ip daddr . meta l4proto . th dport vmap @empty4
            add rule inet {Table} unserved ip6 daddr . meta l4proto . th dport vmap @empty6
            add rule inet {Table} refuse reject
            add rule inet {Table} after meta mark & 0x4000 == 0x4000 masquerade

            """);
    }

    private void Add(ProxyFrontend frontend)
    {
        var key = $"{frontend.Protocol} . {frontend.Port}";
        var family = frontend.Address?.Family ?? IpFamily.IPv4;
        var suffix = family == IpFamily.IPv4 ? "4" : "6";
        if (frontend.Address is { } address)
            key = $"{address} . {key}";
        if (frontend.Backends.Count == 0)
        {
            if (frontend.Address is not null)
                AddMapElement($"empty{suffix}", key, frontend.Policy.RejectsWithoutBackend ? "goto refuse" : "drop");
            return;
        }

        var chain = GetChainName(frontend);
        AddMapElement(frontend.Address is null ? "nodeports" : $"fronts{suffix}", key, $"goto {chain}");
        if (chains.Add(chain))
            AddLoadBalancingRules(frontend, chain, family);
    }

    /// <summary>
    /// Returns the chain name of a frontend. A frontend with session affinity gets a dedicated chain, because its
    /// client sets are named after the chain.
    /// </summary>
    private string GetChainName(ProxyFrontend frontend)
    {
        if (frontend.Policy.HasSessionAffinity)
            return FormatChainName(
                "f", $"{frontend.Address?.ToString() ?? "node"}_{frontend.Protocol}_{frontend.Port}");
        var behavior = $"{frontend.Policy.Masquerades} {string.Join(' ', frontend.Backends)}";
        chainsByBehavior.TryAdd(behavior, $"s{chainsByBehavior.Count}");
        return chainsByBehavior[behavior];
    }

    /// <summary>
    /// Adds the rules that choose a backend: the previous one for a client with session affinity, and otherwise a
    /// random one.
    /// </summary>
    private void AddLoadBalancingRules(ProxyFrontend frontend, string chain, IpFamily family)
    {
        if (frontend.Policy.Masquerades)
            AddRule(chain, "meta mark set meta mark | 0x4000");
        var affinityChain = frontend.Policy.HasSessionAffinity ? chain : "";
        var backendChains = frontend.Backends.Select(backend => GetOrAddBackendChain(backend, family, affinityChain))
            .ToList();
        if (frontend.Policy.HasSessionAffinity)
            backendChains.ForEach(
                backendChain => AddRule(chain, $"{GetSourceMatch(family)} @c{backendChain} goto {backendChain}"));
        var mapEntries = backendChains.Select((backendChain, i) => $"{i} : goto {backendChain}");
        AddRule(chain, $"numgen random mod {backendChains.Count} vmap {{ {string.Join(", ", mapEntries)} }}");
    }

    /// <summary>
    /// Returns the DNAT chain of a backend. With session affinity, each frontend has a separate chain that also records
    /// the client.
    /// </summary>
    private string GetOrAddBackendChain(ProxyBackend backend, IpFamily family, string affinityChain)
    {
        var chain = FormatChainName("t", $"{backend.Address}_{backend.Port}{affinityChain}");
        if (!chains.Add(chain))
            return chain;
        if (affinityChain.Length > 0)
        {
            sets.Add($"c{chain}", family);
            AddRule(chain, $"update @c{chain} {{ {GetSourceMatch(family)} }}");
        }

        AddRule(chain, family == IpFamily.IPv4
            ? $"meta l4proto {{ tcp, udp }} dnat ip to {backend.Address}:{backend.Port}"
            : $"meta l4proto {{ tcp, udp }} dnat ip6 to [{backend.Address}]:{backend.Port}");
        return chain;
    }

    private void AddRule(string chain, string rule) =>
        rules.Append(CultureInfo.InvariantCulture, $"add rule inet {Table} {chain} {rule}\n");

    private void AddMapElement(string map, string key, string verdict)
    {
        elementsByMap.TryAdd(map, []);
        elementsByMap[map].Add($"{key} : {verdict}");
    }

    private static string FormatChainName(string kind, string text) =>
        kind + text.Replace('.', '_').Replace(':', 'x').Replace("-", "", StringComparison.Ordinal);

    private static string GetAddressType(IpFamily family) => family == IpFamily.IPv4 ? "ipv4_addr" : "ipv6_addr";

    private static string GetSourceMatch(IpFamily family) => family == IpFamily.IPv4 ? "ip saddr" : "ip6 saddr";
}
