using System.Text.Json.Serialization;
using Clarion.Routing.Collections;

namespace Clarion.Routing.Snapshots;

/// <summary>The complete configuration of a proxy. It contains only what is needed to serve traffic.</summary>
/// <param name="Ports">The served Gateway ports, identified by <see cref="GatewayPort.ProxyPort"/>.</param>
/// <param name="Endpoints">
/// The endpoint addresses by <see cref="BackendId.Text"/>, such as <c>10.0.0.1:80</c> or <c>[fd00::1]:80</c>, or one
/// <see cref="ExternalEndpoint"/>.
/// </param>
/// <remarks>Property names in this file are part of the wire format between controllers and proxies.</remarks>
public sealed record RoutingSnapshot(
    IReadOnlyList<GatewayPort> Ports, IReadOnlyDictionary<string, IReadOnlyList<string>> Endpoints)
{
    public static RoutingSnapshot Empty { get; } = new([], ImmutableDictionary<string, IReadOnlyList<string>>.Empty);

    /// <summary>The TLS settings of the backends that require TLS, by <see cref="BackendId.Text"/>.</summary>
    public IReadOnlyDictionary<string, BackendTlsSettings> BackendTls
    {
        get;
        init => field = value ?? ImmutableDictionary<string, BackendTlsSettings>.Empty;
    } = ImmutableDictionary<string, BackendTlsSettings>.Empty;

    /// <summary>
    /// The certificates that are presented to clients and backends, by the NAMESPACE/NAME of their Secrets.
    /// </summary>
    public IReadOnlyDictionary<string, TlsCertificate> Certificates
    {
        get;
        init => field = value ?? ImmutableDictionary<string, TlsCertificate>.Empty;
    } = ImmutableDictionary<string, TlsCertificate>.Empty;

    /// <summary>
    /// The policies that ports, listeners and rules refer to. A key starts with the policy's NAMESPACE/NAME.
    /// </summary>
    public IReadOnlyDictionary<string, ProxyPolicy> Policies
    {
        get;
        init => field = value ?? ImmutableDictionary<string, ProxyPolicy>.Empty;
    } = ImmutableDictionary<string, ProxyPolicy>.Empty;
}

