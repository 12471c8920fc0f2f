using Clarion.Api.Networking;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// Lists how the settings that Clarion accepts behave differently than in ingress-nginx v1.15, according to its
/// end-to-end tests and its template. <c>clarion migrate</c> and docs/reference/nginx-annotations.md show the entries.
/// </summary>
public static class NginxDifferences
{
    /// <summary>The default of <c>no-auth-locations</c> and <c>no-tls-redirect-locations</c>.</summary>
    public const string ChallengeDirectory = "/.well-known/acme-challenge";

    /// <summary>The proxy's default limit on the headers of a request.</summary>
    internal const int MaxRequestHeaderBytes = 64 * 1024;

    private const int MaxResponseHeaderBytes = 256 * 1024;

    private const string LargeResponseHeaders = "With a value above 256k, response headers are limited to 256 KiB.";
    private const string LargeResponseHeadersFix = "Make sure that the backends send smaller headers and cookies.";

    public static IReadOnlyList<NginxDifference<AnnotationUse>> Annotations { get; } =
    [
        Minor(
            "affinity", use => use.Settings.Affinity is not null,
            "Clarion does not recognize the affinity cookies of ingress-nginx, so each session can change its "
                + "endpoint once. Adding endpoints never moves a session.",
            "Switch when few sessions are active."),
        Major(
            "affinity-mode", use => use is { Value: "balanced", Settings.Affinity: not null },
            "With the value balanced, existing sessions do not move to new endpoints.",
            "Limit the lifetime of sessions with session-cookie-max-age."),
        Major(
            "auth-cache-key", use => use.Settings.ExternalAuth is not null,
            "The authorization server receives every request, and no cached decision covers its outages.",
            "Make sure that the server has enough capacity and replicas."),
        Minor(
            "auth-url", use => use.Settings.ExternalAuth is not null,
            "The authorization server must respond within 10s instead of 60s. It does not receive the "
                + "client's values of auth-response-headers, and its cookies are also added to error responses.",
            "Test a login."),
        Minor(
            "auth-url", use => use.Settings.ExternalAuth?.Url is { UsesTls: true, Service: null, Host: not null },
            "An HTTPS authorization server that no Ingress of the class serves needs a certificate from a "
                + "public CA. ingress-nginx accepts any certificate.",
            "For a private CA, name a Service in the URL."),
        Minor(
            "auth-tls-secret", use => use.Settings.ClientValidation is not null,
            "If the Secret with the client CA has a revocation list in ca.crl, the host rejects all requests.",
            "Exclude revoked clients with a new CA or with auth-tls-match-cn, and then remove that key."),
        Minor(
            "auth-tls-secret",
            use => use.Settings.ClientValidation is { AllowsInsecureFallback: false, Options.ErrorPageUrl: null },
            "A rejected client certificate fails the TLS handshake instead of causing status 400.",
            "To show an explanation, set auth-tls-error-page."),
        Major(
            "canary-by-header canary-by-cookie",
            use => use.Settings.Canary is { Weight: 0 } && use.Neighbors.Any(other => other.Affinity is not null),
            "An affinity cookie does not keep a client on a canary with weight 0.",
            "Send the header or cookie of the canary with every request."),
        Major(
            "connection-proxy-header", use => use.Value.Equals("close", StringComparison.OrdinalIgnoreCase),
            "With the value close, backend connections are still reused.",
            "Set upstream.reuseConnections to Never in a TrafficPolicy."),
        Major(
            "custom-http-errors", use => use.Settings is { ErrorCodes.Count: > 0, DefaultBackend: null },
            "Without default-backend, errors get the errorPages of the class or no page, instead of a "
                + "page from the default backend of ingress-nginx.",
            "Set default-backend to a Service with the error pages."),
        Minor(
            "custom-http-errors", use => use.Settings is { ErrorCodes.Count: > 0, DefaultBackend: not null },
            "The Service for error pages cannot change the status or redirect, and does not receive client "
                + "headers such as Cookie and User-Agent.",
            "Make it respond with 200 or with the status in X-Code."),
        Major(
            "default-backend", use => use.Settings.DefaultBackend is not null,
            "When the default backend replaces a Service without endpoints, it does not receive X-Code, "
                + "X-Format or the headers that name the Ingress and the Service.",
            "Make it respond with 503 if X-Code is missing."),
        Minor(
            "enable-cors", use => use.Settings.Cors is not null,
            "CORS headers are sent only for requests with an Origin header, and contain that origin instead "
                + "of a wildcard. An OPTIONS request that is not a preflight request goes to the backend.",
            "Make sure that caches honor the Vary header."),
        Breaking(
            "permanent-redirect temporal-redirect rewrite-target",
            use => use.Settings is { RedirectsAll: true, Policy.SourceRanges: not null },
            "A client must pass the source ranges before it is redirected.",
            "Remove the source ranges from an Ingress that only redirects."),
        Major(
            "proxy-buffer-size", use => ExceedsResponseLimit(use.Value), LargeResponseHeaders, LargeResponseHeadersFix),
        Major(
            "proxy-http-version", use => use.Value == "1.0",
            "With the value 1.0, backends still receive HTTP/1.1.",
            "Make sure that the backends support HTTP/1.1."),
        Major(
            "backend-protocol",
            use => use.Settings is { Canary: null, Backend: { UsesTls: true, Tls: null } }
                && use.Neighbors.Any(other => other.Backend.Tls is not null),
            "A TLS backend does not inherit the client certificate and the verification from the "
                + "proxy-ssl-secret of another Ingress on its host.",
            "Copy the proxy-ssl annotations to each Ingress that needs them."),
        Major(
            "proxy-ssl-verify", use => use.Settings.Backend.Tls is { IsVerified: true, Hostname: null },
            "Without proxy-ssl-name, the certificate of the backend must match SERVICE.NAMESPACE.svc.",
            "Set proxy-ssl-name to a name in the certificate."),
        Major(
            "proxy-ssl-server-name", use => use is { Value: "off", Settings.Backend.Tls.Hostname: not null },
            "With the value off, proxy-ssl-name is still sent as SNI.",
            "Make sure that the backend accepts that name."),
        Major(
            "server-alias", use => use.Settings.ServerAliases.Any(alias => alias.StartsWith('*')),
            "A wildcard matches one label. A name with more labels is an unknown host, to which the access controls "
                + "of this Ingress do not apply.",
            "Add an alias for each deeper domain that clients use."),
        Major(
            "server-alias",
            use => use.Ingress.Spec.Tls.Count > 0 && use.Settings.ServerAliases.Any(alias => alias.StartsWith('*')),
            "A host without spec.tls gets neither the certificate nor the HTTPS redirect of a wildcard alias.",
            "Add spec.tls to the Ingresses below the wildcard, or replace the alias with a wildcard rule."),
        Breaking(
            NginxSnippet.Server,
            use => use.Settings.ServerSnippet is ({ Rules.Count: > 0 } or { Ranges: not null }) and var own
                && use.OlderNeighbors.Any(other => other.ServerSnippet is { } older && older.Text != own.Text),
            "ingress-nginx uses only the oldest server-snippet of a host. In Clarion, a later one also denies, "
                + "redirects or rewrites the requests for its own Ingress.",
            "Remove the later snippet, or set the same one on both Ingresses."),
        Minor(
            "session-cookie-expires", use => use.Settings.Affinity is not null,
            "The affinity cookie has Max-Age instead of Expires.",
            "Make sure that clients other than browsers support Max-Age."),
        Breaking(
            "ssl-passthrough", use => use.Settings is { IsPassthrough: true, Policy.SourceRanges: not null },
            "Source ranges also apply to TLS connections that are passed through. ingress-nginx ignores them.",
            "Make sure that the ranges include all clients."),
        Minor(
            "ssl-passthrough", use => use.Settings is { IsPassthrough: true, Backend.UsesTls: false },
            "With ssl-passthrough, a cleartext request that is not redirected reaches the backend without TLS.",
            "Set backend-protocol to HTTPS, or set force-ssl-redirect."),
        Minor(
            "upstream-hash-by", use => use.Settings.Policy.Upstream?.HashBy is not null,
            "The hash function differs, so each key can change its endpoint once.",
            "Switch when the backends can tolerate that."),
    ];

