using System.Security.Cryptography;
using System.Text;
using Clarion.Tests.Integration.Proxy.Comparison.Peers;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The tables of protocols, requests and incidents, and their possible combinations.</summary>
internal static class Combinations
{
    private const int SamplesPerGroup = 2;

    private static readonly Body LargeUpload = new(Framing.Length, 1_000_000);
    private static readonly Body UnknownLength = new(Framing.Chunks, 20_000);
    private static readonly Body EventStream = new(Framing.Chunks, 600, "text/event-stream");

    private static readonly Traffic[] Traffics =
    [
        new("get", "GET", Body.None, Body.Small),
        new("get-large", "GET", Body.None, new Body(Framing.Length, Body.MaxLength)),
        new("get-events", "GET", Body.None, EventStream),
        new("get-until-close", "GET", Body.None, new Body(Framing.UntilClose, 20_000)),
        new("put-small", "PUT", Body.Small, Body.Small),
        new("put-large", "PUT", LargeUpload, Body.Small),
        new("put-unknown", "PUT", UnknownLength, Body.Small),
        new("post-empty", "POST", new Body(Framing.Length, 0), Body.Small),
        new("post-small", "POST", Body.Small, Body.Small),
        new("post-large", "POST", LargeUpload, Body.Small),
        new("post-unknown", "POST", UnknownLength, EventStream),
        new("post-oversized", "POST", new Body(Framing.Length, Body.MaxLength), Body.Small),
        new("post-oversized-unknown", "POST", new Body(Framing.Chunks, Body.MaxLength), Body.Small),
    ];

    private static readonly Phase[] ClientPhases =
    [
        Phase.BeforeRequest, Phase.InRequestHeaders, Phase.AfterRequestHeaders, Phase.InRequestBody,
        Phase.AfterRequest, Phase.InResponseBody,
    ];

    private static readonly Phase[] BackendPhases = [.. Enum.GetValues<Phase>().Except([Phase.InRequestHeaders])];

    private static readonly Incident[] Incidents =
    [
        Incident.None,
        .. Combine(Side.Client, [Act.Pauses, Act.Closes, Act.HalfCloses, Act.Resets], ClientPhases),
        .. Combine(Side.Client, [Act.GoesAway, Act.ResetsStream], ClientPhases[2..]),
        .. Combine(Side.Client, [Act.ClosesAtOnce], [Phase.AfterRequest]),
        // The timeouts for a client's other stalls are fixed. The stall test covers those.
        .. Combine(Side.Client, [Act.Stalls], [Phase.AfterRequestHeaders, Phase.InRequestBody]),
        .. Combine(Side.Client, [Act.IsSlow], [Phase.InRequestBody, Phase.InResponseBody]),
        .. Combine(Side.Backend, [Act.Closes, Act.HalfCloses, Act.Resets, Act.GoesAway], BackendPhases),
        .. Combine(Side.Backend, [Act.Pauses], BackendPhases[..^1]),
        .. Combine(Side.Backend, [Act.Stalls, Act.ResetsStream], BackendPhases[1..^1]),
        .. Combine(Side.Backend, [Act.IsSlow], [Phase.InRequestBody, Phase.InResponseBody]),
        .. Combine(Side.Backend, [Act.AlwaysResets], [Phase.AfterRequest]),
        .. Combine(
            Side.Backend, [Act.RefusesWithGoaway, Act.RefusesStream], [Phase.AfterRequestHeaders, Phase.AfterRequest]),
        .. Combine(
            Side.Backend, [Act.RejectsAndReads, Act.RejectsAndStopsReading, Act.RejectsAndCloses, Act.RespondsEarly],
            [Phase.AfterRequestHeaders]),
        .. Combine(Side.Backend, [Act.IsPartlyDown, Act.IsDown], [Phase.BeforeRequest]),
    ];

    public static IEnumerable<Combination> All => Tcp.Concat<Combination>(Udp);

    /// <summary>A few combinations for each incident, each kind of traffic and each set of protocols.</summary>
    public static IEnumerable<Combination> Sample =>
    [
        .. Pick(Tcp, combination => combination.Incident)
            .Union(Pick(Tcp, combination => combination.Traffic))
            .Union(Pick(Tcp, each => (each.Route, each.Client, each.ClientUsesTls, each.Backend))),
        .. Pick(Udp, combination => combination.Length),
    ];

    private static IEnumerable<TcpCombination> Tcp =>
        from route in Enum.GetValues<RouteKind>()
        from client in Enum.GetValues<ClientVersion>()
        from usesTls in (bool[])[false, true]
        from backend in Enum.GetValues<BackendProtocol>()
        where CanConnect(route, client, usesTls, backend)
        from isReused in (bool[])[false, true]
        from traffic in Traffics
        from incident in Incidents
        let combination = new TcpCombination(route, client, usesTls, isReused, traffic, incident) { Backend = backend }
        where CanCarryTraffic(combination) && CanHappen(combination) && IsDistinct(combination)
        select combination;