/// <summary>One port of one Gateway.</summary>
/// <param name="Gateway">The NAMESPACE/NAME of the Gateway.</param>
/// <param name="Port">The port that clients connect to.</param>
/// <param name="ProxyPort">The port on which the proxies listen. It identifies the Gateway of a connection.</param>
/// <param name="Protocol">The outermost protocol on the port.</param>
public sealed record GatewayPort(
    string Gateway,
    int Port,
    int ProxyPort,
    IReadOnlyList<GatewayListener> Listeners,
    PortProtocol Protocol = PortProtocol.Http)
{
    /// <summary>
    /// The listeners of an IngressClass by hostname, or null for a Gateway. They take precedence over
    /// <see cref="Listeners"/>, and their wildcards match exactly one label. Each one is sent as a separate part.
    /// </summary>
    [JsonIgnore]
    public TrieDictionary<GatewayListener>? Hosts { get; init; }

    /// <summary>The entries of <see cref="Listeners"/> and <see cref="Hosts"/>, of which there can be many.</summary>
    [JsonIgnore]
    public IEnumerable<GatewayListener> AllListeners => Listeners.Concat(Hosts?.Values ?? []);

    /// <summary>
    /// The Gateway's load balancer and cluster IPs, or null if they are unknown. They count as private addresses, and
    /// the name of a backend must not resolve to them.
    /// </summary>
    public IReadOnlyList<string>? Addresses { get; init; }

    /// <summary>The endpoints of the API server, to which no backend's name or JWKS URL may resolve, or null.</summary>
    public IReadOnlyList<string>? ApiServerEndpoints { get; init; }

    /// <summary>The assignment of domains, or null if multi-tenancy is off or the protocol has no hostnames.</summary>
    public Tenancy? Tenancy { get; init; }

    /// <summary>
    /// The NAMESPACE/NAME of the Services that every namespace may use as its identity provider or key set, or null.
    /// </summary>
    public IReadOnlyList<string>? AuthServices { get; init; }

    /// <summary>
    /// The client certificate to present to backends that request one, as a key in
    /// <see cref="RoutingSnapshot.Certificates"/>, or null.
    /// </summary>
    public string? BackendClientCertificate { get; init; }

    /// <summary>
    /// The allowed client ranges, or null to allow all clients. The restriction also applies to connections that bypass
    /// the Gateway's Service.
    /// </summary>
    public IReadOnlyList<Prefix>? AllowedSources { get; init; }

    /// <summary>
    /// The ranges of the proxies that may report a client address in headers or with the PROXY protocol, or null to
    /// trust none.
    /// </summary>
    public IReadOnlyList<Prefix>? TrustedProxies { get; init; }

    /// <summary>
    /// The header in which trusted proxies report the client, null for <c>X-Forwarded-For</c>, or <c>None</c> to trust
    /// only the PROXY protocol.
    /// </summary>
    public string? ClientIPHeader { get; init; }

    /// <summary>Whether trusted proxies may also report the host and the port that the client requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TrustsForwardedHost { get; init; }

    /// <summary>Whether the nodes replace the client's IP, because of <c>externalTrafficPolicy: Cluster</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HidesClientIP { get; init; }

    /// <summary>Why no client of the port can skip a login, as a clause, or null if clients can.</summary>
    [JsonIgnore]
    public string? LoginSkipObstacle => this switch
    {
        { HidesClientIP: true } => "the Service has externalTrafficPolicy Cluster, which hides the client's IP",
        { TrustedProxies: { } ranges } when ranges.Any(range => range.Length == 0) =>
            "clientIP.trustedProxies has a range /0, so any client can choose its IP",
        _ => null,
    };

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProxyProtocolMode ProxyProtocol { get; init; }

    /// <summary>
    /// The certificate for clients that send no SNI or a hostname without a listener, as a key in
    /// <see cref="RoutingSnapshot.Certificates"/>, or null.
    /// </summary>
    public string? DefaultCertificate { get; init; }

    /// <summary>
    /// The keys in <see cref="RoutingSnapshot.Policies"/> that apply to the whole Gateway, from the lowest precedence
    /// to the highest, or null if there are none.
    /// </summary>
    public IReadOnlyList<string>? Policies { get; init; }

    /// <summary>
    /// The maximum size in bytes of the request line and of the request headers, or null for the proxy's default.
    /// </summary>
    public int? MaxHeaderBytes { get; init; }

    /// <summary>
    /// Whether request headers are accepted if their names have other punctuation than hyphens. A host can override
    /// that (<see cref="HeaderNamePolicies"/>).
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowsUnderscores { get; init; }
}

/// <summary>The outermost protocol that clients use on a port.</summary>
public enum PortProtocol
{
    Http,
    Tls,
    Tcp,
    Udp,
}

/// <summary>A listener of a Gateway.</summary>
/// <param name="Hostname">
/// A lowercase hostname that is exact, a wildcard such as <c>*.example.com</c>, or empty to match every host.
/// </param>
/// <param name="Rules">
/// The rules of all attached routes, oldest route first. The order breaks ties between equal matches.
/// </param>
/// <param name="Certificates">
/// The keys in <see cref="RoutingSnapshot.Certificates"/>. It is null if the listener needs no certificate. It is also
/// null if all required certificates are missing, in which case the listener rejects clients.
/// </param>
public sealed record GatewayListener(
    string Name, string Hostname, IReadOnlyList<HttpRule> Rules, IReadOnlyList<string>? Certificates = null)
{
    /// <summary>The TLS, TCP or UDP rules, oldest route first, or null for an HTTP or HTTPS listener.</summary>
    public IReadOnlyList<StreamRule>? Streams { get; init; }

    /// <summary>Whether TLS is passed through to the backends instead of being terminated.</summary>
    public bool IsPassthrough { get; init; }

    /// <summary>
    /// Whether the listener only blocks the hostname of a rejected listener that has an access control. The proxy also
    /// ends the open connections and requests for that hostname.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsGuard { get; init; }

    /// <summary>Whether rules are matched against the path as nginx normalizes it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool UsesNginxPaths { get; init; }

    /// <summary>The blocks that a request passes in order before its rule is selected, or null.</summary>
    public IReadOnlyList<RewriteBlock>? Rewrites { get; init; }

    /// <summary>The client certificate validation settings, or null if no client certificate is requested.</summary>
    public ClientValidation? ClientValidation { get; init; }

    /// <summary>
    /// The servers that must all allow a request before it is matched against the rules, or null if there are none.
    /// </summary>
    public IReadOnlyList<AuthServer>? AuthServers { get; init; }

    /// <summary>The TLS settings, or null for the defaults.</summary>
    public ListenerTlsSettings? Tls { get; init; }

    /// <summary>The listener's policies, in the format of <see cref="GatewayPort.Policies"/>.</summary>
    public IReadOnlyList<string>? Policies { get; init; }

    /// <summary>Returns a copy with other rules. An HTTP or HTTPS listener gets no stream rules.</summary>
    internal GatewayListener WithRules(IReadOnlyList<HttpRule> rules, IReadOnlyList<StreamRule> streams) =>
        this with { Rules = rules, Streams = Streams is null ? null : streams };
}

