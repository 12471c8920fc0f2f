using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Policies.Reading;

/// <summary>Reads the access controls of a TrafficPolicy.</summary>
internal sealed class AccessReader(PolicyContext context)
{
    private const int MaxLimit = 1_000_000;

    /// <summary>
    /// The request headers that an HTTP authorization server receives by default. Login proxies depend on them, and
    /// need the cookie to recognize a session.
    /// </summary>
    public static IReadOnlyList<string> DefaultAuthHeaders { get; } =
        ["Accept", "Cookie", "Origin", "User-Agent", "X-Requested-With"];

    public SourceRangeRule Read(SourceRangesPolicy ranges)
    {
        if (ranges is { Allow: null, Deny: null })
            context.Reject("spec.sourceRanges", "is empty", "Set allow or deny.");
        return new SourceRangeRule(
            context.ReadCidrs(ranges.Allow, "spec.sourceRanges.allow"),
            context.ReadCidrs(ranges.Deny, "spec.sourceRanges.deny"));
    }

    public RateLimitRule Read(RateLimitPolicy limit) => new(
        context.ReadNumber(limit.Requests, "spec.rateLimit.requests", 1, MaxLimit),
        context.ReadDuration(limit.Per, "spec.rateLimit.per", "1s", "24h") ?? TimeSpan.FromSeconds(1),
        limit.Burst is { } burst ? context.ReadNumber(burst, "spec.rateLimit.burst", 1, MaxLimit) : limit.Requests,
        ReadKey(limit.Key, limit.Header, "spec.rateLimit"));

    public ConnectionLimitRule Read(ConnectionLimitPolicy limit) => new(
        context.ReadNumber(limit.Max, "spec.connectionLimit.max", 1, MaxLimit),
        ReadKey(limit.Key, limit.Header, "spec.connectionLimit"));

    public BasicAuthRule Read(BasicAuthPolicy auth)
    {
        var realm = auth.Realm ?? "Restricted";
        if (!ValueReader.IsPrintableAscii(realm) || realm.AsSpan().ContainsAny('"', '\\'))
            context.RejectValue("spec.basicAuth.realm", realm, "Use printable ASCII without quotes or backslashes.");
        var secret = context.GetKey(auth.SecretRef?.Namespace, auth.SecretRef?.Name ?? "");
        return new BasicAuthRule(realm, HtpasswdReader.Read(context, secret, "spec.basicAuth.secretRef"))
        {
            Skip = ReadSkip(auth.SkipSourceRanges, "spec.basicAuth"),
        };
    }

    public SignInRule Read(SignInPolicy signIn)
    {
        const string Field = "spec.signIn.claimsToHeaders";
        foreach (var (_, header) in signIn.ClaimsToHeaders ?? [])
        {
            // Every rule of the host loses these headers, including those with another login.
            if (header?.ToUpperInvariant() is "AUTHORIZATION" or "COOKIE")
                context.RejectValue(Field, header, "Use a header that carries no credentials, such as Remote-User.");
        }

        return new SignInRule(
            AllowListReader.Read(context, signIn.Allow, "spec.signIn.allow"),
            ReadSkip(signIn.SkipSourceRanges, "spec.signIn"))
        {
            ClaimsToHeaders = ReadClaimHeaders(signIn.ClaimsToHeaders, Field),
        };
    }

    public JwtRule Read(JwtPolicy jwt)
    {
        if (string.IsNullOrEmpty(jwt.Issuer))
            context.Reject("spec.jwt.issuer", "is empty", "Set it to the iss claim of the tokens.");
        if ((jwt.Jwks?.Url is null) == (jwt.Jwks?.ConfigMapRef is null))
            context.Reject("spec.jwt.jwks", "does not have exactly one source", "Set either configMapRef or url.");
        if (jwt is { CaCertificateRef: not null, Jwks.Url: null })
            context.Reject("spec.jwt.caCertificateRef", "applies only to jwks.url", "Remove the field.");
        var privateRanges = jwt.Jwks?.Url is { } url ? ServerUrlReader.Read(context, url, "spec.jwt.jwks.url") : null;
        return new JwtRule(
            jwt.Issuer, jwt.Audiences, jwt.Jwks?.ConfigMapRef is { } reference ? ReadJwks(reference) : null,
            jwt.Jwks?.Url,
            ReadClaimHeaders(jwt.ClaimsToHeaders, "spec.jwt.claimsToHeaders"))
        {
            PrivateJwksRanges = privateRanges,
            CaCertificates = ServerUrlReader.ReadCaCertificates(context, jwt.CaCertificateRef, "spec.jwt"),
            Allow = jwt.Allow is null ? null : AllowListReader.Read(context, jwt.Allow, "spec.jwt.allow"),
        };
    }

