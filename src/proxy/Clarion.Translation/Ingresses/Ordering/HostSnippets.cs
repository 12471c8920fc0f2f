using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>A rule of a snippet on one host.</summary>
/// <param name="IsScoped">Whether the rule applies only to the requests for the paths of its Ingress.</param>
internal sealed record HostSnippetRule(IngressState Ingress, NginxSnippet Snippet, SnippetRule Rule, bool IsScoped);

/// <summary>
/// Decides which snippets apply on a host. As in ingress-nginx, the oldest <c>server-snippet</c> applies to all paths.
/// Every other snippet applies to the paths of its Ingress.
/// </summary>
internal sealed class HostSnippets
{
    /// <summary>The precedence of the first expression, which exceeds the length of every path.</summary>
    private const int ExpressionPrecedence = 1 << 24;

    /// <param name="ingresses">The Ingresses that have a rule for the host, oldest first.</param>
    public HostSnippets(List<IngressState> ingresses)
    {
        Owner = ingresses.Find(ingress => ingress.Settings.ServerSnippet is not null);
        Rules =
        [
            .. from ingress in ingresses
               from snippet in ingress.Settings.Snippets
               let isScoped = snippet != Server
               where ingress.Mode == IngressMode.Served && !(isScoped && IsCopy(snippet))
               orderby !snippet.IsServer, isScoped
               from rule in snippet.Rules
               select new HostSnippetRule(ingress, snippet, rule, isScoped),
        ];
    }

    /// <summary>The oldest Ingress with a <c>server-snippet</c>, or null.</summary>
    public IngressState? Owner { get; }

    /// <summary>The snippet of <see cref="Owner"/>, or null.</summary>
    public NginxSnippet? Server => Owner?.Settings.ServerSnippet;

    /// <summary>The rules of all snippets, in the order in which nginx would try them.</summary>
    public List<HostSnippetRule> Rules { get; }

    /// <summary>Whether the snippet of <see cref="Owner"/> may restrict access and cannot be applied.</summary>
    public bool ClosesHost => Owner is { HasUnsupportedServerSnippet: true }
        || (Owner is { Mode: not IngressMode.Served }
            && Server is { Ranges: not null } or { DeniesPaths: true } or { Shared.ChangesInput: true });

    /// <summary>Returns the policies of <see cref="Server"/> if an Ingress inherits them, or null.</summary>
    public SnippetPolicies? FindInherited(IngressState ingress) =>
        Server is null || (ingress.Settings.ServerSnippet is { } own && IsCopy(own))
            ? null
            : Owner!.SnippetPolicies.GetValueOrDefault(Server);

    /// <summary>Returns whether a snippet that applies only to one Ingress keeps clients from some paths.</summary>
    public bool DeniesOwnPaths(IngressState ingress) =>
        ingress.Settings.Snippets.Any(snippet => snippet.DeniesPaths && !IsCopy(snippet));

    /// <summary>Returns the clients that an Ingress admits with the ranges that it inherits.</summary>
    public Protection GetProtection(IngressState ingress) => ingress.Protection.And(Protection.Create(
        [new ProxyPolicy { SourceRanges = ingress.Settings.Inherit(Server?.Ranges), DeniesAll = ClosesHost }]));

    /// <summary>
    /// Returns the locations. Their precedences reproduce nginx's order: exact paths, the longest prefix if it has
    /// <c>^~</c>, the expressions as they were written, and the longest prefix.
    /// </summary>
    /// <param name="paths">The locations for the paths of the Ingresses.</param>
    /// <param name="usesRegex">Whether ingress-nginx writes all those paths as expressions.</param>
    public IEnumerable<Location> GetLocations(List<Location> paths, bool usesRegex)
    {
        foreach (var (index, entry) in Rules.Index().Where(entry => entry.Item.Rule.Step is null))
        {
            var match = entry.Rule.Match;
            var path = new PathSpec(entry.Ingress.Root.Index, match, new BackendSpec(null, null, entry.Snippet.Name))
            {
                Expression = new PathExpression(match.Value!),
            };
            yield return new Location(LocationKind.Snippet, entry.Ingress, path, match)
            {
                Snippet = entry,
                Precedence = match.Type == "Exact" ? null : GetPrecedence(entry, index),
            };
        }

        int GetPrecedence(HostSnippetRule entry, int index)
        {
            var value = entry.Rule.Match.Value!;
            if (entry.Rule.Match.Type == MatchTypes.RegexPrefix)
                return ExpressionPrecedence - index;
            var hasPriority = entry.Rule.Kind == SnippetRuleKind.PriorityLocation && (usesRegex || IsLongest(value));
            if (entry.IsScoped || hasPriority)
                return ExpressionPrecedence + value.Length;
            return usesRegex ? -1 : value.Length;
        }

        bool IsLongest(string prefix) => !paths.Where(path => !path.IsExact).Select(path => path.Path.Identity.Path)
            .Concat(Rules.Where(IsPlainPrefix).Select(entry => entry.Rule.Match.Value!))
            .Any(other => other.Length > prefix.Length && other.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Keeps the prefix <c>/a/</c> from matching <c>/a</c> if the snippet has a location for that.</summary>
    public Location YieldStem(Location location) =>
        location is { Match.Type: "PathPrefix", Path.RedirectsToSlash: true }
        && Rules.Exists(entry => IsPlainPrefix(entry) && entry.Rule.Match.Value == location.Path.Stem)
            ? location with { Match = location.Match with { Type = MatchTypes.StringPrefix } }
            : location;

    private static bool IsPlainPrefix(HostSnippetRule entry) =>
        entry is { IsScoped: false, Rule: { Kind: SnippetRuleKind.Location, Match.Type: MatchTypes.StringPrefix } };

    private bool IsCopy(NginxSnippet snippet) => snippet.IsServer && snippet.Text == Server!.Text;
}
