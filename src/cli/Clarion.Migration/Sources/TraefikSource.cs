using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Reports the protections of Traefik's Middlewares, TLS options and routes. Nothing is converted.</summary>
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

    private static readonly UnappliedFields Fields =
        new("Traefik", "https://clarion-lb.dev/guides/migrate-from-traefik/");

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
            "TLSOption" => Fields.Report(item, field => field == "clientAuth"),
            _ => Fields.Report(item, type => IsAccessControl(type)),
        });

    /// <summary>An unknown type of Middleware counts as an access control.</summary>
    private static bool IsAccessControl(string type) => type is not (
        "rateLimit" or "inFlightReq" or "inFlightConn" or "buffering" or "compress" or "errors" or "headers"
        or "passTLSClientCert" or "redirectRegex" or "replacePathRegex" or "stripPrefixRegex" or "addPrefix"
        or "stripPrefix" or "replacePath" or "redirectScheme" or "retry" or "circuitBreaker" or "contentType"
        or "grpcWeb");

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
        return middleware?.Spec.Any(entry => IsAccessControl(entry.Key)) ?? true;
    }
}
