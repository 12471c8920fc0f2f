using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Names the equivalents of Traefik's Middlewares, TLS options and routes. Nothing is converted.</summary>
internal sealed class TraefikSource : IMigrationSource
{
    /// <summary>The current API group, and the one that Traefik used before version 3.</summary>
    private static readonly string[] Groups = ["traefik.io", "traefik.containo.us"];

    private static readonly (string Kind, string Plural)[] Kinds =
    [
        ("Middleware", "middlewares"), ("MiddlewareTCP", "middlewaretcps"), ("TLSOption", "tlsoptions"),
        ("IngressRoute", "ingressroutes"), ("IngressRouteTCP", "ingressroutetcps"),
        ("IngressRouteUDP", "ingressrouteudps"),
    ];

    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        .. from apiGroup in Groups
           from kind in Kinds
           select new SourceResource(apiGroup, kind.Kind, kind.Plural, "v1alpha1"),
    ];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context) =>
        Resources.SelectMany(context.Find).Select(item => item.Kind switch
        {
            "IngressRoute" => ReportRoute(context, item, "an HTTPRoute"),
            "IngressRouteTCP" => ReportRoute(context, item, "a TCPRoute or TLSRoute"),
            "IngressRouteUDP" => ReportRoute(context, item, "a UDPRoute"),
            "TLSOption" => FieldEquivalents.Report(item, "Traefik", FindTlsOption),
            _ => FieldEquivalents.Report(item, "Traefik", FindMiddleware),
        });

    private static Equivalent FindMiddleware(string type) => type switch
    {
        "basicAuth" or "digestAuth" => Equivalent.AccessPolicy(
            "basicAuth over HTTPS", "Put any headerField in headers.request.remove, or users can forge it."),
        "forwardAuth" => Equivalent.AccessPolicy(
            "externalAuth",
            "Set path to the path of the address, and move the rules in its query, such as allowed_groups, to the "
                + "server. Copy authResponseHeaders to responseHeaders, or clients can forge them. List the headers "
                + "that the server reads in requestHeaders."),
        "ipAllowList" or "ipWhiteList" => Equivalent.AccessPolicy(
            "sourceRanges", "Replace any ipStrategy with clientIP, or the ranges apply to the proxy in front."),
        "rateLimit" => Equivalent.Policy("rateLimit"),
        "inFlightReq" or "inFlightConn" => Equivalent.Policy("connectionLimit"),
        "buffering" => Equivalent.Policy("limits"),
        "compress" => Equivalent.Policy("compression"),
        "errors" => Equivalent.Policy("errorPages"),
        "headers" => new Equivalent("Use headers in a TrafficPolicy, and the CORS filter in the HTTPRoute."),
        "passTLSClientCert" => Equivalent.Policy("tls"),
        "redirectRegex" => Equivalent.Policy("regexRedirect"),
        "replacePathRegex" or "stripPrefixRegex" => Equivalent.Policy("regexRewrite"),
        "addPrefix" or "stripPrefix" or "replacePath" => Equivalent.Route("the URLRewrite filter"),
        "redirectScheme" => Equivalent.Route("the RequestRedirect filter"),
        "retry" => Equivalent.Route("retry"),
        "chain" => new Equivalent(
            "Create a TrafficPolicy for each chained Middleware, so that all of them apply.", IsAccessControl: true),
        "circuitBreaker" or "contentType" or "grpcWeb" => Equivalent.None,
        _ => Equivalent.Unknown,
    };

    private static Equivalent FindTlsOption(string field) => field switch
    {
        "clientAuth" => new Equivalent("Use spec.tls.frontend in the Gateway.", IsAccessControl: true),
        "minVersion" or "cipherSuites" => Equivalent.Policy("tls"),
        _ => Equivalent.None,
    };

    private static ObjectReport ReportRoute(MigrationContext context, InputObject route, string replacement)
    {
        var report = new ObjectReport(route);
        report.Lose("", $"Clarion does not serve Traefik's {route.Kind}.", $"Create {replacement}.");
        foreach (var (index, rule) in route.Spec.GetArray("routes").EnumerateObjects().Index())
        {
            if (rule.GetString("match")?.Contains("ClientIP", StringComparison.OrdinalIgnoreCase) == true)
            {
                report.Lose($"spec.routes[{index}].match", "The rule matches on the client's IP.",
                    "Use sourceRanges in a TrafficPolicy.", LossImpact.AccessControl);
            }

            foreach (var reference in rule.GetArray("middlewares").EnumerateObjects())
            {
                var name = reference.GetString("name");
                if (MayControlAccess(context, route, reference.GetString("namespace") ?? route.Namespace, name))
                {
                    report.Lose($"spec.routes[{index}].middlewares", $"Middleware \"{name}\" may restrict access.",
                        "Attach an equivalent TrafficPolicy to the new route.", LossImpact.AccessControl);
                }
            }
        }

        return report;
    }

    /// <summary>Returns true unless the Middleware is in the input and has no access control.</summary>
    private static bool MayControlAccess(MigrationContext context, InputObject route, string ns, string? name)
    {
        var kind = route.Kind == "IngressRouteTCP" ? "MiddlewareTCP" : "Middleware";
        var middleware = context.Input.Objects.FirstOrDefault(
            item => item.Kind == kind && item.Namespace == ns && item.Name == name);
        return middleware?.Spec.Any(entry => FindMiddleware(entry.Key).IsAccessControl) ?? true;
    }
}
