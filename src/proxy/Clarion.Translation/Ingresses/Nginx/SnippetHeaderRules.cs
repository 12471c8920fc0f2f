using Clarion.Api.Networking;
using Clarion.Routing.Matching;
using Clarion.Translation.Policies.Reading;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Defines the header names and values that a snippet can use.</summary>
internal static class SnippetHeaderRules
{
    // A TrafficPolicy has the same limits.
    private const int MaxNameLength = 256;
    private const int MaxValueLength = 4_096;

    /// <summary>The variables whose values a client cannot choose.</summary>
    private static readonly string[] ConnectionVariables =
        ["scheme", "remote_addr", "server_port", "namespace", "ingress_name", "service_name", "service_port"];

    private static readonly string[] Variables =
    [
        .. ConnectionVariables, "host", "http_host", "best_http_host", "request_method", "request_uri", "req_id",
        "request_id",
    ];

    /// <summary>The parts of header names that indicate the identity or the address of a client.</summary>
    private static readonly string[] IdentityKeywords =
    [
        "user", "auth", "mail", "group", "role", "token", "cookie", "remote", "client", "ssl", "-ip", "forwarded-for",
    ];

    /// <summary>The headers that ingress-nginx sets in every location, and that a snippet cannot remove.</summary>
    private static readonly HashSet<string> ProxyHeaders = new(CanonicalHeaderName.Comparer)
    {
        "X-Request-ID", "X-Real-IP", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Port", "X-Forwarded-Proto",
        "X-Forwarded-Scheme", "X-Scheme", "SSL-Client-Cert", "SSL-Client-Verify", "SSL-Client-Subject-DN",
        "SSL-Client-Issuer-DN",
    };

    /// <summary>Returns whether a TrafficPolicy could also change a header.</summary>
    public static bool IsWritable(string name) =>
        name is [not '-', ..] and { Length: <= MaxNameLength } && HttpToken.IsUnreserved(name)
        && !RuleValidator.IsConnectionHeader(CanonicalHeaderName.Create(name)) && Normalize(name) != "host";

    public static bool IsSetByProxy(string name) => ProxyHeaders.Contains(name);

    public static bool IsValidValue(string value) => value.Length <= MaxValueLength
        && ValueReader.IsPrintableAscii(value) && AuthUrlVariables.UsesOnly(value, Variables);

    /// <summary>Returns whether a client could choose the value of a header that identifies it.</summary>
    public static bool IsForgeableIdentity(string name, string value)
    {
        var normalized = Normalize(name);
        var isIdentity = normalized == "forwarded"
            || IdentityKeywords.Any(keyword => normalized.Contains(keyword, StringComparison.Ordinal));
        return isIdentity && normalized != "x-auth-request-redirect"
            && !AuthUrlVariables.UsesOnly(value, ConnectionVariables);
    }

    /// <summary>Returns whether a value is the client's value of the same header.</summary>
    public static bool IsClientValue(string name, string value) =>
        CanonicalHeaderName.Comparer.Equals(value, $"$http_{name}");

    /// <summary>Returns whether a directive sets a header to the client's value, which the proxy forwards.</summary>
    public static bool KeepsClientValue(string[] words) => words is ["proxy_set_header", var name, var value]
        && IsClientValue(name, value) && CanonicalHeaderName.IsCanonical(name) && IsWritable(name)
        && !CanonicalHeaderName.IsReserved(name);

    /// <summary>Returns whether the proxy achieves the purpose of a <c>proxy_set_header</c> without it.</summary>
    public static bool IsRedundant(string name, string value) => (Normalize(name), value.ToLowerInvariant())
        is ("upgrade", "$http_upgrade" or "websocket")
        or ("connection", "upgrade" or "$connection_upgrade" or "$http_connection")
        or ("x-forwarded-for", "$proxy_add_x_forwarded_for")
        or ("x-real-ip", "$remote_addr")
        or ("x-forwarded-proto", "$scheme")
        or ("x-forwarded-host", "$host" or "$http_host" or "$best_http_host");

    /// <summary>
    /// Returns whether an authorization server may receive a header. Tenants can share the server, so a reserved header
    /// must describe the real request. Any client can send the other headers.
    /// </summary>
    public static bool IsAllowedForAuthServer(string name, string value)
    {
        var describesRequest = (Normalize(name), value)
            is ("x-forwarded-method" or "x-original-method", "$request_method")
            or ("x-forwarded-uri" or "x-original-uri", "$request_uri")
            or ("x-forwarded-for", "$remote_addr")
            or ("x-forwarded-scheme" or "x-scheme", "$scheme")
            or ("x-original-url", "$scheme://$http_host$request_uri" or "$scheme://$host$request_uri");
        return describesRequest || !CanonicalHeaderName.IsReserved(CanonicalHeaderName.Create(name));
    }

    private static string Normalize(string name) => CanonicalHeaderName.Create(name).ToLowerInvariant();
}
