using Clarion.Api.Gateways;

namespace Clarion.Translation.Validation;

/// <summary>Finds filters that are valid individually but cannot do what their rule evidently intends.</summary>
internal static class FilterCombinations
{
    /// <summary>The nginx variables that are common in rewrites and redirects.</summary>
    private static readonly string[] NginxVariables = ["$request_uri", "$uri", "$args", "$is_args", "$host"];

    /// <summary>Returns the first violation in a rule that has at least one match, or null.</summary>
    public static Diagnostic? Validate(HttpRouteRule rule)
    {
        // The proxy redirects without calling the authorization server.
        var beforeRedirect = rule.Filters.TakeWhile(filter => filter.RequestRedirect is null).ToList();
        if (beforeRedirect.Count < rule.Filters.Count && beforeRedirect.Exists(filter => filter.Type == "ExternalAuth"))
        {
            return RuleDiagnostics.Create(
                "has an ExternalAuth filter before a RequestRedirect filter, but redirects cannot be authorized",
                "Remove one of the filters, or move the ExternalAuth filter to the listener.");
        }

        return rule.Filters.Concat(rule.BackendRefs.SelectMany(backend => backend.Filters ?? []))
            .Select(filter => filter.UrlRewrite?.Path ?? filter.RequestRedirect?.Path)
            .OfType<HttpPathModifier>()
            .Select(modifier => ValidatePathModifier(modifier, rule.Matches))
            .FirstOrDefault(violation => violation is not null);
    }

    private static Diagnostic? ValidatePathModifier(HttpPathModifier modifier, IReadOnlyList<HttpRouteMatch> matches)
    {
        var path = modifier.ReplaceFullPath ?? modifier.ReplacePrefixMatch ?? "";
        if (FindVariable(path) is { } variable)
        {
            return RuleDiagnostics.Create(
                $"has replacement path {UserText.QuoteUrl(path)}, but {variable} is not replaced, because Gateway API "
                    + "has no capture groups or variables",
                "Use a PathPrefix match with ReplacePrefixMatch, or write a literal dollar sign as %24.");
        }

        if (modifier.ReplacePrefixMatch is null || matches is [{ Path: null or { Type: null or "PathPrefix" } }])
            return null;
        return RuleDiagnostics.Create(
            "uses ReplacePrefixMatch without exactly one PathPrefix match", "Write one rule for each prefix.");
    }

    private static string? FindVariable(string path)
    {
        for (var i = 0; i + 1 < path.Length; i++)
        {
            if (path[i] == '$' && char.IsAsciiDigit(path[i + 1]))
                return path[i..(i + 2)];
        }

        return Array.Find(NginxVariables, variable => path.Contains(variable, StringComparison.Ordinal));
    }
}
