using Clarion.Api.Vocabulary;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Classifies the keys of ingress-nginx's ConfigMap that are not converted.</summary>
internal static class NginxConfigKeys
{
    /// <summary>The parts of the names of keys that tune nginx itself.</summary>
    private static readonly string[] TuningKeywords =
    [
        "buffer", "worker", "-hash-", "keep-alive", "keepalive", "ssl-session-", "http2-max-", "lua-shared-dicts",
        "gzip-", "brotli-", "global-auth-cache-", "nginx-status-", "proxy-stream-", "geoip",
    ];

    /// <summary>Other keys that control nginx's internals, or that only modify a feature that is turned off.</summary>
    private static readonly HashSet<string> NotNeeded =
    [
        "allow-snippet-annotations", "annotations-risk-level", "annotation-value-word-blocklist", "server-tokens",
        "allow-cross-namespace-resources", "strict-validate-path-type", "global-allowed-response-headers",
        "enable-multi-accept", "reuse-port", "enable-aio-write", "enable-serial-reloads", "ssl-dh-param",
        "ssl-reject-handshake", "ssl-prefer-server-ciphers", "proxy-max-temp-file-size", "proxy-http-version",
        "compute-full-forwarded-for", "proxy-real-ip-cidr", "forwarded-for-header", "debug-connections",
        "error-log-level", "error-log-path", "disable-ipv6-dns",
    ];

    /// <summary>The values for which Clarion needs no setting. An empty value never needs one.</summary>
    private static readonly Dictionary<string, string> HarmlessValues = new(StringComparer.Ordinal)
    {
        ["enable-modsecurity"] = "false",
        ["enable-owasp-modsecurity-crs"] = "false",
        ["ssl-redirect"] = "true",
        ["force-ssl-redirect"] = "false",
        ["use-http2"] = "true",
        ["enable-ocsp"] = "false",
        ["enable-opentelemetry"] = "false",
        ["service-upstream"] = "false",
        ["load-balance"] = "round_robin",
        ["http-redirect-code"] = "308",
        ["limit-req-status-code"] = "503",
        ["limit-conn-status-code"] = "503",
        ["global-auth-method"] = "GET",
        ["global-auth-signin-redirect-param"] = "rd",
        ["no-tls-redirect-locations"] = "/.well-known/acme-challenge",
    };

    /// <summary>The parts of the names of keys that can restrict access, or contain code that can.</summary>
    private static readonly string[] AccessKeywords =
        ["auth", "snippet", "lua", "plugin", "block", "whitelist", "allowlist", "denylist", "bind-address"];

    /// <summary>Returns the equivalent of a setting, or null if the setting is not needed.</summary>
    public static Equivalent? Find(string key, string value)
    {
        bool Has(params string[] keywords) => keywords.Any(word => key.Contains(word, StringComparison.Ordinal));
        if (value.Length == 0 || NotNeeded.Contains(key) || HarmlessValues.GetValueOrDefault(key) == value)
            return null;
        if (Has("modsecurity", "owasp"))
            return new Equivalent("Run a web application firewall in front of Clarion.", IsAccessControl: true);
        if (Has("snippet"))
            return new Equivalent("Express the snippet as a TrafficPolicy.", IsAccessControl: true);
        if (Has(TuningKeywords))
            return null;
        if (Has("log"))
            return new Equivalent("Configure the access log in Clarion's Helm values.");
        if (Has("otel", "otlp", "opentelemetry", "opentracing", "jaeger", "zipkin", "datadog"))
            return new Equivalent("Configure OTLP export for the proxy.");
        if (key.EndsWith(".yaml", StringComparison.Ordinal))
            return new Equivalent("Save these Helm values in a file, and check that file.", IsAccessControl: true);
        return key switch
        {
            "block-user-agents" or "block-referers" =>
                Equivalent.AccessPolicy("externalAuth with a server that checks the header"),
            "no-auth-locations" => new Equivalent(
                "Serve these paths from an Ingress and a class without authentication.", IsAccessControl: true),
            "ssl-redirect" or "force-ssl-redirect" =>
                new Equivalent($"Set the annotation {IngressAnnotationPrefixes.Nginx}{key} on each Ingress."),
            _ => Has(AccessKeywords) ? Equivalent.Unknown : Equivalent.None,
        };
    }
}
