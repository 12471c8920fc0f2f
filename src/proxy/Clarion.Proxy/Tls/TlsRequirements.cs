using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Clarion.Routing.Snapshots;
using Clarion.Tls;

namespace Clarion.Proxy.Tls;

/// <summary>The TLS versions and cipher suites that a listener allows. Unusable settings allow no connection.</summary>
internal sealed class TlsRequirements
{
    private static readonly TlsCipherSuite[] Tls13Suites =
    [
        TlsCipherSuite.TLS_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256,
        TlsCipherSuite.TLS_AES_128_GCM_SHA256,
    ];

    /// <summary>The prefixes of the TLS 1.2 suites that the proxy can offer, with the keys that they need.</summary>
    private static readonly (string Prefix, KeyTypes KeyTypes)[] Tls12Families =
    [
        ("TLS_ECDHE_ECDSA_WITH_AES_", KeyTypes.EllipticCurve),
        ("TLS_ECDHE_ECDSA_WITH_CHACHA20_", KeyTypes.EllipticCurve),
        ("TLS_ECDHE_RSA_WITH_AES_", KeyTypes.Rsa),
        ("TLS_ECDHE_RSA_WITH_CHACHA20_", KeyTypes.Rsa),
        ("TLS_RSA_WITH_AES_", KeyTypes.Rsa),
    ];

    private static readonly Dictionary<string, TlsCipherSuite> SuitesByName =
        Enum.GetValues<TlsCipherSuite>().ToDictionary(suite => suite.ToString());

    /// <summary>
    /// The TLS 1.2 suites of OpenSSL's list <c>DEFAULT</c>, which nginx offers to backends. CBC and RSA key exchange
    /// come last, because only old devices need them. Some of the combinations do not exist.
    /// </summary>
    private static readonly string[] DefaultBackendSuites =
    [
        .. from keyExchange in (string[])["ECDHE_ECDSA", "ECDHE_RSA", "DHE_RSA", "RSA"]
           from cipher in (string[])
           [
               "AES_256_GCM_SHA384", "AES_128_GCM_SHA256", "CHACHA20_POLY1305_SHA256", "AES_256_CBC_SHA384",
               "AES_256_CBC_SHA256", "AES_128_CBC_SHA256", "AES_256_CBC_SHA", "AES_128_CBC_SHA",
           ]
           orderby keyExchange == "RSA", cipher.Contains("CBC", StringComparison.Ordinal)
           select $"TLS_{keyExchange}_WITH_{cipher}",
    ];

    private static readonly TlsRequirements Defaults = new(new ListenerTlsSettings());
    private static readonly ConditionalWeakTable<ListenerTlsSettings, TlsRequirements> Cache = [];
    private static readonly ConditionalWeakTable<BackendTlsSettings, CipherSuitesPolicy> BackendPolicies = [];

    private readonly SslProtocols protocols;
    private readonly bool requiresTls13;

    /// <summary>The allowed suites in order of preference, or null for the defaults.</summary>
    private readonly List<TlsCipherSuite>? suites;

    private readonly string? error;

    private TlsRequirements(ListenerTlsSettings settings)
    {
        protocols = GetProtocols(settings.MinVersion);
        requiresTls13 = settings.MinVersion == "1.3";
        if (settings.MinVersion is not (null or "1.2" or "1.3"))
            error = $"the minimum TLS version \"{settings.MinVersion}\" is invalid. Use 1.2 or 1.3.";
        if (settings.CipherSuites is not { } names)
            return;
        if (names.FirstOrDefault(name => !SuitesByName.ContainsKey(name)) is { } unknownName)
        {
            error = $"the cipher suite \"{unknownName}\" is unknown. Use IANA names.";
            return;
        }

        suites = [.. names.Select(name => SuitesByName[name]).Where(IsSupported)];
        Tls12KeyTypes = suites.Aggregate(KeyTypes.None, (keyTypes, suite) => keyTypes | GetTls12KeyTypes(suite));
        if (suites.Count == 0)
            error = "none of its cipher suites is supported. Add an ECDHE suite with AES or ChaCha20.";
        // A list of TLS 1.2 suites does not disable TLS 1.3.
        if (!suites.Intersect(Tls13Suites).Any())
            suites.AddRange(Tls13Suites);
    }

