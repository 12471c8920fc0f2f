namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// Lists every annotation of ingress-nginx v1.15, its last release. docs/reference/nginx-annotations.md is generated
/// from this class.
/// </summary>
public static class NginxAnnotationCatalog
{
    private static readonly AnnotationInfo[] Supported =
    [
        Support("ssl-redirect", "Redirects HTTP to HTTPS with 308 if the host has a TLS section. The default is true."),
        Support("force-ssl-redirect", "Redirects HTTP to HTTPS even without a TLS section."),
        Support("app-root", "Redirects requests for / to a path with 302."),
        Support("from-to-www-redirect", "Redirects the host with or without www. to the host of the rule."),
        Support("temporal-redirect", "Redirects all requests to a URL, which can contain $uri or $request_uri."),
        Support(
            "temporal-redirect-code", "Sets the status: 301, 302 (the default), 303, 307 or 308.",
            requires: "temporal-redirect"),
        Support(
            "permanent-redirect", "Redirects all requests to a URL, which can contain $uri or $request_uri.",
            requires: "an Ingress without temporal-redirect"),
        Support(
            "permanent-redirect-code", "Sets the status: 301 (the default), 302, 303, 307 or 308.",
            requires: "permanent-redirect"),
        Support("rewrite-target", "Replaces the path. $1 to $9 stand for capture groups. A URL redirects with 302."),
        Support("use-regex", "Treats the paths as regular expressions that match a prefix and ignore case."),
        Support(
            "x-forwarded-prefix", "Sets the header X-Forwarded-Prefix to a fixed path.", requires: "rewrite-target"),
        Support("enable-access-log", "With false, omits the requests for the Ingress from the access log."),
        Support("server-alias", "Serves the rules under up to 64 further hostnames."),
        Support("ssl-passthrough", "Passes TLS connections to the backend without decrypting them."),
        Support("backend-protocol", "Selects HTTP (the default), HTTPS, GRPC or GRPCS."),
        Support(
            "upstream-vhost",
            "Sets the Host header for the backend. It can contain $service_name, $namespace and $service_port."),
        Support(
            "proxy-redirect-from", "Selects the redirects of the backend by the start of their URL.",
            harmlessValue: "off"),
        Support(
            "proxy-redirect-to", "Replaces that start. Both can contain $scheme, $host and $http_host.",
            requires: "proxy-redirect-from", harmlessValue: "off"),
        Support(
            "proxy-ssl-secret", "Names a Secret with ca.crt and an optional client certificate for backends.",
            requires: "backend-protocol HTTPS or GRPCS", restrictsAccess: true),
        Support(
            "proxy-ssl-verify", "Verifies the backend's certificate if it is on. The default is off.",
            requires: "proxy-ssl-secret", restrictsAccess: true, harmlessValue: "off"),
        Support(
            "proxy-ssl-verify-depth", "Limits the intermediate CAs of the backend's certificate. The default is 1.",
            requires: "proxy-ssl-secret"),
        Support(
            "proxy-ssl-name", "Sets the name for SNI and for verifying the backend's certificate.",
            requires: "proxy-ssl-secret"),
        Support(
            "proxy-ssl-protocols", "Sets the minimum TLS version for backends to the lowest listed version.",
            requires: "proxy-ssl-secret"),
        Support(
            "proxy-ssl-ciphers",
            "Lists the TLS 1.2 cipher suites for backends by their OpenSSL names. Only ECDHE suites with AES or "
                + "ChaCha20 are supported. A list with another suite or a keyword such as HIGH is ignored.",
            requires: "proxy-ssl-secret", harmlessValue: "DEFAULT"),
        Support("proxy-body-size", "Limits request bodies, in bytes or with the suffix k, m or g. 0 sets no limit."),
        Support("proxy-connect-timeout", "Limits the time to connect to an endpoint, in seconds."),
        Support(
            "proxy-next-upstream",
            "Selects the failures after which a request tries another endpoint: error, timeout, both or off."),
        Support(
            "proxy-next-upstream-tries",
            "Limits the different endpoints that a request tries. 0 and values above 10 mean 10."),
        Support("proxy-read-timeout", "Limits the time between two reads from an endpoint, in seconds."),
        Support(
            "proxy-request-buffering",
            "With on, which is the default, the proxy reads the whole body before it forwards the request."),
        Support("proxy-send-timeout", "Limits the time between two writes to an endpoint, in seconds."),
        Support(
            "allowlist-source-range", "Allows only the listed CIDRs and IP addresses.",
            restrictsAccess: true),
        Support(
            "whitelist-source-range", "Is the earlier name of allowlist-source-range.",
            requires: "an Ingress without allowlist-source-range", restrictsAccess: true),
        Support("denylist-source-range", "Rejects the listed CIDRs and IP addresses.", restrictsAccess: true),
        Support(
            "limit-rps", "Limits the requests per second of each client IP on each proxy. Further requests get 503."),
        Support(
            "limit-rpm", "Limits the requests per minute of each client IP on each proxy. Further requests get 503."),
        Support(
            "limit-connections",
            "Limits the concurrent requests of each client IP on each proxy. Further requests get 503."),
        Support(
            "limit-burst-multiplier", "Sets the burst as a multiple of the rate. The default is 5.",
            requires: "limit-rps or limit-rpm"),
        Support(
            "limit-allowlist", "Exempts the listed CIDRs and IP addresses from the limits.",
            requires: "a rate or connection limit"),
        Support(
            "limit-whitelist", "Is the earlier name of limit-allowlist.",
            requires: "a rate or connection limit, and no limit-allowlist"),
        Support(
            "auth-type", "Requires Basic authentication if it is basic. The value digest is unsupported.",
            restrictsAccess: true),
        Support(
            "auth-secret", "Names the Secret with the users, as NAME or NAMESPACE/NAME.", requires: "auth-type",
            restrictsAccess: true),
        Support(
            "auth-secret-type", "Selects auth-file (the default) for htpasswd data in the key auth, or auth-map.",
            requires: "auth-type", restrictsAccess: true),
        Support("auth-realm", "Sets the realm of the login prompt.", requires: "auth-type"),
        Support(
            "satisfy",
            "With any, one of the annotated logins is enough, and the clients in allowlist-source-range need none. A "
                + "wrong password is refused. It needs a login, and no other source ranges. TrafficPolicies "
                + "still apply. The default is all.",
            restrictsAccess: true),
        Support(
            "auth-url",
            "Makes a server authorize each request. The host can be $host, and the rest can contain some variables.",
            restrictsAccess: true),
        Support(
            "auth-method", "Sets the method of authorization requests. The default is GET. CONNECT is not valid.",
            requires: "auth-url", restrictsAccess: true),
        Support("auth-signin", "Redirects to a sign-in page if the server responds with 401.", requires: "auth-url"),
        Support(
            "auth-signin-redirect-param", "Names the query parameter for the original URL. The default is rd.",
            requires: "auth-signin"),
        Support(
            "auth-response-headers", "Copies the listed headers from the server's response to the backend's request.",
            requires: "auth-url", restrictsAccess: true),
        Support(
            "auth-tls-secret", "Requires a client certificate from a CA in the key ca.crt of a Secret.",
            restrictsAccess: true),
        Support(
            "auth-tls-verify-client", "Selects on (the default), off, optional or optional_no_ca.",
            requires: "auth-tls-secret", restrictsAccess: true, harmlessValue: "off"),
        Support(
            "auth-tls-verify-depth", "Limits the intermediate CAs of a client certificate. The default is 1.",
            requires: "client certificate validation", restrictsAccess: true),
        Support(
            "auth-tls-match-cn", "Responds with 403 unless the subject matches an expression that starts with CN=.",
            requires: "client certificate validation", restrictsAccess: true),
        Support(
            "auth-tls-error-page", "Redirects a client without a valid certificate to an absolute URL.",
            requires: "client certificate validation"),
        Support(
            "auth-tls-pass-certificate-to-upstream", "Sends the client certificate in the header ssl-client-cert.",
            requires: "client certificate validation"),
        Support(
            "configuration-snippet", "Applies directives for access, redirects, headers, bodies and timeouts.",
            restrictsAccess: true),
        Support(
            "server-snippet", "Applies the same directives. The oldest one applies to its whole host.",
            restrictsAccess: true),
        Support(
            "auth-snippet", "Sets headers of authorization requests.", requires: "auth-url", restrictsAccess: true),
        Support("enable-cors", "Responds to CORS preflight requests and adds CORS headers to responses."),
        Support(
            "cors-allow-origin", "Lists the allowed origins. The default is every origin.", requires: "enable-cors"),
        Support(
            "cors-allow-methods", "Lists the allowed methods. The default is that of ingress-nginx.",
            requires: "enable-cors"),
        Support(
            "cors-allow-headers", "Lists the allowed request headers. The default is that of ingress-nginx.",
            requires: "enable-cors"),
        Support(
            "cors-allow-credentials", "Allows credentials from the listed origins. The default is true.",
            requires: "enable-cors"),
        Support("cors-expose-headers", "Lists the response headers that scripts can read.", requires: "enable-cors"),
        Support(
            "cors-max-age", "Sets how long a preflight result is cached, in seconds. The default is 1728000.",
            requires: "enable-cors"),
        Support("affinity", "Keeps a client on one endpoint if it is cookie."),
        Support(
            "session-cookie-name", "Sets the name of the cookie. The default is INGRESSCOOKIE.", requires: "affinity"),
        Support(
            "session-cookie-path", "Sets the path of the cookie. The default is the path of the rule.",
            requires: "affinity"),
        Support("session-cookie-domain", "Sets the domain of the cookie.", requires: "affinity"),
        Support("session-cookie-samesite", "Sets SameSite to Strict, Lax or None.", requires: "affinity"),
        Support("session-cookie-secure", "Sets Secure even for cleartext requests.", requires: "affinity"),
        Support("session-cookie-max-age", "Sets Max-Age, in seconds.", requires: "affinity"),
        Support(
            "session-cookie-expires", "Sets Max-Age, in seconds, unless session-cookie-max-age is set.",
            requires: "affinity"),
        Support(
            "upstream-hash-by",
            "Hashes by $remote_addr, $host, $uri, $request_uri, $http_NAME, $cookie_NAME or $arg_NAME."),
        Support(
            "custom-http-errors",
            "Replaces responses that have the listed status codes with those of the default backend."),
        Support("default-backend", "Names the Service for custom errors and for backends without endpoints."),
        Support("canary", "Makes the Ingress receive some requests of the Ingress with the same host and path."),
        Support(
            "canary-by-header",
            "Selects the canary by a header with the value always or never. It has the highest precedence.",
            requires: "canary"),
        Support(
            "canary-by-header-value", "Selects the canary if the header has this value.",
            requires: "canary and canary-by-header"),
        Support(
            "canary-by-header-pattern", "Selects the canary if the header matches a regular expression.",
            requires: "canary and canary-by-header, and no canary-by-header-value"),
        Support(
            "canary-by-cookie",
            "Selects the canary by a cookie with the value always or never. It precedes the weight.",
            requires: "canary"),
        Support("canary-weight", "Sets the canary's share of the remaining requests.", requires: "canary"),
        Support("canary-weight-total", "Sets the total weight, from 100 (the default) to 1000000.", requires: "canary"),
    ];

