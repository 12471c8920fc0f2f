using System.Text.Json;
using Clarion.Tests.Integration.Proxy.Comparison.Peers;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The ways in which the proxy serves the client's connection.</summary>
/// <remarks>Through a WebSocket and through TCP and TLS routes, the peers exchange HTTP/1.1 as opaque data.</remarks>
internal enum RouteKind
{
    Http,
    WebSocket,
    Tcp,
    TlsTerminate,
    TlsPassthrough,
    Udp,
}

internal enum ClientVersion
{
    Http10,
    Http11,
    Http2,
}

internal enum BackendProtocol
{
    Http,
    Https,
    Grpc,
}

internal enum Side
{
    Client,
    Backend,
}

/// <summary>The action in an incident. Apart from AlwaysResets, it affects only the first attempt.</summary>
internal enum Act
{
    Behaves,

    /// <summary>The peer waits briefly, or until the client has received the start of the response.</summary>
    Pauses,

    /// <summary>The peer waits for a shortened timeout of the proxy.</summary>
    Stalls,

    /// <summary>The peer needs longer for a body than the shortened timeouts, but no single pause does.</summary>
    IsSlow,
    Closes,

    /// <summary>The client of a relayed connection closes without waiting for its data to reach the backend.</summary>
    ClosesAtOnce,
    HalfCloses,
    Resets,

    /// <summary>Every endpoint resets every attempt.</summary>
    AlwaysResets,

    /// <summary>The peer sends a GOAWAY that includes the stream, and continues.</summary>
    GoesAway,
    ResetsStream,

    /// <summary>The backend sends a GOAWAY that excludes the stream.</summary>
    RefusesWithGoaway,
    RefusesStream,

    /// <summary>The backend sends a complete error response, and then reads the body.</summary>
    RejectsAndReads,
    RejectsAndStopsReading,
    RejectsAndCloses,

    /// <summary>The backend sends the response headers before it reads the body.</summary>
    RespondsEarly,

    /// <summary>All endpoints but one refuse connections.</summary>
    IsPartlyDown,
    IsDown,
}

/// <summary>The points of an exchange, in their order.</summary>
internal enum Phase
{
    /// <summary>The connection is new or idle.</summary>
    BeforeRequest,
    InRequestHeaders,
    AfterRequestHeaders,
    InRequestBody,
    AfterRequest,
    InResponseHeaders,
    AfterResponseHeaders,
    InResponseBody,
    AfterResponse,
}

internal sealed record Incident(Side Side, Act Act, Phase Phase)
{
    public static Incident None { get; } = new(Side.Backend, Act.Behaves, Phase.BeforeRequest);

    public string Name => this == None ? "nothing" : JsonNamingPolicy.KebabCaseLower.ConvertName($"{Side}{Act}{Phase}");

    public bool IsRejection => Act is Act.RejectsAndReads or Act.RejectsAndStopsReading or Act.RejectsAndCloses;

    public bool IsEarlyResponse => IsRejection || Act == Act.RespondsEarly;
}

/// <summary>A request and the backend's response to it.</summary>
internal sealed record Traffic(string Name, string Method, Body Request, Body Response);

/// <summary>One case of the comparison.</summary>
internal abstract record Combination(RouteKind Route)
{
    /// <summary>The timeout for reads and writes in the combinations that are about timeouts.</summary>
    public static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(2);

    public abstract string Name { get; }

    public BackendProtocol Backend { get; init; }

    public virtual bool HasShortTimeouts => false;

    /// <summary>Whether the request exceeds ingress-nginx's default limit, which Clarion then gets too.</summary>
    public virtual bool ExceedsBodyLimit => false;

    public virtual bool IsIdempotent => false;

    /// <summary>Whether the response must be complete, so that a failure with nginx is a fault of the test.</summary>
    public abstract bool IsUndisturbed { get; }

    /// <summary>Whether the combination shares the HTTP ports with others. Only then can an Ingress serve it.</summary>
    public bool UsesHttpPorts => Route is RouteKind.Http or RouteKind.WebSocket;

    /// <summary>Starts dedicated endpoints for one run through one proxy.</summary>
    public abstract Trial CreateTrial(Site site);
}

internal sealed record TcpCombination(
    RouteKind Route, ClientVersion Client, bool ClientUsesTls, bool ReusesConnection, Traffic Traffic,
    Incident Incident)
    : Combination(Route)
{
    public const int BodyLimit = 1 << 20;

    /// <summary>The name, such as <c>http/http2+tls/grpc/new/post-small/backend-resets-after-request</c>.</summary>
    public override string Name => string.Join(
        '/', Format(Route), Format(Client) + (ClientUsesTls ? "+tls" : ""), Format(Backend),
        ReusesConnection ? "reused" : "new", Traffic.Name, Incident.Name);

    public override bool HasShortTimeouts => Incident.Act is Act.Stalls or Act.IsSlow;

    public override bool ExceedsBodyLimit => Traffic.Request.Length > BodyLimit;

    public override bool IsIdempotent => Route == RouteKind.Http && Traffic.Method != "POST";

    public override bool IsUndisturbed => Incident == Incident.None && !ExceedsBodyLimit;

    /// <summary>Whether the client gives up its request, which is also how nginx reads a half-close in HTTP.</summary>
    public bool ClientLeaves => Incident
        is (Side.Client, Act.Closes or Act.ClosesAtOnce or Act.Resets or Act.ResetsStream, _)
        || (UsesHttpPorts && Incident is (Side.Client, Act.HalfCloses, >= Phase.AfterRequest));

    public override Trial CreateTrial(Site site) => new TcpTrial(this, site);

    private static string Format(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}");
}

/// <param name="Queries">The number of datagrams that the client sends from one port.</param>
/// <param name="Replies">The number of datagrams with which the backend replies to each query.</param>
/// <param name="Length">The length of each datagram.</param>
/// <param name="Pausing">The side that pauses before each datagram, or null.</param>
internal sealed record UdpCombination(int Queries, int Replies, int Length, Side? Pausing) : Combination(RouteKind.Udp)
{
    public override string Name => $"udp/{Queries}-queries/{Replies}-replies/{Length}-bytes/"
        + (Pausing is null ? "nothing" : JsonNamingPolicy.KebabCaseLower.ConvertName($"{Pausing}Pauses"));

    public override bool IsUndisturbed => true;

    public override Trial CreateTrial(Site site) => new UdpTrial(this);
}
