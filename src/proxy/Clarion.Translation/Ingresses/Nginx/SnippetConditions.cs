using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Policies.Reading;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads the condition of <c>if</c>.</summary>
internal static class SnippetConditions
{
    private const string HeaderPrefix = "$http_";

    /// <summary>The whole values that are false for nginx.</summary>
    private const string FalsePattern = "0?";

    /// <param name="words">The words between <c>if</c> and the block. A parenthesis can be a part of a word.</param>
    /// <returns>The condition, or null if it is unsupported.</returns>
    public static RequestCondition? Parse(string[] words)
    {
        if (words is not [['(', ..], ..] || words is not [.., [.., ')']])
            return null;
        string[] arguments = words is [var only] ? [only[1..^1]] : [words[0][1..], .. words[1..^1], words[^1][..^1]];
        var start = words[0] == "(" ? 1 : 0;
        arguments = words[^1] == ")" ? arguments[start..^1] : arguments[start..];
        if (arguments is not [var variable, .. var test] || FindSource(variable) is not { } source)
            return null;
        var name = source == ConditionSource.Header ? variable[HeaderPrefix.Length..].Replace('_', '-') : "";
        var match = test switch
        {
            [] => new HttpValueMatch(name, FalsePattern, StringMatcher.RegularExpression),
            [_, var value] when source != ConditionSource.Path && !ValueReader.IsPrintableAscii(value) => null,
            ["=" or "!=", var value] when !AnnotationSyntax.HasVariable(value) =>
                new HttpValueMatch(name, source == ConditionSource.Path ? PathEncoding.Canonicalize(value) : value),
            ["~" or "~*" or "!~" or "!~*", var value] => CreateSearch(name, source, value, test[0].EndsWith('*')),
            _ => null,
        };
        return match is null ? null : new RequestCondition(source, match, IsNegated: test is [] or [['!', ..], _]);
    }

    /// <summary>Returns the name of the variable that a condition tests.</summary>
    public static string Describe(RequestCondition condition) => condition.Source switch
    {
        ConditionSource.Host => "$host",
        ConditionSource.Path => "$uri",
        ConditionSource.RequestUri => "$request_uri",
        ConditionSource.Method => "$request_method",
        _ => HeaderPrefix + condition.Match.Name.Replace('-', '_'),
    };

    private static ConditionSource? FindSource(string variable) => variable switch
    {
        "$host" => ConditionSource.Host,
        "$uri" or "$document_uri" => ConditionSource.Path,
        "$request_uri" => ConditionSource.RequestUri,
        "$request_method" => ConditionSource.Method,
        _ when variable.StartsWith(HeaderPrefix, StringComparison.Ordinal) && variable.Length > HeaderPrefix.Length
            && variable.Skip(1).All(AnnotationSyntax.IsVariableCharacter) => ConditionSource.Header,
        _ => null,
    };

    private static HttpValueMatch? CreateSearch(string name, ConditionSource source, string pattern, bool ignoresCase)
    {
        if (StringMatcher.ValidatePattern(pattern) is not null)
            return null;
        var search = source == ConditionSource.Path ? PathPatterns.Canonicalize(pattern) : pattern;
        var whole = $"(?s:.*)(?{(ignoresCase ? "i" : "")}:{search})(?s:.*)";
        return StringMatcher.ValidatePattern(whole) is null
            ? new HttpValueMatch(name, whole, StringMatcher.RegularExpression)
            : null;
    }
}