    private static IEnumerable<UdpCombination> Udp =>
        from queries in (int[])[1, 2, 10]
        from replies in (int[])[0, 1, 3]
        from length in (int[])[0, 50, 1_400, 9_000]
        from pausing in (Side?[])[null, Side.Client, Side.Backend]
        select new UdpCombination(queries, replies, length, pausing);

    private static IEnumerable<Incident> Combine(Side side, Act[] acts, Phase[] phases) =>
        acts.SelectMany(act => phases.Select(phase => new Incident(side, act, phase)));

    /// <summary>Picks by a hash of the name, so that a new table entry leaves most of the sample as it is.</summary>
    private static IEnumerable<T> Pick<T, TKey>(IEnumerable<T> combinations, Func<T, TKey> getGroup)
        where T : Combination => combinations
        .OrderBy(combination => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(combination.Name))))
        .GroupBy(getGroup)
        .SelectMany(group => group.Take(SamplesPerGroup));

    private static bool CanConnect(RouteKind route, ClientVersion client, bool usesTls, BackendProtocol backend) =>
        (route, client, usesTls, backend) is (RouteKind.Http, _, _, _)
            // nginx has no WebSockets over HTTP/2.
            or (RouteKind.WebSocket, ClientVersion.Http11, _, not BackendProtocol.Grpc)
            or (RouteKind.Tcp, ClientVersion.Http11, false, BackendProtocol.Http)
            or (RouteKind.TlsTerminate, ClientVersion.Http11, true, BackendProtocol.Http)
            or (RouteKind.TlsPassthrough, ClientVersion.Http11, true, BackendProtocol.Https);

    private static bool CanCarryTraffic(TcpCombination combination) => combination switch
    {
        { Client: ClientVersion.Http10, Traffic.Request.Framing: Framing.Chunks } => false,
        { Backend: BackendProtocol.Grpc, Traffic.Response.Framing: Framing.UntilClose } => false,
        { Route: RouteKind.Http } => true,
        { ReusesConnection: true } => false,
        _ => combination.Traffic.Name is "get-large" or "get-until-close" or "post-small" or "post-large",
    };

    private static bool CanHappen(TcpCombination combination)
    {
        var (side, act, phase) = combination.Incident;
        if (act is Act.GoesAway or Act.ResetsStream or Act.RefusesWithGoaway or Act.RefusesStream)
        {
            var usesHttp2 = side == Side.Client
                ? combination.Client == ClientVersion.Http2
                : combination.Backend == BackendProtocol.Grpc;
            // No frame can interrupt another, and a new connection has no HTTP/2 yet.
            var isBetweenFrames = phase != Phase.InResponseHeaders
                && (phase != Phase.BeforeRequest || combination.ReusesConnection);
            if (!usesHttp2 || !isBetweenFrames)
                return false;
        }

        // Clarion has no setting that shortens the timeout of a relayed connection.
        if (combination.HasShortTimeouts && !combination.UsesHttpPorts)
            return false;
        return combination.Traffic.Request.Length > 0
            || phase is not (Phase.AfterRequestHeaders or Phase.InRequestBody);
    }

    /// <summary>Returns false for a repetition, and for an outcome that no proxy can influence.</summary>
    private static bool IsDistinct(TcpCombination combination) => combination switch
    {
        { ExceedsBodyLimit: true } => !combination.ReusesConnection && combination.Incident
            is { Act: Act.Behaves } or (Side.Client, Act.Pauses or Act.IsSlow, Phase.InRequestBody),
        { ReusesConnection: true, Incident: { Side: Side.Client } or { Act: Act.IsDown or Act.IsPartlyDown } } => false,
        { Route: RouteKind.Http, Incident.Act: Act.ClosesAtOnce } => false,
        { ReusesConnection: true, Incident: (_, Act.Pauses, Phase.BeforeRequest) } => false,

        // The buffers hide a slow reader of a small body.
        { Incident: (Side.Client, Act.IsSlow, Phase.InResponseBody) } => combination.Traffic.Name == "get-large",
        { Incident: (Side.Backend, Act.IsSlow, Phase.InRequestBody) } => combination.Traffic.Request == LargeUpload,

        // A reset discards what the backend's kernel has not sent yet.
        { Incident: (Side.Backend, Act.Resets, Phase.AfterResponse), Traffic.Name: "get-large" } => false,

        // The unread session tickets turn the close into such a reset.
        { Incident.Act: Act.ClosesAtOnce, ClientUsesTls: true, UsesHttpPorts: false } =>
            combination.Traffic.Request != LargeUpload,

        // A FIN is the regular end of such a body.
        { Traffic.Response.Framing: Framing.UntilClose } => combination.Incident
            is not ((Side.Backend, Act.Closes or Act.HalfCloses, > Phase.InResponseHeaders)
                or (_, _, Phase.AfterResponse)),
        _ => true,
    };
}
