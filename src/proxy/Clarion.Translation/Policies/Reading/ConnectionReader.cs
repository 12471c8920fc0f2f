using System.Collections.Frozen;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Policies.Reading;

/// <summary>Reads the fields of a TrafficPolicy that configure connections to clients and backends.</summary>
internal static class ConnectionReader
{
    private const int MaxThreshold = 100;

    /// <summary>The cipher suites that the proxy can offer, apart from the rarely available CCM suites.</summary>
    private static readonly FrozenSet<string> CipherSuites = FrozenSet.Create(
        StringComparer.Ordinal,
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384", "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384",
        "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
        "TLS_RSA_WITH_AES_128_GCM_SHA256", "TLS_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_RSA_WITH_AES_128_CBC_SHA256", "TLS_RSA_WITH_AES_256_CBC_SHA256",
        "TLS_RSA_WITH_AES_128_CBC_SHA", "TLS_RSA_WITH_AES_256_CBC_SHA",
        "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /// <summary>Reads the settings for ports, and validates those for listeners and for the Service.</summary>
    public static PortSettings ReadPortSettings(TrafficPolicySpec spec, PolicyContext context)
    {
        CheckTls(spec.Tls, context);
        if (spec.Service?.ExternalTrafficPolicy is not (null or "Local" or "Cluster") and var trafficPolicy)
            context.RejectValue("spec.service.externalTrafficPolicy", trafficPolicy, "Use Local or Cluster.");

        // Only a few sizes are allowed, because a proxy runs a separate HTTP server for each size in use.
        const string SizeField = "spec.limits.headerSize";
        var headerBytes = context.ReadSize(spec.Limits?.HeaderSize, SizeField, 8 * 1024, 256 * 1024);
        if (headerBytes is { } size && !long.IsPow2(size))
            context.RejectValue(SizeField, spec.Limits!.HeaderSize!, "Use 8Ki, 16Ki, 32Ki, 64Ki, 128Ki or 256Ki.");

        var clientIP = spec.ClientIP;
        var trustedProxies = context.ReadCidrs(clientIP?.TrustedProxies, "spec.clientIP.trustedProxies");
        context.CheckHeaderName(clientIP?.Header, "spec.clientIP.header");
        const string CertificateField = "spec.tls.defaultCertificateRef";
        var certificate = spec.Tls?.DefaultCertificateRef is { } secret
            ? context.ReadOptional(CertificateField, () => context.ResolveCertificate(secret, CertificateField))
            : null;
        return new PortSettings(
            (int?)headerBytes,
            spec.Headers?.AllowUnderscores == true,
            trustedProxies?.Count > 0 ? trustedProxies : null,
            clientIP?.Header,
            context.ReadEnum<ProxyProtocolMode>(clientIP?.ProxyProtocol ?? "Optional", "spec.clientIP.proxyProtocol"),
            clientIP?.ForwardedHost == true,
            certificate);
    }

    public static UpstreamRule ReadUpstream(UpstreamPolicy upstream, PolicyContext context)
    {
        const string Field = "spec.upstream";
        foreach (var protocol in upstream.AllowedUpgrades ?? [])
        {
            if (!protocol.Split('/', 2).All(HttpToken.IsValid))
                context.RejectValue($"{Field}.allowedUpgrades", protocol, "Use a protocol name such as websocket.");
        }

        return new UpstreamRule(
            ConnectTimeout: context.ReadDuration(upstream.ConnectTimeout, $"{Field}.connectTimeout", "10ms", "5m"),
            ReadTimeout: context.ReadDuration(upstream.ReadTimeout, $"{Field}.readTimeout", "10ms", "720h"),
            SendTimeout: context.ReadDuration(upstream.SendTimeout, $"{Field}.sendTimeout", "10ms", "720h"),
            AllowedUpgrades: upstream.AllowedUpgrades,
            ReuseConnections: upstream.ReuseConnections is { } mode
                ? context.ReadEnum<ReuseMode>(mode, $"{Field}.reuseConnections")
                : null,
            HealthCheck: upstream.HealthCheck is { } check ? ReadHealthCheck(check, context) : null,
            HashBy: upstream.HashBy?.Select(input => ReadHashInput(input, context)).ToList(),
            BuffersBody: upstream.BufferRequestBody,
            FailoverAfter: upstream.FailoverAfter is { } condition
                ? context.ReadEnum<FailoverCondition>(condition, $"{Field}.failoverAfter")
                : null,
            FailoverAttempts: upstream.FailoverAttempts is { } attempts
                ? context.ReadNumber(attempts, $"{Field}.failoverAttempts", 1, UpstreamRule.MaxFailoverAttempts)
                : null,
            ProxyProtocol: upstream.ProxyProtocol is { } version
                ? context.ReadEnum<ProxyProtocolVersion>(version, $"{Field}.proxyProtocol")
                : null);
    }

    private static void CheckTls(TlsPolicy? tls, PolicyContext context)
    {
        if (tls?.MinVersion is not (null or "1.2" or "1.3") and var version)
            context.RejectValue("spec.tls.minVersion", version, "Use \"1.2\" or \"1.3\".");
        if (tls?.CipherSuites is [])
            context.Reject("spec.tls.cipherSuites", "is empty", "Add a cipher suite or remove the field.");
        foreach (var name in (tls?.CipherSuites ?? []).Where(name => !CipherSuites.Contains(name)))
        {
            context.RejectValue(
                "spec.tls.cipherSuites", name,
                "Use the IANA name of an AES or ChaCha20 suite, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.");
        }
    }

    private static HealthCheckRule ReadHealthCheck(HealthCheckPolicy check, PolicyContext context)
    {
        const string Field = "spec.upstream.healthCheck";
        context.CheckPathAndQuery(check.Path, $"{Field}.path");
        var intervalText = check.Interval ?? "10s";
        var interval = context.ReadDuration(intervalText, $"{Field}.interval", "1s", "1h");
        var maxTimeout = interval < TimeSpan.FromSeconds(30) ? intervalText : "30s";
        return new HealthCheckRule(
            check.Path,
            interval.GetValueOrDefault(),
            context.ReadDuration(check.Timeout ?? "1s", $"{Field}.timeout", "10ms", maxTimeout).GetValueOrDefault(),
            context.ReadNumber(check.UnhealthyThreshold ?? 3, $"{Field}.unhealthyThreshold", 1, MaxThreshold),
            context.ReadNumber(check.HealthyThreshold ?? 1, $"{Field}.healthyThreshold", 1, MaxThreshold));
    }

    private static HashInput ReadHashInput(HashByPolicy input, PolicyContext context)
    {
        const string Field = "spec.upstream.hashBy";
        var source = context.ReadEnum<HashSource>(input.Source, Field);
        var needsName = source is HashSource.Header or HashSource.Cookie or HashSource.QueryParameter;
        if (needsName ? !HttpToken.IsValid(input.Name ?? "") : input.Name is not null)
            context.RejectValue(Field, input.Name ?? "", "Set name only for a header, cookie or query parameter.");
        return new HashInput(source, input.Name);
    }
}
