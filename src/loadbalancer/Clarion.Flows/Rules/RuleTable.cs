namespace Clarion.Flows.Rules;

/// <summary>
/// The desired state of an nftables table. The sets and counters are derived from the rules that reference them.
/// </summary>
/// <param name="Chains">The chains. Empty if the table should not exist.</param>
public sealed record RuleTable(IpFamily Family, ImmutableArray<Chain> Chains)
{
    public const string StableFlowsName = "clarion";

    public string Name { get; init; } = StableFlowsName;

    public IEnumerable<NamedSet> Sets => Statements.Select(statement => statement switch
    {
        Statement.InSet lookup => lookup.Set,
        Statement.VerdictMapLookup mapLookup => mapLookup.Map,
        Statement.AddToSet add => add.Set,
        _ => null,
    }).OfType<NamedSet>().DistinctBy(set => set.Name);

    public IEnumerable<string> Counters =>
        Statements.OfType<Statement.Count>().Select(count => count.Counter).Distinct();

    private IEnumerable<Statement> Statements => Chains.SelectMany(chain => chain.Rules).SelectMany(rule => rule);
}

/// <summary>An nftables chain.</summary>
/// <param name="Rules">The rules. There must be at least one.</param>
/// <param name="Hook">
/// The hook of a base chain, or <c>null</c> for a regular chain that is reached only from other chains.
/// </param>
public sealed record Chain(string Name, IReadOnlyList<Statement[]> Rules, Hook? Hook = null);

/// <summary>The netfilter hook that a base chain is attached to.</summary>
/// <param name="Type">The chain type: <c>filter</c> or <c>nat</c>.</param>
public sealed record Hook(string Type, HookPoint Point, int Priority);

/// <summary>A netfilter hook point. The values are those of <c>enum nf_inet_hooks</c>.</summary>
public enum HookPoint
{
    Prerouting = 0,
    Input = 1,
    Forward = 2,
    Output = 3,
    Postrouting = 4,
}

/// <summary>
/// An nftables set or verdict map. Only names are compared with the kernel's state, so a set with different elements
/// needs a different name.
/// </summary>
/// <param name="Elements">
/// The elements, or <c>null</c> for a dynamic set that rules fill. They are enumerated only if the kernel does not have
/// the set.
/// </param>
public sealed record NamedSet(string Name, Key Key, IEnumerable<SetElement>? Elements)
{
    public bool IsMap { get; init; }

    /// <summary>How long an element stays in the set, or <c>null</c> if elements never expire.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Creates a set whose name ends with a digest of its elements.</summary>
    public static NamedSet Create(string namePrefix, Key key, IEnumerable<SetElement> elements)
    {
        var elementList = elements.ToList();
        var digest = StableHash.ComputeDigest(
            elementList.Select(element => $"{string.Join('.', element.Values)} {element.Chain}"));
        return new NamedSet($"{namePrefix}-{digest}", key, elementList);
    }
}

/// <summary>An element of a set or verdict map.</summary>
/// <param name="Values">One value for each field of the key, or a single value if the key is a hash.</param>
/// <param name="Chain">The target chain in a verdict map, or <c>null</c> in a set.</param>
public sealed record SetElement(IReadOnlyList<UInt128> Values, string? Chain = null);
