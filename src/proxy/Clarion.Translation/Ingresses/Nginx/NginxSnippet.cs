using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>A parsed <c>server-snippet</c> or <c>configuration-snippet</c>.</summary>
internal sealed class NginxSnippet
{
    public const string Server = "server-snippet";
    public const string Configuration = "configuration-snippet";

    /// <summary>The limit on the locations and rewrites of one snippet, which each of its hosts repeats.</summary>
    public const int MaxRules = 64;

    /// <param name="name"><see cref="Server"/> or <see cref="Configuration"/>.</param>
    /// <param name="server">The <c>server-snippet</c> from which this snippet inherits, or null.</param>
    /// <param name="hasTarget">Whether an annotation rewrites or redirects the paths, after the snippet.</param>
    public NginxSnippet(string name, string text, NginxSnippet? server = null, bool hasTarget = false)
    {
        Name = name;
        Text = text.Trim();
        var ranges = new SnippetRanges();
        var directives = SnippetParser.Parse(text);
        DefaultType = directives.Select(directive => SnippetRules.ReadDefaultType(directive.Words))
            .LastOrDefault(type => type is not null) ?? server?.DefaultType ?? "text/html";
        foreach (var directive in directives)
        {
            if (ranges.TryAdd(directive.Words) || SnippetRules.ReadDefaultType(directive.Words) is not null)
                continue;
            if (directive.Words is ["access_log", "off"])
                IsUnlogged = true;
            else if (IsServer && HeaderNames.Add(directive.Words) is { } headerNames)
                HeaderNames = headerNames;
            else if (SnippetSubstitutions.Add(Substitution, directive.Words) is { } substitution)
                Substitution = substitution;
            else if (!TryAddRule(directive, hasTarget))
                Directives.Add(directive);
        }

        // A request that does not pass the rewrites, such as that for an authorization server, is denied too.
        if (Rules.TakeWhile(rule => rule.Step is not { KeepsRule: true })
            .Any(rule => rule is { Kind: SnippetRuleKind.Return, IsDenial: true }))
            ranges.TryAdd(["deny", "all"]);
        Ranges = ranges.Result;
    }

    public string Name { get; }

    public string Annotation => NginxAnnotations.Prefix + Name;

    public string Text { get; }

    public bool IsServer => Name == Server;

    /// <summary>The result of <c>allow</c> and <c>deny</c> outside of locations, or null if there are none.</summary>
    public SourceRangeRule? Ranges { get; }

    /// <summary>The directives for the names of request headers, which nginx accepts only in a server.</summary>
    public HeaderNameDirectives HeaderNames { get; }

    /// <summary>The content type of a <c>return</c> with text, unless its location has another one.</summary>
    public string DefaultType { get; }

    /// <summary>Whether the snippet has <c>access_log off</c> outside of locations.</summary>
    public bool IsUnlogged { get; }

    /// <summary>The settings of <c>sub_filter</c>, or null if there are none.</summary>
    public SubstitutionRule? Substitution { get; }

    /// <summary>The locations, conditions, rewrites and returns, in the order in which they were written.</summary>
    public List<SnippetRule> Rules { get; } = [];

    /// <summary>All other directives, including the unsupported ones.</summary>
    public List<SnippetDirective> Directives { get; } = [];

    public bool DeniesPaths => Rules.Exists(rule => rule.IsDenial);

    /// <summary>The part of <see cref="Directives"/> that also applies outside the paths of the Ingress.</summary>
    public SharedDirectives Shared => field ??= new SharedDirectives(this);

    /// <returns>Whether the directive is supported. A location that is not can still become a rule.</returns>
    private bool TryAddRule(SnippetDirective directive, bool hasTarget)
    {
        // A rewrite with break would skip the annotation's rewrite or redirect for some requests.
        if (Rules.Count == MaxRules || SnippetRules.Read(directive, IsServer, DefaultType) is not { } rule
            || (hasTarget && rule.Step is { KeepsRule: true }))
            return false;
        Rules.Add(rule);
        return rule.Unsupported is null;
    }
}

/// <summary>A part of a snippet that responds to some requests or rewrites them. It never has a backend.</summary>
/// <param name="Match">The paths of a location. It is the prefix <c>/</c> for the other kinds.</param>
/// <param name="Policy">The response. It is empty for a rewrite that does not redirect.</param>
internal sealed record SnippetRule(SnippetRuleKind Kind, HttpPathMatch Match, ProxyPolicy Policy)
{
    /// <summary>The step for a rule that is not a location, without its response.</summary>
    public RewriteStep? Step { get; init; }

    /// <summary>Whether the location has <c>access_log off</c>.</summary>
    public bool IsUnlogged { get; init; }

    /// <summary>Whether the location has its own <c>add_header</c>, and so inherits none.</summary>
    public bool AddsHeaders { get; init; }

    /// <summary>Whether the rule keeps clients from the backend with an error status.</summary>
    public bool IsDenial { get; init; }

    /// <summary>The directive because of which a location rejects its requests, or null.</summary>
    public SnippetDirective? Unsupported { get; init; }

    /// <summary>The approximate memory that the expressions need in a proxy.</summary>
    public long ExpressionBytes => (ParsedExpression.Parse(Policy)?.Bytes ?? 0)
        + (Step is null ? 0 : ParsedExpression.Parse(Step.Rewrite).Bytes)
        + (Step?.Condition?.Match is { Type: not null } test ? ParsedExpression.Parse(test.Value).Bytes : 0)
        + (Match.Type == MatchTypes.RegexPrefix ? ParsedExpression.Parse(Match.Value!).Bytes : 0);
}

/// <summary>The directives from which a <see cref="SnippetRule"/> can come.</summary>
internal enum SnippetRuleKind
{
    Location,

    /// <summary>A location with the modifier <c>^~</c>, which takes precedence over expressions.</summary>
    PriorityLocation,

    Rewrite,
    Return,

    /// <summary>An <c>if</c> whose block responds.</summary>
    Condition,
}
