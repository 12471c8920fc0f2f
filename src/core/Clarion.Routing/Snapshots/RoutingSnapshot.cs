using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Api.Gateways;

namespace Clarion.Routing.Snapshots;

/// <summary>All that a proxy needs to serve, and nothing that is not its business.</summary>
/// <param name="Ports">By <see cref="GatewayPort.ProxyPort"/>.</param>
/// <param name="Endpoints">
/// Where the pods of a backend listen, as <c>10.0.0.1:80</c> or <c>[fd00::1]:80</c>, by the backend's name.
/// </param>
public sealed record RoutingSnapshot(
    IReadOnlyList<GatewayPort> Ports, IReadOnlyDictionary<string, IReadOnlyList<string>> Endpoints)
{
    public static RoutingSnapshot Empty { get; } = new([], ImmutableDictionary<string, IReadOnlyList<string>>.Empty);

    /// <summary>Backends with whose pods TLS is spoken, by their names.</summary>
    public IReadOnlyDictionary<string, BackendTlsSettings> BackendTls
    {
        get;
        init => field = value ?? ImmutableDictionary<string, BackendTlsSettings>.Empty;
    } = ImmutableDictionary<string, BackendTlsSettings>.Empty;

    /// <summary>Those that clients and pods are shown, by the NAMESPACE/NAME of their Secrets.</summary>
    public IReadOnlyDictionary<string, TlsCertificate> Certificates
    {
        get;
        init => field = value ?? ImmutableDictionary<string, TlsCertificate>.Empty;
    } = ImmutableDictionary<string, TlsCertificate>.Empty;
}

/// <summary>One port of one Gateway.</summary>
/// <param name="Gateway">NAMESPACE/NAME.</param>
/// <param name="Port">The port that clients connect to.</param>
/// <param name="ProxyPort">The port on which proxies listen for it: that is how they know the Gateway.</param>
/// <param name="Protocol">What clients speak there first.</param>
public sealed record GatewayPort(
    string Gateway,
    int Port,
    int ProxyPort,
    IReadOnlyList<GatewayListener> Listeners,
    PortProtocol Protocol = PortProtocol.Http)
{
    /// <summary>
    /// Key of <see cref="RoutingSnapshot.Certificates"/>: shown to pods that ask for one; null: there is none.
    /// </summary>
    public string? CertificateForPods { get; init; }

    /// <summary>From where connections may come, also past the Gateway's Service; null: from everywhere.</summary>
    public IReadOnlyList<Prefix>? Sources { get; init; }

    /// <summary>Who may say who their clients are, by headers or by the PROXY protocol; null: nobody.</summary>
    public IReadOnlyList<Prefix>? TrustedProxies { get; init; }

    /// <summary>Of a request's line, and of its headers, in bytes; null: the proxy's default.</summary>
    public int? HeadLengthMax { get; init; }

    /// <summary>Of a request, in bytes; null or 0: there is no limit.</summary>
    public long? BodyLengthMax { get; init; }
}

/// <summary>What clients of a port speak first.</summary>
public enum PortProtocol
{
    Http,
    Tls,
    Tcp,
    Udp,
}

/// <summary>A listener of a Gateway.</summary>
/// <param name="Hostname">Exact, <c>*.</c> and a domain, or empty for every host; lower case.</param>
/// <param name="Rules">Of all routes; the oldest first, which wins where nothing else decides.</param>
/// <param name="Certificate">
/// Key of <see cref="RoutingSnapshot.Certificates"/>; null: it needs none, or has none and refuses its clients.
/// </param>
public sealed record GatewayListener(
    string Name, string Hostname, IReadOnlyList<HttpRule> Rules, string? Certificate = null)
{
    /// <summary>Where connections go that nobody looks into, the oldest first; null: it speaks HTTP.</summary>
    public IReadOnlyList<StreamRule>? Streams { get; init; }

    /// <summary>Whether pods do the TLS themselves.</summary>
    public bool IsPassthrough { get; init; }

    /// <summary>Which certificates clients must have; null: none.</summary>
    public ClientValidation? Clients { get; init; }

    /// <summary>All of them must let a request pass before a rule is looked for; null: nobody is asked.</summary>
    public IReadOnlyList<AuthServer>? AuthServers { get; init; }
}

/// <summary>Which certificates clients must have.</summary>
/// <param name="Authorities">Who may have signed them, as PEM.</param>
/// <param name="AllowsAny">Whether others are let in, too, and those without any.</param>
public sealed record ClientValidation(string Authorities, bool AllowsAny);

/// <summary>How to speak TLS with the pods of a backend.</summary>
/// <param name="Hostname">What they are asked for, and what their certificate must be for.</param>
/// <param name="Authorities">Who may have signed it, as PEM; null: whom this machine trusts.</param>
/// <param name="Names">
/// For any of these the certificate must be instead, a line each, as <c>DNS:a.example</c> or <c>URI:spiffe://a/b</c>;
/// empty: for the hostname.
/// </param>
/// <param name="IsVerified">Whether the certificate matters at all.</param>
public sealed record BackendTlsSettings(
    string Hostname, string? Authorities, string Names = "", bool IsVerified = true);

/// <summary>A certificate, with those that vouch for it, and its key, as PEM.</summary>
public sealed record TlsCertificate(string Chain, string Key)
{
    public override string ToString() => "***";
}

/// <summary>The rule of a TLSRoute, TCPRoute or UDPRoute, as one listener takes it.</summary>
/// <param name="Route">NAMESPACE/NAME.</param>
/// <param name="Hostnames">For which names that clients ask for in TLS it counts.</param>
public sealed record StreamRule(
    string Route, IReadOnlyList<string> Hostnames, IReadOnlyList<WeightedBackend> Backends)
{
    /// <summary>From where clients may come; null: from everywhere.</summary>
    public IReadOnlyList<Prefix>? Sources { get; init; }
}

