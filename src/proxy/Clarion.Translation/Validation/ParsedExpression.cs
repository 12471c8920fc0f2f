using System.Runtime.CompilerServices;
using Clarion.Api.Policies;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Validation;

/// <summary>
/// The result of parsing a regular expression. The <c>Get</c> methods cache it for as long as their argument is alive,
/// so the expressions in one version of an object are parsed once.
/// </summary>
/// <param name="Length">The number of characters that were parsed.</param>
/// <param name="InstructionCount">The size of the compiled expression, or 0 if it is unusable.</param>
/// <param name="Error">The reason why the expression is unusable, or null.</param>
/// <param name="Prefix">The text with which every matching value starts, or null if it is unknown.</param>
internal sealed record ParsedExpression(int Length, int InstructionCount, string? Error, string? Prefix = null)
{
    private const int BytesPerSymbol = 24;

    private static readonly ConditionalWeakTable<object, ParsedExpression> Cache = [];

    /// <summary>The approximate memory that a proxy needs to parse and hold the expression.</summary>
    public long Bytes => (long)(Length + InstructionCount) * BytesPerSymbol;

    public static ParsedExpression Get(string pattern) => Cache.GetValue(pattern, _ => Parse(pattern));

    public static ParsedExpression Get(RegexRewritePolicy rewrite) =>
        Cache.GetValue(rewrite, _ => Parse(new RegexRewriteRule(rewrite.Pattern, rewrite.Replacement)));

    public static ParsedExpression Get(RegexRedirectPolicy redirect) =>
        Cache.GetValue(redirect, _ => Parse(new RegexRedirectRule(redirect.Pattern, redirect.Location)));

    public static ParsedExpression Parse(string pattern)
    {
        var (parsed, error) = PatternParser.Parse(pattern);
        return new ParsedExpression(pattern.Length, parsed?.Size ?? 0, error, parsed?.Prefix);
    }

    /// <summary>Parses the redirect or else the rewrite of a policy. Returns null if it has neither.</summary>
    public static ParsedExpression? Parse(ProxyPolicy policy) => policy switch
    {
        { RegexRedirect: { } redirect } => Parse(redirect),
        { RegexRewrite: { } rewrite } => Parse(rewrite),
        _ => null,
    };

    public static ParsedExpression Parse(RegexRewriteRule rule)
    {
        var (result, error) = RegexSubstitution.Create(rule);
        var length = rule.Pattern.Length + rule.Replacement.Length;
        return new ParsedExpression(length, result?.InstructionCount ?? 0, error);
    }

    private static ParsedExpression Parse(RegexRedirectRule rule)
    {
        var (result, error) = RegexSubstitution.Create(rule);
        return new ParsedExpression(rule.Pattern.Length + rule.Location.Length, result?.InstructionCount ?? 0, error);
    }
}
