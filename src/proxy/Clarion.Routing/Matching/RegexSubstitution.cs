using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// The compiled pattern and template of a <see cref="RegexRewriteRule"/> or <see cref="RegexRedirectRule"/>. An
/// instance is immutable.
/// </summary>
public sealed class RegexSubstitution
{
    /// <summary>The number of groups that a template can refer to, as in nginx.</summary>
    private const int MaxCaptures = 9;

    /// <summary>
    /// The number of characters by which a component of the result can exceed the request's target. Without a limit, a
    /// template that repeats a capture would multiply the size of a request.
    /// </summary>
    private const int MaxGrowth = 8 * 1024;

    private static readonly ConditionalWeakTable<object, RegexSubstitution?> Cache = [];

    private readonly CapturingPattern pattern;
    private readonly TargetTemplate template;

    private RegexSubstitution(CapturingPattern pattern, TargetTemplate template)
    {
        this.pattern = pattern;
        this.template = template;
    }

    /// <summary>The size of the compiled pattern.</summary>
    public int InstructionCount => pattern.InstructionCount;

    /// <summary>Validates and compiles a rewrite.</summary>
    /// <returns>Either the substitution, or sentences that name the invalid value and the fix.</returns>
    public static (RegexSubstitution? Substitution, string? Error) Create(RegexRewriteRule rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return Create(rule.Pattern, rule.Replacement, isRedirect: false);
    }

    /// <summary>Validates and compiles a redirect.</summary>
    /// <returns>Either the substitution, or sentences that name the invalid value and the fix.</returns>
    public static (RegexSubstitution? Substitution, string? Error) Create(RegexRedirectRule rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return Create(rule.Pattern, rule.Location, isRedirect: true);
    }

    /// <summary>Returns the compiled rule, which is kept for as long as the rule is alive. Null if invalid.</summary>
    public static RegexSubstitution? Get(RegexRewriteRule rule) =>
        Cache.GetValue(rule, static key => Create((RegexRewriteRule)key).Substitution);

    /// <inheritdoc cref="Get(RegexRewriteRule)"/>
    public static RegexSubstitution? Get(RegexRedirectRule rule) =>
        Cache.GetValue(rule, static key => Create((RegexRedirectRule)key).Substitution);

    /// <summary>Searches the path of a target, and fills in the template.</summary>
    /// <param name="target">The request's path and query, without spaces, control characters or a fragment.</param>
    /// <param name="scheme">The value of <c>$scheme</c>.</param>
    /// <param name="host">The value of <c>$host</c>, which must be a valid host name or empty.</param>
    /// <param name="meter">The limit on the work.</param>
    /// <param name="requestUri">The value of <c>$request_uri</c>, or null for the target.</param>
    /// <returns>
    /// The result. Its path starts with exactly one slash, and has neither dot segments nor invalid percent-encoding.
    /// </returns>
    public SubstitutionResult Apply(
        string target, string scheme, string host, MatchMeter meter, string? requestUri = null)
    {
        ArgumentNullException.ThrowIfNull(target);
        ArgumentNullException.ThrowIfNull(host);
        ArgumentNullException.ThrowIfNull(meter);
        requestUri ??= target;
        var queryStart = target.IndexOf('?', StringComparison.Ordinal);
        var requestPath = queryStart < 0 ? target : target.AsSpan(0, queryStart);
        Span<int> captures = stackalloc int[pattern.SlotCount];
        if (!TryFind(requestPath, meter, captures))
        {
            return new SubstitutionResult(
                meter.IsExhausted ? SubstitutionStatus.TooExpensive : SubstitutionStatus.NoMatch);
        }

        // Browsers read https:///example.com as a URL with a host, so an empty host would promote the path.
        var lacksHost = host.Length == 0
            && template.Origin.Contains(TargetTemplate.HostVariable, StringComparison.Ordinal);
        if (lacksHost || Expand(template.Path, requestUri, requestPath, captures, isPath: true) is not { } path
            || Expand(template.Query, requestUri, requestPath, captures, isPath: false) is not { } query
            || Expand(template.Fragment, requestUri, requestPath, captures, isPath: false) is not { } fragment)
            return new SubstitutionResult(SubstitutionStatus.Invalid);

        if (template.AppendsQuery && queryStart >= 0 && queryStart < target.Length - 1)
            query += (query.Length > 0 ? "&" : "") + target[(queryStart + 1)..];
        var origin = template.Origin.Replace(TargetTemplate.SchemeVariable, scheme, StringComparison.Ordinal)
            .Replace(TargetTemplate.HostVariable, host, StringComparison.Ordinal);
        // Browsers read both //example.com and /\example.com as a host.
        path = "/" + path.TrimStart('/', '\\');
        if (!PathEncoding.HasValidPercentEncoding(path) || PathSteps.CanHaveDotSegments(path))
            return new SubstitutionResult(SubstitutionStatus.Invalid);
        var separator = query.Length > 0 ? "?" : "";
        return new SubstitutionResult(SubstitutionStatus.Replaced, origin + path + separator + query + fragment);
    }

