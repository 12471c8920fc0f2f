using System.Buffers;
using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Validation;

/// <summary>Validates the filters, matches, timeouts and session persistence settings of route rules.</summary>
internal static class RuleValidator
{
    /// <summary>
    /// The longest enforced timeout. A longer timeout is treated as unlimited, because timers have a limited range.
    /// </summary>
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(30);

    /// <summary>The maximum for <c>retry.attempts</c>. It keeps one failing request from flooding a backend.</summary>
    public const int MaxRetryAttempts = 10;

    /// <summary>The framing and hop-by-hop headers, which filters must not modify (RFC 9110, section 7.6.1).</summary>
    private static readonly HashSet<string> ConnectionHeaders = new(StringComparer.OrdinalIgnoreCase)
    {
        "Connection", "Content-Length", "Keep-Alive", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding",
        "Upgrade",
    };

    /// <summary>The headers that Gateway API forbids in <c>allowedResponseHeaders</c>, against smuggling.</summary>
    private static readonly HashSet<string> ControlHeaders = new(
        [
            .. ConnectionHeaders, "Authority", "Expect", "Host", "HTTP2-Settings", "Proxy-Authenticate",
            "Proxy-Authorization",
        ],
        CanonicalHeaderName.Comparer);

    /// <summary>
    /// The maximum <c>forwardBody.maxSize</c> in bytes. Each request that awaits authorization can buffer this much.
    /// </summary>
    private const int MaxForwardBodyBytes = 1024 * 1024;

