using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using static Clarion.Translation.Inputs.TargetFeatures;

namespace Clarion.Translation.Policies;

/// <summary>A field of a TrafficPolicy that applies, or is overridden, as a whole.</summary>
/// <param name="Name">The path of the field below <c>spec</c>.</param>
/// <param name="Needs">The features that a target must have for the field to apply.</param>
internal sealed record PolicyField(string Name, TargetFeatures Needs, Func<TrafficPolicySpec, object?> GetValue)
{
    public static PolicyField ErrorPages { get; } = new("errorPages", Http, spec => spec.ErrorPages);

    public static PolicyField IdentityProvider { get; } = new("identityProvider", Http, spec => spec.IdentityProvider);

    public static PolicyField HeaderSize { get; } =
        new("limits.headerSize", Http | Port, spec => spec.Limits?.HeaderSize);

    public static PolicyField AllowUnderscores { get; } =
        new("headers.allowUnderscores", Http | Port, spec => spec.Headers?.AllowUnderscores);

    public static PolicyField ClientIP { get; } = new("clientIP", Tcp | Port, spec => spec.ClientIP);

    public static PolicyField MinVersion { get; } = new("tls.minVersion", TlsTermination, spec => spec.Tls?.MinVersion);

    public static PolicyField CipherSuites { get; } =
        new("tls.cipherSuites", TlsTermination, spec => spec.Tls?.CipherSuites);

    public static PolicyField DefaultCertificate { get; } =
        new("tls.defaultCertificateRef", TlsTermination | Port, spec => spec.Tls?.DefaultCertificateRef);

    public static PolicyField ForwardClientCertificate { get; } =
        new("tls.forwardClientCertificate", TlsTermination | Http, spec => spec.Tls?.ForwardClientCertificate);

    public static PolicyField ExternalTrafficPolicy { get; } =
        new("service.externalTrafficPolicy", Service, spec => spec.Service?.ExternalTrafficPolicy);

    public static PolicyField LoadBalancerClass { get; } =
        new("service.loadBalancerClass", Service, spec => spec.Service?.LoadBalancerClass);

    public static IReadOnlyList<PolicyField> All { get; } =
    [
        CreateAccessControl("sourceRanges", None, spec => spec.SourceRanges),
        CreateLogin(LoginKind.BasicAuth, spec => spec.BasicAuth),
        CreateLogin(LoginKind.Jwt, spec => spec.Jwt),
        IdentityProvider,
        CreateLogin(LoginKind.SignIn, spec => spec.SignIn),
        CreateLogin(LoginKind.ExternalAuth, spec => spec.ExternalAuth),
        new PolicyField("satisfy", Http, spec => spec.Satisfy) { IsCumulative = true },
        CreateClientLimit("rateLimit", Http, spec => spec.RateLimit),
        CreateClientLimit("connectionLimit", Tcp, spec => FindConnectionLimit(spec, isByAddress: true)),
        CreateClientLimit("connectionLimit", Http, spec => FindConnectionLimit(spec, isByAddress: false)),
        new PolicyField("blockedUserAgents", Http, spec => spec.BlockedUserAgents) { IsCumulative = true },
        new PolicyField("limits.bodySize", Http, spec => spec.Limits?.BodySize) { IsCumulative = true },
        new PolicyField("limits.bodyTimeout", Http, spec => spec.Limits?.BodyTimeout),
        new PolicyField("headers", Http, FindHeaderChanges) { IsCumulative = true },
        new PolicyField("compression", Http, spec => spec.Compression),
        new PolicyField("regexRewrite", Http, spec => spec.RegexRewrite),
        new PolicyField("regexRedirect", Http, spec => spec.RegexRedirect),
        ErrorPages,
        new PolicyField("directResponse", Http, spec => spec.DirectResponse),
        new PolicyField("upstream.connectTimeout", Tcp, spec => spec.Upstream?.ConnectTimeout),
        new PolicyField("upstream.readTimeout", Http, spec => spec.Upstream?.ReadTimeout),
        new PolicyField("upstream.sendTimeout", Http, spec => spec.Upstream?.SendTimeout),
        new PolicyField("upstream.allowedUpgrades", Http, spec => spec.Upstream?.AllowedUpgrades),
        new PolicyField("upstream.reuseConnections", Http, spec => spec.Upstream?.ReuseConnections),
        new PolicyField("upstream.bufferRequestBody", Http, spec => spec.Upstream?.BufferRequestBody),
        new PolicyField("upstream.failoverAfter", Http, spec => spec.Upstream?.FailoverAfter),
        new PolicyField("upstream.failoverAttempts", Http, spec => spec.Upstream?.FailoverAttempts),
        new PolicyField("upstream.proxyProtocol", Streams | Tcp, spec => spec.Upstream?.ProxyProtocol),
        new PolicyField("upstream.healthCheck", Tcp, spec => spec.Upstream?.HealthCheck),
        new PolicyField("upstream.hashBy", Http, spec => spec.Upstream?.HashBy) { AppliesToStreams = HashesClientIP },
        new PolicyField("ingressOverrides.allowList", IngressClass, spec => spec.IngressOverrides?.AllowList),
        new PolicyField("ingressOverrides.bodySize", IngressClass, spec => spec.IngressOverrides?.BodySize),
        new PolicyField("ingressOverrides.acmeChallenges", Class, spec => spec.IngressOverrides?.AcmeChallenges),
        new PolicyField("clientIP.forwardedHost", IngressClass, spec => spec.ClientIP?.ForwardedHost),
        HeaderSize, AllowUnderscores, ClientIP, MinVersion, CipherSuites, DefaultCertificate, ForwardClientCertificate,
        ExternalTrafficPolicy, LoadBalancerClass,
    ];