    private static (RegexSubstitution? Substitution, string? Error) Create(string pattern, string text, bool isRedirect)
    {
        var canonical = PathPatterns.Canonicalize(pattern);
        var (root, captureCount, patternError) = PatternParser.ParseTree(canonical, MaxCaptures);
        if (root is null)
            return (null, $"The pattern {UserText.Quote(pattern)} {patternError}. Use RE2 syntax.");
        var (template, templateError) = TargetTemplate.Parse(text, captureCount, isRedirect);
        var field = isRedirect ? "location" : "replacement";
        if (template is null)
            return (null, $"The {field} {UserText.QuoteUrl(text)} {templateError}.");
        return (new RegexSubstitution(new CapturingPattern(root, captureCount), template), null);
    }

    /// <summary>Searches the canonical form of a path. The captures refer to the given spelling.</summary>
    private bool TryFind(ReadOnlySpan<char> path, MatchMeter meter, Span<int> captures)
    {
        if (!path.Contains('%'))
            return pattern.TryFind(path, meter, captures);
        if (!meter.TrySpend(path.Length) || !pattern.TryFind(PathEncoding.Decode(path), meter, captures))
            return false;
        foreach (ref var position in captures)
        {
            if (position > 0 && meter.TrySpend(position))
                position = PathEncoding.FindPosition(path, position);
        }

        return !meter.IsExhausted;
    }

    /// <returns>One component of the result, or null if it is too long.</returns>
    private static string? Expand(
        List<TemplatePart> parts, string target, ReadOnlySpan<char> path, ReadOnlySpan<int> captures, bool isPath)
    {
        if (parts.Count == 0)
            return "";
        var result = new StringBuilder();
        foreach (var part in parts)
        {
            if (part.Kind == TemplatePartKind.Text)
                result.Append(part.Text);
            else if (part.Kind == TemplatePartKind.RequestUri)
                result.Append(isPath ? target.Split('?')[0] : Uri.EscapeDataString(target));
            else if (isPath)
                result.Append(GetCapture(path, captures, part.Group));
            else
                AppendToQuery(result, GetCapture(path, captures, part.Group));
            if (result.Length > target.Length + MaxGrowth)
                return null;
        }

        return result.ToString();
    }

    private static ReadOnlySpan<char> GetCapture(ReadOnlySpan<char> path, scoped ReadOnlySpan<int> captures, int group)
    {
        var start = captures[2 * (group - 1)];
        return start < 0 ? [] : path[start..captures[(2 * group) - 1]];
    }

    /// <summary>Encodes the characters that are ordinary in a path but would add a parameter to a query.</summary>
    private static void AppendToQuery(StringBuilder query, ReadOnlySpan<char> capture)
    {
        foreach (var character in capture)
        {
            if (character is '&' or '=' or '+' or ';')
                query.Append(CultureInfo.InvariantCulture, $"%{(int)character:X2}");
            else
                query.Append(character);
        }
    }
}

/// <summary>The result of <see cref="RegexSubstitution.Apply"/>.</summary>
/// <param name="Text">The new target or location, or an empty string unless the status is Replaced.</param>
public readonly record struct SubstitutionResult(SubstitutionStatus Status, string Text = "");

/// <summary>The outcome of <see cref="RegexSubstitution.Apply"/>.</summary>
public enum SubstitutionStatus
{
    NoMatch,
    Replaced,

    /// <summary>The search exhausted the meter.</summary>
    TooExpensive,

    /// <summary>The result would be too long or unsafe.</summary>
    Invalid,
}