/// <summary>The settings for validating client certificates (frontend mTLS).</summary>
/// <param name="CaCertificates">The trusted CA certificates, in PEM format.</param>
/// <param name="AllowsInsecureFallback">
/// Whether clients with a missing or invalid certificate are also accepted.
/// </param>
public sealed record ClientValidation(
    [property: JsonConverter(typeof(PemConverter))] string CaCertificates,
    bool AllowsInsecureFallback)
{
    /// <summary>The further requirements and the headers for backends, or null if there are none.</summary>
    public ClientCertificateOptions? Options { get; init; }
}

/// <summary>The settings for TLS connections to a backend.</summary>
/// <param name="Hostname">The SNI hostname, which the backend's certificate must match.</param>
/// <param name="CaCertificates">The trusted CA certificates in PEM format, or null for the system trust store.</param>
/// <param name="SubjectAltNames">
/// Subject alternative names, one per line, such as <c>DNS:a.example</c> or <c>URI:spiffe://a/b</c>. If there are any,
/// the certificate must match one of them instead of the hostname.
/// </param>
/// <param name="IsVerified">Whether the backend's certificate is verified.</param>
public sealed record BackendTlsSettings(
    string Hostname,
    [property: JsonConverter(typeof(PemConverter))] string? CaCertificates,
    string SubjectAltNames = "",
    bool IsVerified = true)
{
    /// <summary>
    /// The client certificate to present, as a key in <see cref="RoutingSnapshot.Certificates"/>, or null to present
    /// <see cref="GatewayPort.BackendClientCertificate"/>.
    /// </summary>
    public string? ClientCertificate { get; init; }

    /// <summary>The minimum TLS version, <c>1.2</c> or <c>1.3</c>, or null for the default.</summary>
    public string? MinVersion { get; init; }

    /// <summary>
    /// The IANA names of the allowed TLS 1.2 cipher suites, separated by colons, or null for the defaults. A list would
    /// not compare by value.
    /// </summary>
    public string? CipherSuites { get; init; }

    /// <summary>The maximum number of intermediate CAs of a verified certificate, or null for no limit.</summary>
    public int? MaxIntermediates { get; init; }
}

/// <summary>A certificate chain and its private key, in PEM format.</summary>
public sealed record TlsCertificate(
    [property: JsonConverter(typeof(PemConverter))] string Chain,
    [property: JsonConverter(typeof(PemConverter))] string Key)
{
    private static readonly TimeSpan MaxRenewalPeriod = TimeSpan.FromDays(14);

    /// <summary>The NAMESPACE/NAME of the certificate's Secret. Null if unknown, as in the proxies.</summary>
    [JsonIgnore]
    public string? Secret { get; init; }

    /// <summary>
    /// The time after which less than a fifth of the lifetime and less than 14 days are left, or null if unknown. ACME
    /// clients renew a certificate when a third is left, so a working renewal happens earlier.
    /// </summary>
    [JsonIgnore]
    public DateTimeOffset? RenewalDeadline => Validity is var (notBefore, notAfter)
        ? notAfter.AddTicks(-Math.Clamp((notAfter - notBefore).Ticks / 5, 0, MaxRenewalPeriod.Ticks))
        : null;

    /// <summary>The leaf certificate's validity period, for the status. Null if unknown, as in the proxies.</summary>
    [JsonIgnore]
    public (DateTimeOffset NotBefore, DateTimeOffset NotAfter)? Validity { get; init; }

    /// <summary>Whether the key is known to be an Ed25519 key. False in the proxies.</summary>
    [JsonIgnore]
    public bool IsEd25519 { get; init; }

    /// <summary>The leaf certificate's DNS names, sorted and in lowercase, or null if unknown.</summary>
    [JsonIgnore]
    public ValueArray<string>? Names { get; init; }

    /// <summary>The issuers that the Secret shows, or null if unknown, as in the proxies.</summary>
    [JsonIgnore]
    public ChainIssuers? Issuers { get; init; }

    public override string ToString() => "***";
}