    /// <summary>The differences for ConfigMap keys, which depend on the value.</summary>
    public static IReadOnlyList<NginxDifference<string>> ConfigKeys { get; } =
    [
        Key(
            "annotation-value-word-blocklist", _ => true,
            "Clarion serves Ingresses whose annotations contain the blocked words.",
            "Reject them with a ValidatingAdmissionPolicy."),
        Key(
            "annotations-risk-level", value => value is "Low" or "Medium",
            "With the value Low or Medium, Ingresses can still use every supported annotation.",
            "Restrict annotations with a ValidatingAdmissionPolicy."),
        Key(
            "client-header-buffer-size", ExceedsRequestLimit,
            "With a value above 64k, request headers are still limited to 64 KiB.",
            "Set limits.headerSize in the TrafficPolicy of the class."),
        Key(
            "default-type", value => value != "text/html",
            "The text of a return in a snippet has the type text/html.",
            "Add default_type to those snippets."),
        Key(
            "enable-syslog", value => AnnotationSyntax.ParseBoolean(value) == true,
            "With the value true, the syslog server still receives no logs.",
            "Collect the access log from the standard output of the proxies."),
        Key(
            "global-auth-cache-key", _ => true,
            "The authorization server receives every request, and no cached decision covers its outages.",
            "Make sure that the server has enough capacity and replicas."),
        Key(
            "gzip-disable", value => value != "msie6",
            "Compression does not depend on the User-Agent header.",
            "Remove compression from the policy if those clients request gzip and cannot read it."),
        Key(
            "keep-alive", value => value == "0",
            "With the value 0, client connections are still reused.",
            "Make the clients send Connection: close if they depend on that."),
        Key(
            "no-auth-locations", value => value != ChallengeDirectory,
            "Only the solvers of cert-manager skip a login. The other listed paths require it.",
            "Serve these paths from an Ingress and a class without authentication."),
        Key(
            "no-tls-redirect-locations", value => value != ChallengeDirectory,
            "Only HTTP-01 challenges skip the redirect to HTTPS.",
            "Serve the other paths from an Ingress that sets ssl-redirect to false."),
        Key("proxy-buffer-size", ExceedsResponseLimit, LargeResponseHeaders, LargeResponseHeadersFix),
        Key(
            "proxy-http-version", value => value == "1.0",
            "With the value 1.0, backends still receive HTTP/1.1.",
            "Make sure that the backends support HTTP/1.1."),
        Key(
            "server-tokens", value => AnnotationSyntax.ParseBoolean(value) == true,
            "With the value true, responses still have no Server header.",
            "Make sure that no monitoring depends on that header."),
        Key(
            "ssl-reject-handshake", value => AnnotationSyntax.ParseBoolean(value) == true,
            "With the value true, a default certificate still completes the TLS handshake for unknown hosts.",
            "Remove the default certificate of the class, and name a Secret in each Ingress."),
        Key(
            "upstream-keepalive-connections", value => value == "0",
            "With the value 0, backend connections are still reused.",
            "Set upstream.reuseConnections to Never in a TrafficPolicy."),
    ];

    /// <summary>Returns whether a buffer of nginx holds larger request headers than the proxy accepts.</summary>
    internal static bool ExceedsRequestLimit(string size) =>
        size.Length > 0 && LimitAnnotations.ParseSize(size) > MaxRequestHeaderBytes;

    /// <summary>Returns whether a buffer of nginx holds larger response headers than the proxy accepts.</summary>
    internal static bool ExceedsResponseLimit(string size) =>
        size.Length > 0 && LimitAnnotations.ParseSize(size) > MaxResponseHeaderBytes;

    private static NginxDifference<AnnotationUse> Major(
        string names, Func<AnnotationUse, bool> affects, string detail, string fix) => new(names, affects, detail, fix);

    private static NginxDifference<AnnotationUse> Breaking(
        string names, Func<AnnotationUse, bool> affects, string detail, string fix) =>
        new(names, affects, detail, fix) { ChangesResponses = true };

    private static NginxDifference<AnnotationUse> Minor(
        string names, Func<AnnotationUse, bool> affects, string detail, string fix) =>
        new(names, affects, detail, fix) { IsMinor = true };

    private static NginxDifference<string> Key(string name, Func<string, bool> affects, string detail, string fix) =>
        new(name, affects, detail, fix);
}