    private static readonly AnnotationInfo[] NotNeeded =
    [
        .. Skip(
            "client-body-buffer-size proxy-buffer-size proxy-buffering proxy-buffers-number "
                + "proxy-busy-buffers-size proxy-max-temp-file-size",
            "The proxy streams responses and sizes its buffers itself."),
        .. Skip(
            "proxy-http-version connection-proxy-header", "The proxy manages backend connections and upgrades itself."),
        .. Skip("proxy-ssl-server-name", "The proxy always sends proxy-ssl-name as SNI."),
        .. Skip(
            "auth-keepalive auth-keepalive-requests auth-keepalive-share-vars auth-keepalive-timeout",
            "The proxy reuses connections to authorization servers."),
        .. Skip("auth-cache-key auth-cache-duration", "The proxy queries the authorization server for every request."),
        .. Skip(
            "affinity-mode session-cookie-change-on-failure",
            "A session keeps its endpoint until that endpoint is unavailable."),
        .. Skip("session-cookie-conditional-samesite-none", "It works around browsers from before 2020."),
        .. Skip("http2-push-preload", "Browsers no longer support HTTP/2 server push."),
        .. Skip("preserve-trailing-slash", "Redirects to HTTPS keep the path."),
        .. Skip("enable-rewrite-log", "It controls a debug log of nginx."),
        .. Skip("ssl-prefer-server-ciphers", "Every default cipher suite is secure, so their order does not matter."),
    ];

