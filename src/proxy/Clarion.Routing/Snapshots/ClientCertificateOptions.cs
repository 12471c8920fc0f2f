using Clarion.Routing.Patterns;

namespace Clarion.Routing.Snapshots;

/// <summary>The settings for client certificates that go beyond Gateway API's frontend validation.</summary>
public sealed record ClientCertificateOptions
{
    /// <summary>The limit for matching a subject, about 0.5 ms. The subject of a connection is matched once.</summary>
    private const int MaxMatchSteps = 50_000;

    /// <summary>Whether a client may send no certificate. An invalid certificate is still rejected.</summary>
    public bool AllowsMissingCertificate { get; init; }

    /// <summary>The maximum number of intermediate CAs of a certificate, or null for no limit.</summary>
    public int? MaxIntermediates { get; init; }

    /// <summary>
    /// A regular expression that must match the whole subject (RFC 4514) of a verified certificate, or null to allow
    /// every subject. Other clients get status 403.
    /// </summary>
    public string? SubjectPattern { get; init; }

    /// <summary>
    /// The absolute URL to which a client with a missing or invalid certificate is redirected, or null to fail the
    /// handshake.
    /// </summary>
    public string? ErrorPageUrl { get; init; }

    /// <summary>The headers of ingress-nginx that backends receive.</summary>
    public SslClientHeaders Headers { get; init; }

    /// <summary>Returns whether a subject is allowed. An invalid or too expensive pattern allows no subject.</summary>
    public bool AllowsSubject(string subject) => SubjectPattern is null
        || (StringMatcher.ValidatePattern(SubjectPattern) is null
            && new StringMatcher(StringMatcher.RegularExpression, SubjectPattern)
                .Matches(subject, new MatchMeter(MaxMatchSteps)));
}

/// <summary>The <c>ssl-client-*</c> request headers that describe a client certificate.</summary>
public enum SslClientHeaders
{
    None,

    /// <summary><c>ssl-client-verify</c>, <c>ssl-client-subject-dn</c> and <c>ssl-client-issuer-dn</c>.</summary>
    Names,

    /// <summary>The same headers, and the URL-encoded certificate in <c>ssl-client-cert</c>.</summary>
    NamesAndCertificate,
}