    /// <summary>The characters that are allowed in a URL path (RFC 3986, section 3.3).</summary>
    private static readonly SearchValues<char> PathCharacters = SearchValues.Create(
        "/%:@-._~!$&'()*+,;=0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Returns the errors of a rule, with at most one for each filter, duration and match.</summary>
    /// <param name="rule">A rule that has at least one match.</param>
    public static IEnumerable<Diagnostic> Validate(HttpRouteRule rule, SessionRule? session)
    {
        var backendFilters = rule.BackendRefs.SelectMany(backend => backend.Filters ?? []);
        Diagnostic?[] errors =
        [
            .. rule.Filters.Select(ValidateRuleFilter),
            .. backendFilters.Select(ValidateBackendFilter),
            FilterCombinations.Validate(rule),
            .. GetDurations(rule).Select(entry => ValidateDuration(entry.Field, entry.Text)),
            session is null ? null : SessionReader.Validate(session),
            .. rule.Matches.Select(Validate),
        ];
        return errors.OfType<Diagnostic>();
    }

    /// <summary>Returns the durations that a rule sets, with the paths of their fields.</summary>
    public static IEnumerable<(string Field, string Text)> GetDurations(HttpRouteRule rule)
    {
        (string Field, string? Text)[] durations =
        [
            ("timeouts.request", rule.Timeouts?.Request),
            ("timeouts.backendRequest", rule.Timeouts?.BackendRequest),
            ("retry.backoff", rule.Retry?.Backoff),
            ("sessionPersistence.absoluteTimeout", rule.SessionPersistence?.AbsoluteTimeout),
            ("sessionPersistence.idleTimeout", rule.SessionPersistence?.IdleTimeout),
        ];
        return durations.Where(entry => entry.Text is not null).Select(entry => (entry.Field, entry.Text!));
    }

    /// <summary>Returns the first invalid or unsupported value in a match, or null if the match is valid.</summary>
    public static Diagnostic? Validate(HttpRouteMatch match) =>
        GetValueMatches(match).Select(ValidateValueMatch).OfType<Diagnostic>().FirstOrDefault();

    /// <summary>Returns the conditions of a match on headers, query parameters and the path.</summary>
    public static IEnumerable<HttpValueMatch> GetValueMatches(HttpRouteMatch match) => (match.Headers ?? [])
        .Concat(match.QueryParams ?? [])
        .Append(new HttpValueMatch("path", match.Path?.Value ?? "/", match.Path?.Type));

    /// <summary>Returns the regular expressions of a match.</summary>
    public static IEnumerable<string> GetPatterns(HttpRouteMatch match) => GetValueMatches(match)
        .Where(value => value.Type == StringMatcher.RegularExpression).Select(value => value.Value);

    /// <summary>Returns the first invalid or unsupported value in a filter, or null if the filter is valid.</summary>
    public static Diagnostic? Validate(HttpRouteFilter filter)
    {
        if (filter is { Type: "ExternalAuth", ExternalAuth: not { Protocol: "HTTP" or "GRPC" } })
        {
            return RuleDiagnostics.Create(
                $"has an ExternalAuth filter with unsupported protocol \"{filter.ExternalAuth?.Protocol}\"",
                "Set externalAuth.protocol to HTTP or GRPC.");
        }

        if (filter.ExternalAuth?.ForwardBody?.MaxSize is > MaxForwardBodyBytes and var maxSize)
        {
            return RuleDiagnostics.Create(
                $"has an ExternalAuth filter with forwardBody.maxSize {maxSize}, which is too large",
                $"Use at most {MaxForwardBodyBytes} bytes.");
        }

        return ValidateAuthHeaders(filter) ?? ValidateHeaderModifiers(filter) ?? ValidatePaths(filter);
    }

    /// <summary>Parses a duration. Returns null if it is absent, invalid, not positive or over 30 days.</summary>
    public static TimeSpan? ParseDuration(string? text)
    {
        if (text is null || !GoDuration.TryParse(text, out var parsed))
            return null;
        var duration = parsed.ToTimeSpan();
        return duration > TimeSpan.Zero && duration <= MaxTimeout ? duration : null;
    }

    /// <summary>Parses a timeout. Returns null if it is absent, and zero if it is zero or over 30 days.</summary>
    public static TimeSpan? ParseTimeout(string? text) => text is null ? null : ParseDuration(text) ?? TimeSpan.Zero;

    public static bool IsValidPath(string path) => !path.AsSpan().ContainsAnyExcept(PathCharacters);

    public static bool IsConnectionHeader(string name) => ConnectionHeaders.Contains(name);

    private static Diagnostic? ValidateAuthHeaders(HttpRouteFilter filter)
    {
        var name = filter.ExternalAuth?.Http?.AllowedResponseHeaders?
            .FirstOrDefault(entry => !HttpToken.IsValid(entry) || ControlHeaders.Contains(entry));
        if (name is null)
            return null;
        var kind = HttpToken.IsValid(name) ? "control header" : "invalid header name";
        return RuleDiagnostics.Create(
            $"has an ExternalAuth filter with the {kind} {UserText.Quote(name)} in allowedResponseHeaders",
            "Remove the entry.");
    }

    private static Diagnostic? ValidateRuleFilter(HttpRouteFilter filter) => IsSupportedOnRule(filter)
        ? Validate(filter)
        : RuleDiagnostics.Create($"has unsupported filter type \"{filter.Type}\"", "Remove the filter.");

    private static Diagnostic? ValidateBackendFilter(HttpRouteFilter filter) => IsSupportedOnBackend(filter)
        ? Validate(filter)
        : RuleDiagnostics.Create(
            $"has filter type \"{filter.Type}\", which is not supported in backendRefs",
            "Remove the filter from backendRefs.");

    private static Diagnostic? ValidateDuration(string field, string text)
    {
        if (GoDuration.TryParse(text, out _))
            return null;

        var prefix = $"has duration {UserText.Quote(text)} in {field}";
        return HasDurationSyntax(text)
            ? RuleDiagnostics.Create($"{prefix}, which is too long", "Use at most 720h (30 days).")
            : RuleDiagnostics.Create($"{prefix}, which is invalid", "Use a duration such as 500ms, 30s or 1h30m.");
    }

    /// <summary>
    /// Returns whether the text is a well-formed duration, even one that overflows. Each number is cut to its first
    /// digit before parsing.
    /// </summary>
    private static bool HasDurationSyntax(string text)
    {
        var shortened = string.Concat(text.Where((character, index) =>
            index == 0 || !char.IsAsciiDigit(character) || !char.IsAsciiDigit(text[index - 1])));
        return shortened.Any(char.IsLetter) && GoDuration.TryParse(shortened, out _);
    }

    private static Diagnostic? ValidateValueMatch(HttpValueMatch match)
    {
        if (match.Type is null or "Exact" or "PathPrefix" or MatchTypes.LastElement)
            return null;

        if (match.Type != StringMatcher.RegularExpression)
        {
            return RuleDiagnostics.Create(
                $"has unsupported match type \"{match.Type}\"",
                "Use Exact, RegularExpression or, for a path, PathPrefix.");
        }

        if (ParsedExpression.Get(match.Value).Error is not { } cause)
            return null;

        // The value of a header or a query parameter can be an API key.
        var subject = match.Name == "path"
            ? $"regular expression {UserText.Quote(match.Value)}"
            : $"a regular expression for {UserText.Quote(match.Name)}";
        return RuleDiagnostics.Create(
            $"has {subject}, which {cause}", "Correct or simplify the expression, using RE2 syntax.");
    }

    private static Diagnostic? ValidateHeaderModifiers(HttpRouteFilter filter)
    {
        var modifiers = new[] { filter.RequestHeaderModifier, filter.ResponseHeaderModifier }
            .OfType<HttpHeaderFilter>().ToList();
        var headers = modifiers.SelectMany(modifier => (modifier.Set ?? []).Concat(modifier.Add ?? [])).ToList();
        var names = headers.Select(header => header.Name)
            .Concat(modifiers.SelectMany(modifier => modifier.Remove ?? []));
        if (names.FirstOrDefault(ConnectionHeaders.Contains) is { } name)
        {
            return RuleDiagnostics.Create(
                $"has a filter that modifies the connection-level header \"{name}\"",
                "Remove the header from the filter.");
        }

        // The message omits the value, which may be a credential.
        if (headers.Find(header => header.Value.Any(char.IsControl)) is { } invalidHeader)
        {
            return RuleDiagnostics.Create(
                $"has a filter with a control character in the value of header \"{invalidHeader.Name}\"",
                "Remove line breaks and other control characters from the value.");
        }

        return null;
    }

    private static Diagnostic? ValidatePaths(HttpRouteFilter filter)
    {
        var invalidPath = new[] { filter.UrlRewrite?.Path, filter.RequestRedirect?.Path }
            .SelectMany(path => new[] { path?.ReplaceFullPath, path?.ReplacePrefixMatch })
            .Append(filter.ExternalAuth?.Http?.Path)
            .OfType<string>()
            .FirstOrDefault(path => !IsValidPath(path));
        if (invalidPath is null)
            return null;
        if (invalidPath.Contains('?') && filter.ExternalAuth is null)
        {
            var policyField = filter.UrlRewrite is null ? "regexRedirect" : "regexRewrite";
            return RuleDiagnostics.Create(
                $"has replacement path {UserText.QuoteUrl(invalidPath)}, but the filter cannot set a query with \"?\"",
                $"Replace the filter with spec.{policyField} in a TrafficPolicy for the rule, which can set a query.");
        }

        return RuleDiagnostics.Create(
            $"has a filter with invalid path {UserText.QuoteUrl(invalidPath)}",
            "Percent-encode the characters that are not allowed in a URL path.");
    }

    private static bool IsSupportedOnRule(HttpRouteFilter filter) =>
        IsSupportedOnBackend(filter) || filter.Type is "RequestRedirect" or "CORS";

    private static bool IsSupportedOnBackend(HttpRouteFilter filter) =>
        filter.Type is "RequestHeaderModifier" or "ResponseHeaderModifier" or "URLRewrite" or "RequestMirror"
            or "ExternalAuth";
}