    public AuthServer Read(ExternalAuthPolicy auth)
    {
        const string Field = "spec.externalAuth";
        if (auth.Protocol is not (null or "HTTP" or "GRPC"))
            context.RejectValue($"{Field}.protocol", auth.Protocol, "Use HTTP or GRPC.");
        context.CheckPathAndQuery(auth.Path, $"{Field}.path");
        foreach (var name in auth.RequestHeaders ?? [])
            context.CheckWritableHeader(name, $"{Field}.requestHeaders");
        foreach (var name in auth.ResponseHeaders ?? [])
            context.CheckWritableHeader(name, $"{Field}.responseHeaders");
        if (auth.SignInUrl is { } url && !ValueReader.IsUrlOrPath(url))
            context.RejectUrl($"{Field}.signInURL", url, "Use a percent-encoded path or HTTP URL.");
        if (auth.SkipSourceRanges is not null)
            CheckHeadersAreListed(auth, $"{Field}.skipSourceRanges");
        var service = auth.BackendRef?.ToBackendReference() ?? new BackendReference("");
        var backend = context.ResolveBackend(service, $"{Field}.backendRef");
        var settings = auth.Protocol == "GRPC"
            ? new HttpExternalAuth("GRPC", service, Grpc: new ExternalAuthSettings(auth.RequestHeaders))
            : new HttpExternalAuth("HTTP", service, new ExternalAuthSettings(
                auth.RequestHeaders ?? DefaultAuthHeaders, auth.ResponseHeaders, auth.Path ?? "/"));
        return new AuthServer(backend?.Name, settings, backend?.UsesH2c == true, HasFixedPath: true)
        {
            SignInUrl = auth.SignInUrl,
            Skip = ReadSkip(auth.SkipSourceRanges, Field),
        };
    }

    /// <summary>Returns the value of <see cref="ProxyPolicy.LoginGroup"/>.</summary>
    public string? ReadLoginGroup(TrafficPolicySpec spec, ObjectKey policy)
    {
        const string Field = "spec.satisfy";
        if (spec.Satisfy is null or "All")
            return null;
        if (spec.Satisfy != "Any")
        {
            context.RejectValue(Field, spec.Satisfy, "Use All or Any.");
        }
        else if (spec.CountLogins() < 2)
        {
            context.Reject(
                Field, "is Any, but the policy does not have two logins to choose from",
                "Put all alternatives into this policy. The logins of other policies and annotations always apply.");
        }

        if (spec.ExternalAuth is { } auth)
            CheckHeadersAreListed(auth, Field);
        return policy.ToString();
    }

    /// <summary>The proxy must remove a server's headers from the requests for which it does not query it.</summary>
    private void CheckHeadersAreListed(ExternalAuthPolicy auth, string field)
    {
        if (auth.Protocol == "GRPC" || auth.ResponseHeaders is null)
        {
            context.Reject(
                field, "would let clients forge the headers that the server sets",
                "Use the protocol HTTP, and list those headers in responseHeaders.");
        }
    }

    private List<JwtClaimHeader>? ReadClaimHeaders(IReadOnlyList<JwtClaimToHeader>? entries, string field)
    {
        var headers = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var entry in entries ?? [])
        {
            context.CheckWritableHeader(entry.Header, field);
            if (!headers.Add(entry.Header))
                context.RejectValue(field, entry.Header, "Use each header only once.");
        }

        return entries?.Select(entry => new JwtClaimHeader(entry.Claim, entry.Header)).ToList();
    }

    private LoginSkip? ReadSkip(IReadOnlyList<string>? ranges, string field) =>
        context.Objects.CreateLoginSkip(context.ReadCidrs(ranges, $"{field}.skipSourceRanges"));

    private LimitKey ReadKey(string? key, string? header, string field)
    {
        if ((key, header) is not ((null or "ClientIP" or "User", null) or ("Header", not null)))
            context.RejectValue($"{field}.key", key ?? "", "Use ClientIP or User, or Header with a header.");
        context.CheckHeaderName(header, $"{field}.header");
        return new LimitKey(header) { IsUser = key == "User" };
    }

    private string? ReadJwks(PolicyConfigMapReference reference)
    {
        var json = context.ReadConfigMap(reference, "spec.jwt.jwks.configMapRef");
        if (json is not null && JwksValidator.Validate(json) is { } problem)
        {
            context.RejectReference(
                $"The key set in ConfigMap {context.GetKey(reference.Namespace, reference.Name)} {problem}.",
                "Store a JSON Web Key Set with the issuer's public keys.");
        }

        return json;
    }
}
