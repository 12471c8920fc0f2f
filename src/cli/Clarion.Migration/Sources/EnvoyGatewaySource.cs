using Clarion.Migration.Sources.Proxies;
using Clarion.Translation.Inputs;

namespace Clarion.Migration.Sources;

/// <summary>Names the equivalent of each field of Envoy Gateway's resources. Nothing is converted.</summary>
internal sealed class EnvoyGatewaySource : IMigrationSource
{
    private static readonly SourceResource Proxies = Create("EnvoyProxy", "envoyproxies");

    private static readonly (SourceResource Resource, Func<string, Equivalent?> Find)[] Kinds =
    [
        Classify(ForeignPolicyKind.EnvoySecurity, FindSecurityField),
        Classify(ForeignPolicyKind.EnvoyClientTraffic, FindClientField),
        Classify(ForeignPolicyKind.EnvoyBackendTraffic, FindBackendField),
        Classify(ForeignPolicyKind.EnvoyExtension, FindExtensionField),
        (Create("EnvoyPatchPolicy", "envoypatchpolicies"), FindExtensionField),
        (Create("HTTPRouteFilter", "httproutefilters"), FindFilterField),
        (Create("Backend", "backends"),
            _ => new Equivalent("Use an ExternalName Service, or a Service with an EndpointSlice.")),
    ];

