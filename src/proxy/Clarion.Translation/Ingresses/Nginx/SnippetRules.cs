using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Routing.Matching;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Policies.Reading;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads the directives <c>location</c>, <c>if</c>, <c>rewrite</c> and <c>return</c>.</summary>
internal static class SnippetRules
{
    /// <summary>The limit on the length of a default type, which each rule of its snippet repeats.</summary>
    private const int MaxTypeLength = 256;

    private static readonly HttpPathMatch AllPaths = new("PathPrefix", "/");

    /// <param name="isServer">Whether a rewrite changes the path before the location is selected.</param>
    /// <param name="defaultType">The value of <see cref="NginxSnippet.DefaultType"/>.</param>
    /// <returns>The rule, or null if the directive is another one or is unsupported.</returns>
    public static SnippetRule? Read(SnippetDirective directive, bool isServer, string defaultType)
    {
        if (directive.Block is (["location", .. var arguments], _))
            return ReadLocation(arguments, SnippetParser.ParseBlock(directive), defaultType);
        if (directive.Block is (["if", .. var condition], _))
            return ReadCondition(condition, SnippetParser.ParseBlock(directive), defaultType);
        var words = directive.Words;
        if (ReadResponse(words, "^", defaultType) is { } response)
        {
            var kind = words[0] == "return" ? SnippetRuleKind.Return : SnippetRuleKind.Rewrite;
            return new SnippetRule(kind, AllPaths, response)
            {
                Step = CreateStep(response),
                IsDenial = response.DirectResponse?.StatusCode >= 400,
            };
        }

        if (words is not ["rewrite", var pattern, var target, .. ([] or ["last" or "break"]) and var flag]
            || !(isServer || flag is ["break"]))
            return null;
        var step = new RewriteStep(new RegexRewriteRule(pattern, target), flag.Length > 0) { KeepsRule = !isServer };
        return RegexSubstitution.Create(step.Rewrite).Error is null
            ? new SnippetRule(SnippetRuleKind.Rewrite, AllPaths, new ProxyPolicy()) { Step = step }
            : null;
    }

    /// <summary>Returns the value of <c>default_type</c>, or null for another directive or a variable.</summary>
    public static string? ReadDefaultType(string[] words) =>
        words is ["default_type", { Length: > 0 and <= MaxTypeLength } type] && IsFixedText(type) ? type : null;

    private static SnippetRule? ReadLocation(string[] arguments, List<SnippetDirective> body, string defaultType)
    {
        var (modifier, path) = SplitModifier(arguments);
        if (CreateMatch(modifier, path) is not { } match)
            return null;
        var pattern = modifier switch
        {
            "~" => path,
            "~*" => $"(?i){path}",
            _ => "^",
        };
        var contentType = FindContentType(path, body, defaultType);
        var ranges = new SnippetRanges();
        var headers = new SnippetHeaders(NginxSettings.Empty);
        var kind = modifier == "^~" ? SnippetRuleKind.PriorityLocation : SnippetRuleKind.Location;
        var (response, others) = FindResponse(body, pattern, contentType);
        others.RemoveAll(entry =>
            IsLocationSetting(entry.Words) || ranges.TryAdd(entry.Words) || headers.TryAddToResponse(entry.Words));
        if (others is [var unsupported, ..])
        {
            return others.TrueForAll(entry => StaysInLocation(entry, isPlainPrefix: modifier == ""))
                ? new SnippetRule(kind, match, ProxyPolicy.DenyAll) { IsDenial = true, Unsupported = unsupported }
                : null;
        }

        // Without proxy_pass, nginx looks for a file, and ingress-nginx has none.
        var isInternal = body.Exists(directive => directive.Words is ["internal"]);
        var returns = !isInternal && body.Exists(directive => directive.Words is ["return", ..]);
        var policy = headers.AddTo(NginxSettings.Empty).Policy with
        {
            SourceRanges = response is null ? ranges.Result : null,
            RegexRedirect = isInternal ? null : response?.RegexRedirect,
            DirectResponse = returns ? response!.DirectResponse : new DirectResponseRule(404),
        };
        return new SnippetRule(kind, match, policy)
        {
            IsUnlogged = body.Exists(directive => directive.Words is ["access_log", "off"]),
            AddsHeaders = body.Exists(directive => directive.Words is ["add_header", ..]),
            IsDenial = isInternal || response?.DirectResponse?.StatusCode >= 400
                || ranges.Result is { Allow: not null } or { Deny: not null },
        };
    }

    private static SnippetRule? ReadCondition(string[] arguments, List<SnippetDirective> body, string defaultType)
    {
        var headers = new SnippetHeaders(NginxSettings.Empty);
        var (response, others) = FindResponse(body, "^", FindContentType("", body, defaultType));
        if (SnippetConditions.Parse(arguments) is not { } condition || response is null
            || !others.TrueForAll(entry => DescribesBody(entry.Words) || headers.TryAddToResponse(entry.Words)))
            return null;
        var denies = response.DirectResponse?.StatusCode >= 400;
        var policy = headers.AddTo(NginxSettings.Empty with { Policy = response }).Policy;
        return new SnippetRule(SnippetRuleKind.Condition, AllPaths, policy)
        {
            Step = CreateStep(response) with { Condition = condition with { Denies = denies } },
            AddsHeaders = body.Exists(directive => directive.Words is ["add_header", ..]),
            // A redirect that depends on a header, such as a cookie, can lead to a sign-in page.
            IsDenial = denies || condition.Source == ConditionSource.Header,
        };
    }

