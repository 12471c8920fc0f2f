using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>
/// Names the policies for the rules of a snippet, and those that other Ingresses inherit from it. All hosts share them.
/// </summary>
internal sealed class SnippetPolicies
{
    private readonly string prefix;
    private readonly string? common;
    private readonly string? addedHeaders;
    private readonly string? ranges;
    private readonly string? deniedRanges;
    private readonly Dictionary<SnippetRule, string?> rules = new(ReferenceEqualityComparer.Instance);

    public SnippetPolicies(DeclaredIngress ingress, NginxSnippet snippet)
    {
        prefix = $"{ingress.Name}/{snippet.Name}";
        foreach (var (index, rule) in snippet.Rules.Index().Where(entry => entry.Item.Policy != new ProxyPolicy()))
            rules.Add(rule, Add($"rule {index}", rule.Policy with { Overrides = ingress.Overrides }));
        if (!snippet.IsServer && rules.Count == 0)
            return;
        common = Add("headers", snippet.Shared.Common);
        addedHeaders = Add("add_header", snippet.Shared.AddedHeaders);
        ranges = Add("allow", new ProxyPolicy { SourceRanges = snippet.Ranges });
        if (snippet.Ranges?.Deny is { } denied)
            deniedRanges = Add("deny", new ProxyPolicy { SourceRanges = new SourceRangeRule(Deny: denied) });
    }

    public List<SnapshotPart> Parts { get; } = [];

    /// <summary>Returns the policies of a rule that responds, from the lowest precedence to the highest.</summary>
    public IEnumerable<string?> GetNames(SnippetRule rule) =>
        [common, rule.AddsHeaders ? null : addedHeaders, rules[rule]];

    /// <summary>Returns the policies that another Ingress inherits.</summary>
    public IEnumerable<string?> GetNames(NginxSettings heir) =>
    [
        common, heir.Inherits("add_header") ? addedHeaders : null,
        heir.AnnotatedRanges?.Allow is null ? ranges : deniedRanges,
    ];

    /// <returns>The name, or null if the policy has no settings.</returns>
    private string? Add(string suffix, ProxyPolicy policy)
    {
        if (policy == new ProxyPolicy())
            return null;
        Parts.Add(new SnapshotPart(new PartKey(PartKind.Policy, $"{prefix} {suffix}"), Policy: policy));
        return Parts[^1].Key.Name;
    }
}