    private static readonly AnnotationInfo[] Unsupported =
    [
        .. Reject(
            "stream-snippet", "Clarion cannot run nginx configuration.", "Use a TCPRoute or a UDPRoute.",
            restrictsAccess: true),
        .. Reject(
            "enable-modsecurity enable-owasp-core-rules", "Clarion has no web application firewall.",
            "Run a firewall in front of Clarion or the backend.", restrictsAccess: true, harmlessValue: "false"),
        .. Reject(
            "modsecurity-snippet modsecurity-transaction-id", "Clarion has no web application firewall.",
            "Run a firewall in front of Clarion or the backend.", restrictsAccess: true),
        .. Reject(
            "enable-global-auth", "Clarion does not read ingress-nginx's ConfigMap.",
            "Set auth-url, or externalAuth in a TrafficPolicy.", restrictsAccess: true, harmlessValue: "false"),
        .. Reject(
            "auth-proxy-set-headers auth-request-redirect", "Only auth-snippet adds headers to authorization requests.",
            "Use proxy_set_header in auth-snippet.", restrictsAccess: true),
        .. Reject(
            "auth-always-set-cookie", "The handling of the authorization server's cookies is not configurable.",
            "Remove the annotation.", restrictsAccess: true, harmlessValue: "false"),
        .. Reject(
            "custom-headers", "Clarion does not read headers from a ConfigMap.", "Use headers in a TrafficPolicy."),
        .. Reject("ssl-ciphers", "Clarion does not read OpenSSL cipher lists.", "Use tls in a TrafficPolicy."),
        .. Reject(
            "limit-rate limit-rate-after", "Clarion does not limit bandwidth.", "Use limit-rps or limit-connections.",
            harmlessValue: "0"),
        .. Reject(
            "load-balance", "The load balancing algorithm is not configurable.",
            "Use upstream-hash-by or affinity, or remove the annotation.", harmlessValue: "round_robin"),
        .. Reject(
            "upstream-hash-by-subset", "Consistent hashing selects one endpoint.", "Use upstream-hash-by alone.",
            harmlessValue: "false"),
        .. Reject(
            "upstream-hash-by-subset-size", "Consistent hashing selects one endpoint.", "Use upstream-hash-by alone."),
        .. Reject(
            "affinity-canary-behavior", "The interaction of sessions and canaries is not configurable.",
            "Remove the annotation.", harmlessValue: "sticky"),
        .. Reject(
            "service-upstream", "The proxy connects to endpoints and not to the cluster IP.", "Remove the annotation.",
            harmlessValue: "false"),
        .. Reject(
            "proxy-next-upstream-timeout", "The time for all attempts together has no limit on an Ingress.",
            "Use proxy-next-upstream-tries, or timeouts.request in an HTTPRoute.", harmlessValue: "0"),
        .. Reject(
            "proxy-cookie-domain proxy-cookie-path", "Clarion does not rewrite cookies.",
            "Set the cookie's attributes in the application.", harmlessValue: "off"),
        .. Reject(
            "relative-redirects use-port-in-redirects", "The format of redirects is not configurable.",
            "Use a RequestRedirect filter in an HTTPRoute.", harmlessValue: "false"),
        .. Reject(
            "disable-proxy-intercept-errors", "Error pages always apply to the responses of backends too.",
            "Remove custom-http-errors.", harmlessValue: "false"),
        .. Reject(
            "mirror-target mirror-host mirror-request-body", "An Ingress cannot mirror requests.",
            "Use a RequestMirror filter in an HTTPRoute."),
        .. Reject(
            "fastcgi-index fastcgi-params-configmap", "Clarion does not support FastCGI.",
            "Run a web server in the application's pod."),
        .. Reject(
            "enable-opentelemetry opentelemetry-operation-name opentelemetry-trust-incoming-span",
            "Tracing is a setting of the whole proxy.", "Configure OTLP export for the proxy."),
    ];

