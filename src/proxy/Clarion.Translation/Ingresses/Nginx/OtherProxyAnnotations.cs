using Clarion.Api.Networking;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// Lists the annotations of other proxies that cannot restrict access. Every other annotation of a known proxy fails
/// closed. The names have no prefix, because several proxies accept more than one prefix.
/// </summary>
internal static class OtherProxyAnnotations
{
    private const string Pomerium = "ingress.pomerium.io/";
    private const string PublicAccess = "allow_public_unauthenticated_access";

    /// <summary>Traefik's conventional public entry points. Any other one may be reachable only internally.</summary>
    private static readonly string[] PublicEntryPoints = ["web", "websecure", "http", "https"];

    /// <summary>The starts of the names of whole groups of settings.</summary>
    private static readonly string[] HarmlessGroups =
    [
        "cors-", "hsts", "timeout-", "health-check", "healthcheck-", "session-cookie-", "proxy-buffer",
        "router.tls.domains.", "router.observability.", "service.sticky", "rate-limit", "limit-req-",
    ];

    private static readonly HashSet<string> HarmlessNames =
    [
        // Traefik
        "router.tls", "router.tls.certresolver", "router.priority", "service.serversscheme", "service.serverstransport",
        "service.passhostheader", "service.nativelb", "protocol", "preserve-host", "redirect-entry-point",
        "redirect-permanent", "frame-deny", "content-type-nosniff", "browser-xss-filter",

        // HAProxy
        "check", "check-http", "check-interval", "cookie-persistence", "forwarded-for", "forwardfor", "path-rewrite",
        "server-ssl", "server-proto", "set-host", "ssl-redirect-code", "ssl-redirect-port", "response-set-header",
        "balance", "balance-algorithm", "secure-backends", "timeout", "disable_cookies", "abortonclose",
        "request-capture", "request-capture-len", "standalone-backend",

        // F5 NGINX
        "client-max-body-size", "proxy-max-temp-file-size", "redirect-to-https", "server-tokens", "lb-method",
        "rewrites", "websocket-services", "ssl-services", "grpc-services", "sticky-cookie-services", "keepalive",
        "max-fails", "fail-timeout", "slow-start", "upstream-zone-size", "use-cluster-ip",

        // Pomerium
        "name", "allow_websockets", "allow_spdy", "idle_timeout", "preserve_host_header", "host_rewrite",
        "prefix_rewrite", "secure_upstream", "service_proxy_upstream", "set_response_headers", "tls_server_name",
        "tls_skip_verify", "description", "logo_url", "health_checks", "load_balancing_policy", "outlier_detection",

        // Kong
        "strip-path", "https-redirect-status-code", "path-handling", "regex-priority", "request-buffering",
        "response-buffering", "rewrite", "tags", "connect-timeout", "read-timeout", "write-timeout", "retries",

        // APISIX
        "enable-websocket", "http-to-https", "rewrite-target-regex", "rewrite-target-regex-template", "upstream-scheme",
        "upstream-retries", "upstream-connect-timeout", "upstream-read-timeout", "upstream-send-timeout",

        // Contour
        "num-retries", "per-try-timeout", "request-timeout", "response-timeout", "retry-on", "websocket-routes",
        "tls-cert-namespace",

        // The load balancers of AWS and Google Cloud
        "target-type", "certificate-arn", "success-codes", "backends", "forwarding-rule", "https-forwarding-rule",
        "target-proxy", "https-target-proxy", "url-map", "ssl-cert", "static-ip",
    ];

    /// <summary>Returns whether ignoring an annotation is known to give no further client access.</summary>
    /// <param name="all">All annotations of the Ingress.</param>
    public static bool IsHarmless(string annotation, IReadOnlyDictionary<string, string> all)
    {
        // Pomerium denies all requests for a route that has no policy.
        var isDeniedByDefault = annotation.StartsWith(Pomerium, StringComparison.Ordinal)
            && all.GetValueOrDefault(Pomerium + PublicAccess) != "true";
        return !isDeniedByDefault && IsHarmlessValue(annotation.Split('/', 2)[^1], all[annotation]);
    }

    private static bool IsHarmlessValue(string name, string value) => string.IsNullOrWhiteSpace(value) || name switch
    {
        "router.entrypoints" or "frontend-entry-points" or "protocols" =>
            !AnnotationSyntax.Split(value).Except(PublicEntryPoints).Any(),
        PublicAccess => value == "true",
        "scheme" => value == "internet-facing",
        "tls-minimum-protocol-version" => value == "1.2",
        _ => HarmlessNames.Contains(name)
            || HarmlessGroups.Any(start => name.StartsWith(start, StringComparison.Ordinal))
            || IsHarmlessInNginx(name),
    };

    /// <summary>Many proxies have adopted the names of ingress-nginx.</summary>
    private static bool IsHarmlessInNginx(string name) =>
        NginxAnnotationCatalog.Find(name) is { CouldRestrictAccess: false }
        && !UnreadAnnotations.HasAccessKeyword(name);
}