    /// <summary>Creates the step for a response. Its replacement is not used.</summary>
    private static RewriteStep CreateStep(ProxyPolicy response) =>
        new(new RegexRewriteRule(response.RegexRedirect?.Pattern ?? "^", "/"));

    /// <summary>Separates the first response of a block from its other directives.</summary>
    private static (ProxyPolicy? Response, List<SnippetDirective> Others) FindResponse(
        List<SnippetDirective> body, string pattern, string contentType)
    {
        foreach (var (index, directive) in body.Index())
        {
            if (ReadResponse(directive.Words, pattern, contentType) is { } response)
                return (response, [.. body[..index], .. body[(index + 1)..]]);
        }

        return (null, [.. body]);
    }

    /// <summary>
    /// Returns whether a directive affects only the requests that select its location. Inside a plain prefix, a nested
    /// location can take those of the outer expressions. A syntax error can hide the end of the block.
    /// </summary>
    private static bool StaysInLocation(SnippetDirective directive, bool isPlainPrefix) =>
        directive is { Words: [not "include", ..] } or { Block: ([not "location", ..], _) }
        || (!isPlainPrefix && directive.Block is not null);

    /// <summary>Separates the modifier of a location from its path. nginx needs no space between them.</summary>
    private static (string Modifier, string Path) SplitModifier(string[] arguments) => arguments switch
    {
        [var modifier, var path] => (modifier, path),
        [['~', '*', .. var path]] => ("~*", path),
        [[('~' or '=') and var modifier, .. var path]] => ($"{modifier}", path),
        [var path] => ("", path),
        _ => ("", ""),
    };

    private static HttpPathMatch? CreateMatch(string modifier, string path)
    {
        if (modifier is "" or "=" or "^~" && path.StartsWith('/'))
        {
            var type = modifier == "=" ? "Exact" : MatchTypes.StringPrefix;
            return new HttpPathMatch(type, PathEncoding.Canonicalize(path));
        }

        if (modifier is not ("~" or "~*") || path.Length == 0 || StringMatcher.ValidatePattern(path) is not null)
            return null;
        var pattern = RegexPrefixes.FromSearchPattern(PathPatterns.Canonicalize(path), ignoresCase: modifier == "~*");
        return RegexPrefixes.Validate(pattern) is null ? new HttpPathMatch(MatchTypes.RegexPrefix, pattern) : null;
    }

    /// <summary>Returns whether a directive is read separately, or has no effect without a backend.</summary>
    private static bool IsLocationSetting(string[] words) =>
        words is ["internal"] or ["access_log" or "log_not_found", "off"] || DescribesBody(words);

    /// <summary>The responses to CORS preflight requests often state that they have no body.</summary>
    private static bool DescribesBody(string[] words) =>
        words is ["add_header", "Content-Length", "0", .. [] or ["always"]] || GetContentType(words) is not null;

    private static string? GetContentType(string[] words) => words switch
    {
        ["default_type", var type] when IsFixedText(type) => type,
        ["add_header", var name, var type, .. [] or ["always"]]
            when name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase) && IsFixedText(type) => type,
        _ => null,
    };

    private static bool IsFixedText(string text) =>
        ValueReader.IsPrintableAscii(text) && !AnnotationSyntax.HasVariable(text);

    private static string FindContentType(string path, List<SnippetDirective> body, string defaultType) =>
        body.Select(directive => GetContentType(directive.Words)).LastOrDefault(type => type is not null)
        ?? path.Split('.')[^1] switch
        {
            "txt" => "text/plain",
            "json" => "application/json",
            "xml" => "text/xml",
            _ => defaultType,
        };

    /// <summary>Reads a <c>return</c>, or a <c>rewrite</c> that redirects.</summary>
    /// <param name="pattern">The expression whose groups a <c>return</c> can use.</param>
    private static ProxyPolicy? ReadResponse(string[] words, string pattern, string contentType)
    {
        var redirect = words switch
        {
            ["rewrite", var search, var url, "permanent"] => RedirectTemplates.CreateForRewrite(search, url, 301),
            ["rewrite", var search, var url, "redirect"] => RedirectTemplates.CreateForRewrite(search, url, 302),
            ["rewrite", var search, var url, .. [] or ["last" or "break"]] when RedirectTemplates.IsAbsolute(url) =>
                RedirectTemplates.CreateForRewrite(search, url, 302),
            ["return", var url] when RedirectTemplates.IsAbsolute(url) =>
                RedirectTemplates.CreateForReturn(url, 302, pattern),
            ["return", ("301" or "302" or "303" or "307" or "308") and var code, var url] =>
                RedirectTemplates.CreateForReturn(url, int.Parse(code, CultureInfo.InvariantCulture), pattern),
            _ => null,
        };
        if (redirect is not null)
            return new ProxyPolicy { RegexRedirect = redirect };
        if (words is not ["return", ['2' or '4' or '5', _, _] and var status, .. { Length: <= 1 } text]
            || !status.All(char.IsAsciiDigit) || text.Any(AnnotationSyntax.HasVariable))
            return null;

        // The status 444 makes nginx close the connection, which can carry other requests.
        var statusCode = status == "444" ? 403 : int.Parse(status, CultureInfo.InvariantCulture);
        var content = text is [var body] ? new ResponseContent(body, contentType) : null;
        return new ProxyPolicy { DirectResponse = new DirectResponseRule(statusCode, content) };
    }
}