    private static readonly Dictionary<string, AnnotationInfo> ByName =
        Supported.Concat(NotNeeded).Concat(Unsupported).ToDictionary(info => info.Name);

    /// <summary>All annotations, sorted by name.</summary>
    public static IReadOnlyList<AnnotationInfo> All { get; } =
        [.. ByName.Values.OrderBy(info => info.Name, StringComparer.Ordinal)];

    /// <summary>Returns the entry for a name without <see cref="NginxAnnotations.Prefix"/>, or null.</summary>
    public static AnnotationInfo? Find(string name) => ByName.GetValueOrDefault(name);

    private static AnnotationInfo Support(
        string name, string effect, string? requires = null, bool restrictsAccess = false, string? harmlessValue = null)
    {
        return new AnnotationInfo(name, AnnotationSupport.Supported, effect)
        {
            Requires = requires,
            CouldRestrictAccess = restrictsAccess,
            HarmlessValue = harmlessValue,
        };
    }

    /// <param name="names">The names, separated by spaces.</param>
    private static IEnumerable<AnnotationInfo> Skip(string names, string reason) =>
        names.Split(' ').Select(name => new AnnotationInfo(name, AnnotationSupport.NotNeeded, reason));

    /// <param name="names">The names, separated by spaces.</param>
    private static IEnumerable<AnnotationInfo> Reject(
        string names, string reason, string alternative, bool restrictsAccess = false, string? harmlessValue = null) =>
        names.Split(' ').Select(name => new AnnotationInfo(name, AnnotationSupport.Unsupported, reason)
        {
            Alternative = alternative,
            CouldRestrictAccess = restrictsAccess,
            HarmlessValue = harmlessValue,
        });
}
