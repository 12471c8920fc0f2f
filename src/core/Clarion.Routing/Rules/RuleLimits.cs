using System.Buffers;
using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Rules;

/// <summary>What rules may ask for.</summary>
internal static class RuleLimits
{
    /// <summary>Longer ones are no limit; timers do not go further.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(30);

    /// <summary>Of a request that pods refuse: more would make one request a flood.</summary>
    public const int AttemptsMax = 10;

    /// <summary>Headers that say where a message ends, or how a connection goes on (RFC 9110 section 7.6.1).</summary>
    private static readonly HashSet<string> OfConnections = new(StringComparer.OrdinalIgnoreCase)
    {
        "Connection", "Content-Length", "Keep-Alive", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding",
        "Upgrade",
    };

    /// <summary>In bytes; each request that is asked about takes so much memory.</summary>
    private const int ForwardBodyMax = 1024 * 1024;

    /// <summary>RFC 3986 section 3.3.</summary>
    private static readonly SearchValues<char> OfPaths = SearchValues.Create(
        "/%:@-._~!$&'()*+,;=0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>What in a rule is not done, to be said behind its name; null: all is.</summary>
    public static string? FindUnsupported(HttpRouteRule rule, SessionRule? session)
    {
        var ofBackends = rule.BackendRefs.SelectMany(backend => backend.Filters ?? []).ToList();
        var other = rule.Filters.FirstOrDefault(filter => !IsOfRules(filter))
            ?? ofBackends.FirstOrDefault(filter => !IsOfBackends(filter));
        if (other is not null)
            return $"has a filter of type {other.Type}";
        if (rule.Filters.Concat(ofBackends).Select(FindUnsupported).OfType<string>().FirstOrDefault() is { } ofFilter)
            return ofFilter;
        var odd = new[]
        {
            rule.Timeouts?.Request, rule.Timeouts?.BackendRequest, rule.Retry?.Backoff,
            rule.SessionPersistence?.AbsoluteTimeout, rule.SessionPersistence?.IdleTimeout,
        }.OfType<string>().FirstOrDefault(text => !GoDuration.TryParse(text, out _));
        if (odd is not null)
            return $"has the timeout '{odd}', which is no duration";
        return session is not null && !SessionReader.CanBeWritten(session)
            ? "has a name or path in sessionPersistence that a header cannot carry"
            : rule.Matches.Select(FindUnsupported).OfType<string>().FirstOrDefault();
    }

    /// <summary>The same of a match.</summary>
    public static string? FindUnsupported(HttpRouteMatch match) =>
        (match.Headers ?? []).Concat(match.QueryParams ?? [])
            .Append(new("path", match.Path?.Value ?? "/", match.Path?.Type))
            .Select(value => FindUnsupported(value.Type, value.Value)).OfType<string>().FirstOrDefault();

    /// <summary>A limit; null: there is none.</summary>
    public static TimeSpan? Parse(string? text) =>
        text is not null && GoDuration.TryParse(text, out var parsed) && parsed.ToTimeSpan() is var limit
        && limit > TimeSpan.Zero && limit <= TimeoutMax ? limit : null;

    /// <summary>What in a filter is not done; null: all is.</summary>
    public static string? FindUnsupported(HttpRouteFilter filter) => filter switch
    {
        { Type: "ExternalAuth", ExternalAuth: not { Protocol: "HTTP" or "GRPC" } } =>
            $"has no valid server for ExternalAuth (the annotation {Annotations.ExternalAuth} must be "
            + "http://SERVICE[.NAMESPACE][:PORT][/PATH] without a query, or grpc://SERVICE[.NAMESPACE]:PORT)",
        { ExternalAuth.ForwardBody.MaxSize: > ForwardBodyMax } =>
            $"has a filter ExternalAuth with forwardBody.maxSize above {ForwardBodyMax}",
        _ when ChangedBy(filter).FirstOrDefault(OfConnections.Contains) is { } name =>
            $"has a filter for the header {name}, which belongs to the connection",
        _ => TextsOf(filter).Any(text => text.Any(char.IsControl))
            || PathsOf(filter).Any(path => path.AsSpan().ContainsAnyExcept(OfPaths))
            ? "has a filter with characters that a request cannot carry" : null,
    };

    private static string? FindUnsupported(string? type, string value) => type switch
    {
        null or "Exact" or "PathPrefix" or HttpRule.LastElement => null,
        StringMatcher.RegularExpression => StringMatcher.FindProblem(value) is { } problem
            ? $"has the regular expression '{value}', which {problem}" : null,
        _ => $"has a match of type {type}",
    };

    private static IEnumerable<string> ChangedBy(HttpRouteFilter filter) =>
        new[] { filter.RequestHeaderModifier, filter.ResponseHeaderModifier }.OfType<HttpHeaderFilter>()
            .SelectMany(change => (change.Set ?? []).Concat(change.Add ?? []).Select(header => header.Name)
                .Concat(change.Remove ?? []));

    private static IEnumerable<string> TextsOf(HttpRouteFilter filter) =>
        new[] { filter.RequestHeaderModifier, filter.ResponseHeaderModifier }.OfType<HttpHeaderFilter>()
            .SelectMany(change => (change.Set ?? []).Concat(change.Add ?? [])).Select(header => header.Value);

    private static IEnumerable<string> PathsOf(HttpRouteFilter filter) =>
        new[] { filter.UrlRewrite?.Path, filter.RequestRedirect?.Path }
            .SelectMany(path => new[] { path?.ReplaceFullPath, path?.ReplacePrefixMatch })
            .Append(filter.ExternalAuth?.Http?.Path).OfType<string>();

    private static bool IsOfRules(HttpRouteFilter filter) =>
        IsOfBackends(filter) || filter.Type is "RequestRedirect" or "CORS";

    private static bool IsOfBackends(HttpRouteFilter filter) =>
        filter.Type is "RequestHeaderModifier" or "ResponseHeaderModifier" or "URLRewrite" or "RequestMirror"
            or "ExternalAuth";
}
