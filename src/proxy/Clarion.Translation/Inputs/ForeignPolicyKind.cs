using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Policies;

namespace Clarion.Translation.Inputs;

/// <summary>
/// A policy resource of another product that Clarion watches, with the classification of its fields. The gateway
/// controller and the migration report share the classification.
/// </summary>
/// <remarks>A new resource also needs an RBAC rule in the chart, and a row in the reference documentation.</remarks>
public sealed class ForeignPolicyKind
{
    private const string EnvoyGateway = "Envoy Gateway";
    private const string EnvoyGroup = "gateway.envoyproxy.io";

    private readonly HashSet<string> harmlessFields;

    /// <summary>The top-level fields whose children are classified one by one.</summary>
    private readonly HashSet<string> mixedFields;

    /// <param name="versions">The API versions, newest first.</param>
    /// <param name="harmlessFields">The paths below <c>spec</c> that are known not to restrict access.</param>
    private ForeignPolicyKind(
        string product, string group, string kind, string plural, string[] versions, string[] harmlessFields)
    {
        Product = product;
        Resource = new ObjectKind<ForeignPolicy>(
            group, versions[0], kind, plural, IsNamespaced: true, RoutingApiJson.Default.ForeignPolicy,
            RoutingApiJson.Default.ObjectListForeignPolicy)
        {
            OlderVersions = versions[1..],
        };
        this.harmlessFields = [.. harmlessFields];
        mixedFields = [.. harmlessFields.Where(path => path.Contains('.')).Select(GetTopLevelField)];
    }

    public static ForeignPolicyKind EnvoySecurity { get; } = new(
        EnvoyGateway, EnvoyGroup, "SecurityPolicy", "securitypolicies", ["v1alpha1"], ["mergeType", "cors"]);

    public static ForeignPolicyKind EnvoyClientTraffic { get; } = new(
        EnvoyGateway, EnvoyGroup, "ClientTrafficPolicy", "clienttrafficpolicies", ["v1alpha1"],
        [
            "clientIPDetection", "enableProxyProtocol", "proxyProtocol", "tcpKeepalive", "path", "timeout", "http1",
            "http2", "http3", "grpc", "healthCheck", "scheme",
            "tls.minVersion", "tls.maxVersion", "tls.ciphers", "tls.ecdhCurves", "tls.signatureAlgorithms",
            "tls.alpnProtocols", "tls.fingerprints", "tls.session",
            "connection.bufferLimit", "connection.socketBufferLimit", "connection.maxAcceptPerSocketEvent",
            "connection.connectionLimit",
            "headers.enableEnvoyHeaders", "headers.disableRateLimitHeaders", "headers.xForwardedClientCert",
            "headers.withUnderscoresAction", "headers.preserveXRequestID", "headers.requestID",
            "headers.lateResponseHeaders", "headers.host", "headers.maxRequestHeaderLimit",
        ]);

    public static ForeignPolicyKind EnvoyBackendTraffic { get; } = new(
        EnvoyGateway, EnvoyGroup, "BackendTrafficPolicy", "backendtrafficpolicies", ["v1alpha1"],
        [
            "mergeType", "timeout", "compression", "compressor", "responseOverride", "loadBalancer", "healthCheck",
            "httpUpgrade", "retry", "useClientProtocol", "proxyProtocol", "tcpKeepalive", "faultInjection",
            "circuitBreaker", "connection", "dns", "http2", "telemetry", "routingType", "bandwidthLimit",
            "admissionControl", "rateLimit", "requestBuffer",
        ]);

    public static ForeignPolicyKind EnvoyExtension { get; } = new(
        EnvoyGateway, EnvoyGroup, "EnvoyExtensionPolicy", "envoyextensionpolicies", ["v1alpha1"], ["mergeType"]);

    public static IReadOnlyList<ForeignPolicyKind> All { get; } =
    [
        EnvoySecurity, EnvoyClientTraffic, EnvoyBackendTraffic, EnvoyExtension,
        new ForeignPolicyKind(
            "kgateway", "gateway.kgateway.dev", "TrafficPolicy", "trafficpolicies", ["v1alpha1"],
            [
                "cors", "requestMirror", "autoHostRewrite", "httpUpgrade", "timeouts", "retry", "internalRedirect",
                "urlRewrite", "compression", "tracing", "faultInjection", "statPrefix", "headerModifiers.response",
                "rateLimit", "buffer",
            ]),

        // An AuthorizationPolicy without rules denies every request.
        new ForeignPolicyKind(
            "Istio", "security.istio.io", "AuthorizationPolicy", "authorizationpolicies", ["v1", "v1beta1"], [])
        {
            AlwaysControlsAccess = true,
        },
        new ForeignPolicyKind(
            "Kuadrant", "kuadrant.io", "AuthPolicy", "authpolicies", ["v1", "v1beta3", "v1beta2"], []),
    ];

    /// <summary>The name of the product, for messages.</summary>
    public string Product { get; }

    public ObjectKind<ForeignPolicy> Resource { get; }

    /// <summary>Whether a policy restricts access even if it has no settings.</summary>
    internal bool AlwaysControlsAccess { get; private init; }

    /// <summary>Returns whether a field can restrict access. An unknown field counts as an access control.</summary>
    /// <param name="path">A path below <c>spec</c> with one or two segments, such as <c>tls.minVersion</c>.</param>
    public bool IsAccessControl(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        return !harmlessFields.Contains(path) && !harmlessFields.Contains(GetTopLevelField(path))
            && !mixedFields.Contains(path);
    }

    /// <summary>Returns whether the children of a top-level field must be classified one by one.</summary>
    public bool IsMixed(string field) => mixedFields.Contains(field);

    /// <summary>Returns the paths of a policy's access controls, with a second segment only if it matters.</summary>
    internal IEnumerable<string> FindAccessControls(ForeignPolicySpec spec) => spec.Fields.Where(IsAccessControl)
        .Select(path => mixedFields.Contains(GetTopLevelField(path)) ? path : GetTopLevelField(path)).Distinct();

    private static string GetTopLevelField(string path) => path.Split('.')[0];
}
