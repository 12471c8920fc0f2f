using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Policies.Reading;

/// <summary>
/// Translates the spec of a TrafficPolicy into a <see cref="ProxyPolicy"/>. The readers repeat the CRD's rules wherever
/// a violation could harm a proxy, because the installed CRD can be outdated.
/// </summary>
internal static class PolicyReader
{
    /// <summary>The largest body size limit, 1 PiB. It leaves room for arithmetic in the proxy.</summary>
    private const long MaxBodyBytes = 1L << 50;

    /// <returns>The policy, which must not be used if the context has an error afterward.</returns>
    public static ProxyPolicy Read(TrafficPolicy policy, PolicyContext context)
    {
        var spec = policy.Spec;
        var access = new AccessReader(context);
        var content = new TransformReader(context);
        if (spec is { BasicAuth: not null, Jwt: not null, Satisfy: not "Any" })
        {
            context.Reject(
                "spec.basicAuth", "cannot be combined with spec.jwt, because both use the Authorization header",
                "Set satisfy: Any to accept either, or remove one of the fields.");
        }

        foreach (var pattern in spec.BlockedUserAgents ?? [])
        {
            if (ParsedExpression.Get(pattern).Error is { } error)
                context.RejectValue("spec.blockedUserAgents", pattern, $"Correct the expression, which {error}.");
        }

        return new ProxyPolicy
        {
            SourceRanges = spec.SourceRanges is { } ranges ? access.Read(ranges) : null,
            BlockedUserAgents = spec.BlockedUserAgents,
            RateLimits = spec.RateLimit is { } rateLimit ? [access.Read(rateLimit)] : null,
            ConnectionLimit = spec.ConnectionLimit is { } connectionLimit ? access.Read(connectionLimit) : null,
            BasicAuth = spec.BasicAuth is { } basicAuth ? access.Read(basicAuth) : null,
            Jwt = spec.Jwt is { } jwt ? access.Read(jwt) : null,
            SignIn = spec.SignIn is { } signIn ? access.Read(signIn) : null,
            ExternalAuth = spec.ExternalAuth is { } externalAuth ? access.Read(externalAuth) : null,
            LoginGroup = access.ReadLoginGroup(spec, policy.Metadata.Key),
            MaxBodyBytes = context.ReadSize(spec.Limits?.BodySize, "spec.limits.bodySize", 1, MaxBodyBytes),
            BodyTimeout = context.ReadDuration(spec.Limits?.BodyTimeout, "spec.limits.bodyTimeout", "1s", "720h"),
            RegexRedirect = spec.RegexRedirect is { } redirect ? content.Read(redirect) : null,
            DirectResponse = spec.DirectResponse is { } response ? content.Read(response) : null,
            PreservedHeaders = spec.Headers?.Preserve?.Select(content.ReadPreservedHeader).ToList(),
            RequestHeaders = content.ReadHeaders(spec.Headers?.Request, null, "spec.headers.request"),
            RegexRewrite = spec.RegexRewrite is { } rewrite ? content.Read(rewrite) : null,
            Upstream = spec.Upstream is { } upstream ? ConnectionReader.ReadUpstream(upstream, context) : null,
            ErrorPages = spec.ErrorPages is { } pages ? content.Read(pages) : null,
            ResponseHeaders = content.ReadHeaders(spec.Headers?.Response, spec.Headers?.Hsts, "spec.headers.response"),
            Compression = spec.Compression is { } compression ? content.Read(compression) : null,
            Overridable = ReadOverridable(spec),
        };
    }

    private static OverridableControls ReadOverridable(TrafficPolicySpec spec)
    {
        var controls = OverridableControls.None;
        if (spec is { IngressOverrides.AllowList: true, SourceRanges.Allow: not null })
            controls |= OverridableControls.AllowList;
        if (spec is { IngressOverrides.BodySize: true, Limits.BodySize: not null })
            controls |= OverridableControls.BodySize;
        if (spec.CountLogins() > 0 && ExemptsSolvers(spec))
            controls |= OverridableControls.Logins;
        return controls;
    }

    /// <summary>
    /// A policy without targets can only be the default of a class. A proxy cannot tell such a default from the policy
    /// of a Gateway, whose logins have no exception.
    /// </summary>
    private static bool ExemptsSolvers(TrafficPolicySpec spec)
    {
        var targets = spec.TargetRefs ?? [];
        return (spec.IngressOverrides?.AcmeChallenges ?? targets.Count == 0)
            && !targets.Any(target => target.Kind == "Gateway");
    }
}