    /// <summary>The key types of the certificates that the allowed TLS 1.2 cipher suites can use.</summary>
    public KeyTypes Tls12KeyTypes { get; } = KeyTypes.All;

    /// <param name="settings">A listener's settings, or null for the defaults.</param>
    public static TlsRequirements Get(ListenerTlsSettings? settings) =>
        settings is null ? Defaults : Cache.GetValue(settings, key => new TlsRequirements(key));

    /// <summary>Returns whether a connection meets a listener's settings.</summary>
    /// <param name="negotiated">The result of the handshake, or null if there is none, which is allowed.</param>
    public static bool Allows(ListenerTlsSettings? settings, NegotiatedTls? negotiated) =>
        settings is null || negotiated is null || Get(settings).Allows(negotiated);

#pragma warning disable CA5398 // The operator chooses the minimum version.
    /// <param name="minVersion"><c>1.2</c>, <c>1.3</c>, or null for the defaults of the system.</param>
    public static SslProtocols GetProtocols(string? minVersion) => minVersion switch
    {
        null => SslProtocols.None,
        "1.2" => SslProtocols.Tls12 | SslProtocols.Tls13,
        _ => SslProtocols.Tls13,
    };
#pragma warning restore CA5398

    /// <summary>Returns the cipher suites for a backend. TLS 1.3 stays enabled.</summary>
    public static CipherSuitesPolicy? GetBackendPolicy(BackendTlsSettings settings)
    {
        if (OperatingSystem.IsWindows())
            return null;
        if (BackendPolicies.TryGetValue(settings, out var cached))
            return cached;
        var names = settings.CipherSuites?.Split(':') ?? DefaultBackendSuites;
        var listed = names.Where(SuitesByName.ContainsKey).Select(name => SuitesByName[name]);
        return BackendPolicies.GetOrAdd(settings, new CipherSuitesPolicy([.. Tls13Suites, .. listed]));
    }

    /// <returns>The options for a handshake, or null if the settings are unusable.</returns>
    public TlsServerOptions? CreateOptions(ServedCertificate certificate) =>
        error is null ? new TlsServerOptions(certificate.Chain, certificate.Key, requiresTls13, suites) : null;

    /// <summary>Returns why handshakes fail, as the rest of a sentence about the listener, or null.</summary>
    public string? FindError(List<ServedCertificate> certificates)
    {
        if (error is not null)
            return $"rejects all clients, because {error}";
        var offersTls12 = !requiresTls13 && Tls12KeyTypes is not (KeyTypes.None or KeyTypes.All);
        if (offersTls12 && certificates.Count > 0
            && certificates.TrueForAll(certificate => (certificate.KeyType & Tls12KeyTypes) == KeyTypes.None))
        {
            return "rejects TLS 1.2 clients, because none of its cipher suites works with its certificates. "
                + "Allow both an ECDHE_ECDSA and an ECDHE_RSA suite.";
        }

        return null;
    }

    private static bool IsSupported(TlsCipherSuite suite) =>
        Tls13Suites.Contains(suite) || GetTls12KeyTypes(suite) != KeyTypes.None;

    private static KeyTypes GetTls12KeyTypes(TlsCipherSuite suite) => Array.Find(
        Tls12Families, family => suite.ToString().StartsWith(family.Prefix, StringComparison.Ordinal)).KeyTypes;

    private bool Allows(NegotiatedTls negotiated) => error is null
        && (protocols == SslProtocols.None || protocols.HasFlag(negotiated.Protocol))
        && (suites is null || (negotiated.CipherSuite is { } suite && suites.Contains(suite)));
}

/// <summary>The TLS version and the cipher suite of a connection.</summary>
internal sealed record NegotiatedTls(SslProtocols Protocol, TlsCipherSuite? CipherSuite);
