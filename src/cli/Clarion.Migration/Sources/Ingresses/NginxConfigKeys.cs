using Clarion.Api.Networking;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Classifies the keys of ingress-nginx's ConfigMap that are not converted.</summary>
internal static class NginxConfigKeys
{
    private const string NotApplied = "Clarion does not apply this setting of ingress-nginx.";
    private const string SnippetFix = "Express the snippet as a TrafficPolicy.";

    /// <summary>
    /// The keys that control nginx's internals, or that only modify a feature that is turned off or reported
    /// separately. <see cref="NginxDifferences.ConfigKeys"/> has the exceptions.
    /// </summary>
    private static readonly HashSet<string> TuningKeys =
    [
        "allow-cross-namespace-resources", "allow-snippet-annotations", "annotations-risk-level", "brotli-level",
        "brotli-min-length", "brotli-types", "client-body-buffer-size",
        "client-header-buffer-size", "client-header-timeout", "debug-connections",
        "default-type", "disable-ipv6-dns", "enable-aio-write", "enable-multi-accept", "enable-serial-reloads",
        "forwarded-for-proxy-protocol-header", "geoip2-autoreload-in-minutes",
        "global-allowed-response-headers", "global-auth-cache-duration", "grpc-buffer-size-kb", "gzip-disable",
        "gzip-level", "gzip-min-length", "gzip-types", "http2-max-concurrent-streams", "http2-max-field-size",
        "http2-max-header-size", "http2-max-requests", "keep-alive", "keep-alive-requests",
        "load-balance", "lua-shared-dicts", "map-hash-bucket-size",
        "max-worker-connections", "max-worker-open-files", "nginx-status-ipv4-whitelist", "nginx-status-ipv6-whitelist",
        "preserve-trailing-slash", "proxy-buffer-size", "proxy-buffering", "proxy-buffers-number",
        "proxy-busy-buffers-size", "proxy-headers-hash-bucket-size", "proxy-headers-hash-max-size",
        "proxy-http-version", "proxy-max-temp-file-size", "proxy-protocol-header-timeout", "proxy-real-ip-cidr",
        "proxy-ssl-location-only", "proxy-stream-next-upstream",
        "proxy-stream-next-upstream-timeout", "proxy-stream-next-upstream-tries", "proxy-stream-responses",
        "proxy-stream-timeout", "reuse-port", "server-name-hash-bucket-size", "server-name-hash-max-size",
        "server-tokens", "ssl-buffer-size", "ssl-dh-param", "ssl-early-data", "ssl-prefer-server-ciphers",
        "ssl-reject-handshake", "ssl-session-cache", "ssl-session-cache-size", "ssl-session-ticket-key",
        "ssl-session-tickets", "ssl-session-timeout", "strict-validate-path-type", "upstream-keepalive-connections",
        "upstream-keepalive-requests", "upstream-keepalive-time", "upstream-keepalive-timeout", "use-geoip",
        "use-geoip2", "variables-hash-bucket-size", "variables-hash-max-size", "worker-cpu-affinity",
        "worker-processes", "worker-shutdown-timeout",
    ];

    private static readonly HashSet<string> LogKeys =
    [
        "access-log-params", "access-log-path", "enable-access-log-for-default-backend", "enable-auth-access-log",
        "enable-syslog", "error-log-level", "error-log-path", "http-access-log-path", "stream-access-log-path",
        "syslog-host", "syslog-port",
    ];

    private static readonly string[] TracingPrefixes =
    [
        "enable-opentelemetry", "enable-opentracing", "opentelemetry-", "opentracing-", "otel-", "otlp-", "jaeger-",
        "zipkin-", "datadog-",
    ];

    /// <summary>The keys that change behavior, each with the value that matches Clarion's behavior, if any.</summary>
    private static readonly Dictionary<string, string?> MatchingValues = new(StringComparer.Ordinal)
    {
        ["allow-backend-server-header"] = "false",
        ["app-root"] = null,
        ["disable-ipv6"] = "false",
        ["disable-proxy-intercept-errors"] = "false",
        ["enable-modsecurity"] = "false",
        ["enable-ocsp"] = "false",
        ["enable-owasp-modsecurity-crs"] = "false",
        ["forwarded-host-header"] = "X-Forwarded-Host",
        ["generate-request-id"] = "true",
        ["global-auth-always-set-cookie"] = "true",
        ["global-auth-method"] = "GET",
        ["global-auth-signin-redirect-param"] = "rd",
        ["http-redirect-code"] = "308",
        ["limit-conn-status-code"] = "503",
        ["limit-conn-zone-variable"] = "$binary_remote_addr",
        ["limit-rate"] = "0",
        ["limit-rate-after"] = "0",
        ["limit-req-status-code"] = "503",
        ["no-auth-locations"] = NginxDifferences.ChallengeDirectory,
        ["no-tls-redirect-locations"] = NginxDifferences.ChallengeDirectory,
        ["proxy-add-original-uri-header"] = "false",
        ["proxy-cookie-domain"] = "off",
        ["proxy-cookie-path"] = "off",
        ["proxy-next-upstream-timeout"] = "0",
        ["proxy-redirect-from"] = "off",
        ["proxy-redirect-to"] = "off",
        ["relative-redirects"] = "false",
        ["retry-non-idempotent"] = "false",
        ["service-upstream"] = "false",
        ["ssl-ecdh-curve"] = "auto",
        ["upstream-hash-by"] = null,
        ["upstream-hash-by-subset"] = "false",
        ["upstream-hash-by-subset-size"] = null,
        ["use-http2"] = "true",
        ["use-port-in-redirects"] = "false",
    };