    /// <summary>Whether the values of all policies apply, instead of only that with the highest precedence.</summary>
    public bool IsCumulative { get; private init; }

    /// <summary>Whether a target to which the field cannot apply fails closed.</summary>
    public bool IsAccessControl { get; private init; }

    public bool IsAuthentication { get; private init; }

    public bool IsClientLimit { get; private init; }

    /// <summary>Returns whether the field's value makes it apply to TLS and TCP, although it needs HTTP.</summary>
    private Func<TrafficPolicySpec, bool> AppliesToStreams { get; init; } = _ => false;

    /// <summary>Returns whether the field, with its value in a spec, can apply to a target.</summary>
    public bool CanApply(TrafficPolicySpec spec, TargetFeatures features) =>
        features.HasFlag(Needs) || (features.HasFlag(Tcp) && AppliesToStreams(spec));

    /// <summary>
    /// Returns the protection that replaces a policy which cannot be applied. It is closed if the policy could have
    /// protected its target. Apart from the access controls, <c>clientIP</c> determines the address that they check,
    /// and a direct response admits no client. Without the PROXY protocol, a client could send that header itself. A
    /// field that could not be deserialized may be any of these.
    /// </summary>
    public static Protection GetFallbackProtection(TrafficPolicy policy)
    {
        var failsClosed = policy.Metadata.Unreadable is not null
            || policy.Spec is { ClientIP: not null } or { DirectResponse: not null }
                or { Upstream.ProxyProtocol: not null }
            || All.Any(entry => entry.IsAccessControl && entry.GetValue(policy.Spec) is not null);
        return failsClosed ? Protection.Closed : Protection.Open;
    }

    private static HeadersPolicy? FindHeaderChanges(TrafficPolicySpec spec) =>
        spec.Headers is { Request: null, Response: null, Hsts: null, Preserve: null } ? null : spec.Headers;

    private static ConnectionLimitPolicy? FindConnectionLimit(TrafficPolicySpec spec, bool isByAddress) =>
        spec.ConnectionLimit is { Header: null, Key: not "User" } == isByAddress ? spec.ConnectionLimit : null;

    private static bool HashesClientIP(TrafficPolicySpec spec) => spec.Upstream?.HashBy is [{ Source: "ClientIP" }];

    private static PolicyField CreateAccessControl(
        string name, TargetFeatures needs, Func<TrafficPolicySpec, object?> getValue) =>
        new(name, needs, getValue) { IsCumulative = true, IsAccessControl = true };

    private static PolicyField CreateLogin(LoginKind kind, Func<TrafficPolicySpec, object?> getValue) =>
        CreateAccessControl(kind.Field, Http, getValue) with { IsAuthentication = true };

    private static PolicyField CreateClientLimit(
        string name, TargetFeatures needs, Func<TrafficPolicySpec, object?> getValue) =>
        new(name, needs, getValue) { IsCumulative = true, IsClientLimit = true };
}