    public IReadOnlyList<SourceResource> Resources { get; } = [.. Kinds.Select(kind => kind.Resource), Proxies];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context) =>
        ReportPolicies(context).Concat(context.Find(Proxies).Select(item => ReportProxy(context, item)));

    private static ObjectReport ReportProxy(MigrationContext context, InputObject item)
    {
        var report = new ObjectReport(item);
        var settings = FlatField.FindAll(context, item);
        ProxyServiceSettings.Report(report, settings);
        foreach (var request in settings.Where(ProxyServiceSettings.IsRequestedIP))
        {
            report.Lose(request.Path, $"Clarion does not read the EnvoyProxy's request for {request.Value}.",
                "Use spec.addresses in the Gateway.", LossImpact.FixedIP);
        }

        var reported = report.Lost.ConvertAll(loss => loss.Diagnostic.Field);
        var others = settings.Where(setting => !reported.Contains(setting.Path) && setting.Value != "LoadBalancer")
            .Select(setting => setting.Path.Split('.')).Where(path => path[0] == "spec").Select(ClassifyProxyField);
        foreach (var (field, fix, impact) in others.Distinct())
            report.Lose(field, "Clarion does not apply Envoy Gateway's EnvoyProxy.", fix, impact);
        return report;
    }

    private static IEnumerable<ObjectReport> ReportPolicies(MigrationContext context) =>
        from kind in Kinds
        from item in context.Find(kind.Resource)
        select FieldEquivalents.Report(
            item, "Envoy Gateway", kind.Find, "targetRef", "targetRefs", "targetSelectors", "mergeType", "type");

    private static SourceResource Create(string kind, string plural) =>
        new SourceResource("gateway.envoyproxy.io", kind, plural, "v1alpha1");

    /// <summary>Combines the equivalents of a policy's fields with the gateway controller's classification.</summary>
    private static (SourceResource Resource, Func<string, Equivalent?> Find) Classify(
        ForeignPolicyKind kind, Func<string, Equivalent?> find)
    {
        return (Create(kind.Resource.Kind, kind.Resource.Plural), FindClassified);

        Equivalent? FindClassified(string path)
        {
            if (find(path) is not { } equivalent)
                return null;
            var isAccessControl = kind.IsAccessControl(path);
            if (equivalent == Equivalent.Unknown && !isAccessControl)
                return Equivalent.None;
            return equivalent with { IsAccessControl = isAccessControl };
        }
    }

    private static Equivalent FindSecurityField(string path) => path switch
    {
        "basicAuth" => Equivalent.AccessPolicy(
            "basicAuth", "Put any forwardUsernameHeader in headers.request.remove, or users can forge it."),
        "jwt" => Equivalent.AccessPolicy(
            "jwt",
            "Copy the audiences and claimToHeaders. Routes cannot match on claims, and would see the client's headers. "
                + "With multi-tenancy, a private JWKS URL needs the Helm value gateway.allowExternalNames."),
        "extAuth" => Equivalent.AccessPolicy(
            "externalAuth",
            "Do not copy http.path: Envoy appends the client's path and a TrafficPolicy does not, so protected paths "
                + "could become public. Set path to the server's forward-auth endpoint, which reads X-Forwarded-Uri, "
                + "or set protocol to GRPC for a gRPC server. Copy headersToExtAuth to requestHeaders and "
                + "headersToBackend to responseHeaders. The server receives no body or contextExtensions."),
        "oidc" => Equivalent.Policy("externalAuth with oauth2-proxy"),
        "apiKeyAuth" => Equivalent.AccessPolicy(
            "externalAuth", "Run a server that checks the keys, and list their header in requestHeaders."),
        "authorization" => Equivalent.AccessPolicy(
            "sourceRanges for client CIDRs and externalAuth for other rules",
            "Envoy denies unmatched clients by default, which requires sourceRanges.allow."),
        "cors" => Equivalent.Route("the CORS filter"),
        _ => Equivalent.Unknown,
    };

    private static Equivalent? FindClientField(string path) => path switch
    {
        "tls" or "connection" or "headers" => null,
        "tls.clientValidation" => new Equivalent(
            "Use spec.tls.frontend in the Gateway. It accepts every certificate of the CA, so replace a list of names, "
                + "hashes or revoked certificates with a dedicated CA."),
        "tls.minVersion" or "tls.ciphers" or "headers.xForwardedClientCert" => Equivalent.Policy("tls"),
        "clientIPDetection" or "enableProxyProtocol" or "proxyProtocol" => Equivalent.Policy("clientIP"),
        "connection.connectionLimit" => Equivalent.Policy("connectionLimit, which counts per client,"),
        "headers.earlyRequestHeaders" => Equivalent.Policy("headers"),
        "headers.lateResponseHeaders" => Equivalent.Policy("headers"),
        _ => Equivalent.Unknown,
    };

    private static Equivalent? FindBackendField(string path) => path switch
    {
        "timeout" => null,
        "rateLimit" => Equivalent.Policy("rateLimit, which counts in each proxy,"),
        "requestBuffer" => Equivalent.Policy("limits"),
        "compression" or "compressor" => Equivalent.Policy("compression"),
        "responseOverride" => Equivalent.Policy("errorPages"),
        "loadBalancer" or "healthCheck" or "httpUpgrade" or "timeout.tcp" => Equivalent.Policy("upstream"),
        "timeout.http" => Equivalent.Route("timeouts"),
        "retry" => Equivalent.Route("retry"),
        "useClientProtocol" => new Equivalent("Set appProtocol on the Service's port."),
        _ => Equivalent.Unknown,
    };

    private static Equivalent FindExtensionField(string path) => path == "priority"
        ? Equivalent.None
        : new Equivalent(
            "Clarion runs no extensions or patches. If this one restricts access, use externalAuth in a TrafficPolicy.",
            IsAccessControl: true);

    private static Equivalent FindFilterField(string path) => path switch
    {
        "urlRewrite" => Equivalent.Policy("regexRewrite"),
        // A direct response often blocks a path.
        "directResponse" => Equivalent.AccessPolicy("directResponse"),
        "credentialInjection" => Equivalent.Route("the RequestHeaderModifier filter"),
        _ => Equivalent.Unknown,
    };

    private static (string Field, string Fix, LossImpact Impact) ClassifyProxyField(string[] path)
    {
        const string UseValues = "Configure the proxies with Clarion's Helm values.";
        var field = path is [_, "provider", ..] ? path.Take(5).ToArray() : path.Take(2).ToArray();
        var (fix, impact) = field switch
        {
            [_, "logging" or "telemetry" or "concurrency" or "shutdown"] or [_, "provider", "type"]
                or [.., "envoyHpa" or "envoyPDB", _] or [.., "name" or "replicas" or "strategy"] =>
                (UseValues, LossImpact.Tuning),
            [.., "container"] when path.Contains("resources") => (UseValues, LossImpact.Tuning),
            [.., "envoyService", "externalTrafficPolicy"] => ("Use service in a TrafficPolicy.", LossImpact.Setting),
            [.., "envoyService", _] => (
                "Check whether it keeps the sites on a private network. Use spec.infrastructure in the Gateway, or "
                    + "service in a TrafficPolicy.",
                LossImpact.NotChecked),
            _ => ("Check it for IPs and access controls.", LossImpact.NotChecked),
        };
        return (string.Join('.', field), fix, impact);
    }
}