    /// <summary>Describes the consequence of losing a key, or returns null if ingress-nginx ignores it.</summary>
    public static (LossImpact Impact, string Detail, string Fix)? Classify(string key, string value)
    {
        var difference = NginxDifferences.ConfigKeys.FirstOrDefault(entry => entry.Names.Split(' ').Contains(key));
        if (value.Length > 0 && difference?.Affects(value) == true)
            return (LossImpact.Setting, $"Key {key} differs. {difference.Detail}", difference.Fix);
        if (value.Length == 0 || TuningKeys.Contains(key) || MatchesClarion(key, value))
            return (LossImpact.Tuning, "Clarion does not need this setting of ingress-nginx.", "No action is needed.");
        if (key is "main-snippet" or "http-snippet" or "server-snippet" or "location-snippet" or "stream-snippet")
            return ClassifySnippet(value);
        if (FindAccessControlFix(key) is { } fix)
            return (LossImpact.AccessControl, NotApplied, fix);
        if (key == "limit-conn-zone-variable")
            return (LossImpact.Setting, NotApplied, "Use a TrafficPolicy whose limits have a header.");
        if (LogKeys.Contains(key))
            return (LossImpact.Tuning, NotApplied, "Collect the logs from the standard output of the proxies.");
        if (TracingPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)))
            return (LossImpact.Tuning, NotApplied, "Configure OTLP export for the proxy.");
        if (MatchingValues.ContainsKey(key))
        {
            var alternative = NginxAnnotationCatalog.Find(key) is { Support: AnnotationSupport.Supported }
                ? $"Set the annotation {NginxAnnotations.Prefix}{key} on each Ingress."
                : "There is no equivalent. Check that you do not need it.";
            return (LossImpact.Setting, NotApplied, alternative);
        }

        const string Unknown = "The key is not a setting of ingress-nginx v1.15.";
        if (key.EndsWith(".yaml", StringComparison.Ordinal))
            return (LossImpact.NotChecked, Unknown, "Save these Helm values in a file, and check that file.");
        if (NginxAnnotations.ResemblesAccessControl(key, value))
            return (LossImpact.NotChecked, Unknown, "It resembles an access control, so correct or remove it.");
        return null;
    }

    private static (LossImpact Impact, string Detail, string Fix) ClassifySnippet(string snippet) =>
        GlobalSnippets.Classify(snippet) switch
        {
            SnippetLoss.Nothing =>
                (LossImpact.Tuning, "The snippet only tunes nginx or defines names.", "No action is needed."),
            SnippetLoss.Behavior => (LossImpact.Setting, NotApplied, SnippetFix),
            _ => (LossImpact.AccessControl, NotApplied, SnippetFix),
        };

    private static bool MatchesClarion(string key, string value)
    {
        var expected = MatchingValues.GetValueOrDefault(key);
        return expected is "true" or "false"
            ? AnnotationSyntax.ParseBoolean(value) == AnnotationSyntax.ParseBoolean(expected)
            : value == expected;
    }

    /// <summary>Returns the fix for a key that can restrict access or contain code that can, or null.</summary>
    private static string? FindAccessControlFix(string key) => key switch
    {
        "enable-modsecurity" or "enable-owasp-modsecurity-crs" or "modsecurity-snippet" =>
            "Run a web application firewall in front of Clarion.",
        "global-auth-snippet" => SnippetFix,
        "block-referers" =>
            "Use externalAuth in a TrafficPolicy, with the header in requestHeaders and a server that checks it.",
        "bind-address" or "bind-address-ipv4" or "bind-address-ipv6" or "plugins" or "global-auth-method"
            or "global-auth-request-redirect" =>
            "There is no known equivalent. Check whether the setting restricts access.",
        _ => null,
    };
}