/// <summary>A rule of an HTTPRoute or a GRPCRoute, as one listener takes it.</summary>
/// <param name="Route">NAMESPACE/NAME.</param>
/// <param name="Hostnames">For which of the listener's hosts it counts, written as that of a listener.</param>
/// <param name="Matches">Any of them; at least one.</param>
public sealed record HttpRule(
    string Route,
    IReadOnlyList<string> Hostnames,
    IReadOnlyList<HttpRouteMatch> Matches,
    IReadOnlyList<HttpRouteFilter> Filters,
    IReadOnlyList<WeightedBackend> Backends)
{
    /// <summary>A type of path match that the API has not: the last of two elements, whatever the first is.</summary>
    public const string LastElement = "LastElement";

    /// <summary>Its place in the route, from 0.</summary>
    public int Number { get; init; }

    /// <summary>Whether it is for gRPC alone.</summary>
    public bool IsGrpc { get; init; }

    /// <summary>From where clients may come; null: from everywhere.</summary>
    public IReadOnlyList<Prefix>? Sources { get; init; }

    /// <summary>Of a request, in bytes; 0: there is no limit; null: that of the port counts.</summary>
    public long? BodyLengthMax { get; init; }

    /// <summary>Until a request must have been answered whole; null: there is no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Until one backend must have done so; null: there is no limit.</summary>
    public TimeSpan? TryTimeout { get; init; }

    /// <summary>Null: only what no backend has seen is sent again.</summary>
    public RetryRule? Retry { get; init; }

    /// <summary>Who gets requests, too, without being listened to.</summary>
    public IReadOnlyList<Mirror> Mirrors { get; init => field = value ?? []; } = [];

    /// <summary>How its clients stay with their pods; null: they do not.</summary>
    public SessionRule? Session { get; init; }

    /// <summary>All of them must let a request pass; null: nobody is asked.</summary>
    public IReadOnlyList<AuthServer>? AuthServers { get; init; }
}

/// <summary>When a request is sent again.</summary>
/// <param name="Codes">After these answers.</param>
/// <param name="Attempts">At most so often.</param>
/// <param name="Backoff">After so long.</param>
public sealed record RetryRule(IReadOnlyList<int> Codes, int Attempts, TimeSpan Backoff);

/// <summary>A backend that gets a share of requests, too.</summary>
/// <param name="Name">Key of <see cref="RoutingSnapshot.Endpoints"/>.</param>
/// <param name="Numerator">Of <paramref name="Denominator"/> requests it gets so many.</param>
public sealed record Mirror(string Name, int Numerator, int Denominator, bool HasHttp2 = false);

/// <summary>How clients stay with the pods that answered them first.</summary>
/// <param name="Name">Of the cookie or the header by which they say it.</param>
/// <param name="Key">Seals what is in it.</param>
/// <param name="CookiePath">Null: it is a header.</param>
/// <param name="IsPermanent">Whether the cookie outlives the browser, until the absolute timeout.</param>
/// <param name="AbsoluteTimeout">From the first request on; null: there is no limit.</param>
/// <param name="IdleTimeout">From one request to the next; null: there is no limit.</param>
public sealed record SessionRule(
    string Name,
    byte[] Key,
    string? CookiePath,
    bool IsPermanent = false,
    TimeSpan? AbsoluteTimeout = null,
    TimeSpan? IdleTimeout = null);

/// <summary>A server that says whether requests may pass.</summary>
/// <param name="Name">Key of <see cref="RoutingSnapshot.Endpoints"/>; null: nobody says it, and none passes.</param>
/// <param name="HasFixedPath">
/// True for the external-auth annotation: an HTTP server is called at exactly the configured path, and any 2xx status
/// allows the request. False for Gateway API's filter: the client's path is appended, and only 200 allows the request.
/// </param>
public sealed record AuthServer(
    string? Name, HttpExternalAuth Settings, bool HasHttp2 = false, bool HasFixedPath = false);

/// <summary>A share of a rule's requests.</summary>
/// <param name="Name">Key of <see cref="RoutingSnapshot.Endpoints"/>; null: its requests are answered with 500.</param>
/// <param name="Weight">0 to 1,000,000; those of 0 get the requests of open sessions alone.</param>
/// <param name="Filters">For its requests alone.</param>
/// <param name="HasHttp2">Whether its pods speak HTTP/2 without TLS, as those of gRPC do.</param>
public sealed record WeightedBackend(
    string? Name, int Weight, IReadOnlyList<HttpRouteFilter> Filters, bool HasHttp2 = false)
{
    /// <summary>Who gets its requests, too, without being listened to.</summary>
    public IReadOnlyList<Mirror> Mirrors { get; init => field = value ?? []; } = [];

    /// <summary>All of them must let its requests pass, besides those of the rule; null: nobody is asked.</summary>
    public IReadOnlyList<AuthServer>? AuthServers { get; init; }
}

/// <summary>How snapshots cross the wire.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(PrefixConverter)])]
[JsonSerializable(typeof(RoutingSnapshot))]
[JsonSerializable(typeof(SnapshotChange))]
[JsonSerializable(typeof(string))]
public sealed partial class SnapshotJson : JsonSerializerContext;

/// <summary>Prefixes as text.</summary>
internal sealed class PrefixConverter : JsonConverter<Prefix>
{
    public override Prefix Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Prefix.TryParse(reader.GetString(), out var prefix) ? prefix : throw new JsonException("no prefix");

    public override void Write(Utf8JsonWriter writer, Prefix value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
