namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>Generates the requests of one client.</summary>
internal sealed class RequestGenerator(int seed, int client, ServerKind server, Random random)
{
    private const int MaxRequestsPerConnection = 5;

    /// <summary>The limit keeps all bodies of a connection within the initial flow-control window.</summary>
    private const int MaxHttp2BodyLength = 12_000;

    private static readonly string[] Methods = ["GET", "GET", "HEAD", "POST", "POST", "POST", "PUT", "OPTIONS"];
    private static readonly string[] RareMethods = ["DELETE", "PATCH", "delete", "head", "Head", "get", "post"];
    private static readonly string[] Upgrades = ["websocket", "websocket", "websocket", "h2c", "SPDY/3.1"];
    private static readonly int[] MaxBodyLengths = [3, 100, 100, 600, 600, 600, 5_000, 100_000];

    /// <summary>UTF-8, whitespace in Latin-1, and a line break and a space with the highest bit set.</summary>
    private static readonly string[] RawSuffixes =
        ["\u00c3\u00bc", "?\u00c3\u00bc", "\u0085", "\u00a0?\u00a0", "\u008d\u008a\u00a0", "?\u00ff"];

    /// <summary>The statuses that accept an extended CONNECT, forbid a body or cause a retry.</summary>
    private static readonly int[] SpecialStatuses = [200, 204, 205, 304, 404, 503];

    /// <summary>Valid headers that some parsers treat as a part of the framing.</summary>
    private static readonly (string, string)[] ConfusingHeaders =
    [
        ("transfer_encoding", "chunked"), ("content_length", "7"), ("x-content-length", "7"), ("te", "trailers"),
        ("sec-websocket-key1", "a"), ("trailer", "content-length"), ("x-note", "transfer-encoding: chunked"),
    ];

    private static readonly (string, string)[] InvalidHeaders =
    [
        ("content-length", "1000000"), ("content-length", "-1"), ("content-length", "1, 2"), ("content-length ", "1"),
        ("transfer-encoding", "xchunked"), ("transfer-encoding", "chunked, identity"), ("transfer-encoding", ""),
        ("transfer-encoding", "gzip, chunked"), ("transfer-encoding", "\vchunked"), ("transfer-encoding ", "chunked"),
        (" transfer-encoding", "chunked"), ("x-note", "a\rcontent-length: 1"), ("content\rlength", "1"),
        ("connection", "content-length"), ("connection", "transfer-encoding"), ("expect", "y 100-continue"),
    ];

    /// <summary>Headers that only HTTP/2 can express, or that are invalid only there.</summary>
    private static readonly (string, string)[] InvalidHttp2Headers =
    [
        ("transfer-encoding", "chunked"), ("transfer-encoding: chunked\r\nx-note", "a"), (":path", "/hidden"),
        ("x-note", "a\r\n\r\nGET /hidden HTTP/1.1\r\nHost: a"), ("x-note", "a\ncontent-length: 1"),
    ];

    private static readonly (string, string)[] Trailers =
        [("x-checksum", "1"), ("content-length", "7"), ("host", "b.example")];

    private int nextNumber = client * 100;

    /// <summary>Generates the requests of one connection.</summary>
    public List<FuzzRequest> GenerateConnection()
    {
        var protocol = IsChosen(40) ? ClientProtocol.Http1 : Pick([ClientProtocol.H2c, ClientProtocol.Http2OverTls]);
        var requests = new List<FuzzRequest>();
        do
        {
            requests.Add(Generate(protocol));
        }
        while (requests.Count < MaxRequestsPerConnection
            && (protocol != ClientProtocol.Http1 || requests[^1].IsOrdinary));
        return requests;
    }

    private FuzzRequest Generate(ClientProtocol protocol)
    {
        var request = new FuzzRequest(seed, client, nextNumber++, protocol, server)
        {
            Route = IsChosen(25) ? RouteKind.Plain : Pick(Enum.GetValues<RouteKind>()),
            Reply = Pick(Enum.GetValues<ReplyKind>()),
            Status = IsChosen(50) ? Pick(SpecialStatuses) : random.Next(200, 600),
            Method = Pick(IsChosen(8) ? RareMethods : Methods),
            ExpectsContinue = IsChosen(15),
            Header = IsChosen(20) ? Pick(ConfusingHeaders) : null,
            Suffix = IsChosen(25) ? Pick(RawSuffixes) : "",
        };
        // Only Node.js accepts an upgrade in HTTP/1.1.
        if (IsChosen(server == ServerKind.Node ? 30 : 15))
            request = AddUpgrade(request);
        if (IsChosen(25))
            return AddFault(AddBody(request), Pick(Enum.GetValues<ClientFault>()));
        if (IsChosen(request.Method is "POST" or "PUT" ? 85 : 25))
            return AddBody(request);
        var extraDataPercent = request.Upgrade is null ? 4 : 30;
        return request with
        {
            DeclaredLength = IsChosen(20) ? 0 : null,
            Fault = IsChosen(extraDataPercent) ? ClientFault.ExtraData : ClientFault.None,
        };
    }

    private FuzzRequest AddUpgrade(FuzzRequest request) => request with
    {
        Upgrade = Pick(Upgrades),
        Method = request.Protocol == ClientProtocol.Http1 && IsChosen(30) ? request.Method : "GET",
        Reply = Pick([ReplyKind.Switched, ReplyKind.Switched, ReplyKind.Early, ReplyKind.Early, request.Reply]),
    };

    private FuzzRequest AddBody(FuzzRequest request)
    {
        var length = 1 + random.Next(Pick(MaxBodyLengths));
        if (request.Protocol != ClientProtocol.Http1)
            length = Math.Min(length, MaxHttp2BodyLength);
        return request with
        {
            BodyLength = length,
            DeclaredLength = IsChosen(60) ? length : null,
            Trailer = IsChosen(25) ? Pick(Trailers) : null,
        };
    }

    private FuzzRequest AddFault(FuzzRequest request, ClientFault fault)
    {
        var isHttp1 = request.Protocol == ClientProtocol.Http1;
        var missingLength = 1 + random.Next(Pick(MaxBodyLengths));
        request = request with { Fault = fault };
        return fault switch
        {
            // HTTP/2 has no other way to announce more data.
            ClientFault.MissingData when !isHttp1 =>
                request with { DeclaredLength = request.BodyLength + missingLength },
            ClientFault.MissingData or ClientFault.ResetWithinBody =>
                request with { DeclaredLength = request.DeclaredLength + missingLength },
            ClientFault.Stall =>
                request with { DeclaredLength = request.DeclaredLength + missingLength, Reply = ReplyKind.Early },
            ClientFault.InvalidEnd => request with { DeclaredLength = null },
            ClientFault.InvalidHeader =>
                request with { Header = Pick(isHttp1 || IsChosen(50) ? InvalidHeaders : InvalidHttp2Headers) },
            _ => request,
        };
    }

    private bool IsChosen(int percent) => random.Next(100) < percent;

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
}
