using System.Text;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

internal enum ClientProtocol
{
    Http1,
    H2c,
    Http2OverTls,
}

/// <summary>The server that receives a request. Each one has a different HTTP parser.</summary>
internal enum ServerKind
{
    Nginx,
    Node,
    NodeH2c,
    Gunicorn,
    PythonHttpServer,
}

/// <summary>The rule of the proxy that a request selects.</summary>
internal enum RouteKind
{
    Plain,
    Retried,
    Mirrored,
    Denied,

    /// <summary>The rule's timeout is so short that it can expire in any phase of the request.</summary>
    Timed,
}

/// <summary>The response that a request asks for. A server that cannot produce it uses <see cref="Sized"/>.</summary>
internal enum ReplyKind
{
    Sized,
    Chunked,

    /// <summary>The server responds without reading the request body.</summary>
    Early,

    /// <summary>The server sends the response headers, and then reads the request body.</summary>
    Duplex,
    EarlyHints,

    /// <summary>The server closes the connection or the stream instead of responding.</summary>
    Dropped,

    /// <summary>The server closes the connection or the stream within the response body.</summary>
    Truncated,

    /// <summary>The server accepts an upgrade.</summary>
    Switched,
}

/// <summary>The way in which a client deviates from the protocol or abandons a request.</summary>
internal enum ClientFault
{
    None,

    /// <summary>More data follows the declared end of the body.</summary>
    ExtraData,

    /// <summary>The connection or the stream ends normally, but before the declared end of the body.</summary>
    MissingData,

    /// <summary>The request has a header that contradicts its framing or is invalid.</summary>
    InvalidHeader,

    /// <summary>The body ends with an invalid chunk in HTTP/1.1, or with invalid trailers in HTTP/2.</summary>
    InvalidEnd,

    /// <summary>The client waits for an early response instead of completing the body.</summary>
    Stall,
    ResetWithinBody,
    ResetAfterBody,
}

/// <summary>A generated request. Its target is unique, and selects the rule and the response.</summary>
internal sealed record FuzzRequest(int Seed, int Client, int Number, ClientProtocol Protocol, ServerKind Server)
{
    public const string Host = "a.example";

    public required RouteKind Route { get; init; }

    public required ReplyKind Reply { get; init; }

    public required string Method { get; init; }

    /// <summary>The status that the request asks for. nginx supports only a few, and otherwise uses 200.</summary>
    public required int Status { get; init; }

    public ClientFault Fault { get; init; }

    /// <summary>The protocol that the request offers with <c>Upgrade</c> or extended CONNECT, or null.</summary>
    public string? Upgrade { get; init; }

    public int BodyLength { get; init; }

    /// <summary>The value of <c>Content-Length</c>, or null to omit the header.</summary>
    public int? DeclaredLength { get; init; }

    public bool ExpectsContinue { get; init; }

    public (string Name, string Value)? Header { get; init; }

    public (string Name, string Value)? Trailer { get; init; }

    /// <summary>The end of the target, in which each character above 127 is sent as a raw byte.</summary>
    public string Suffix { get; init; } = "";

    public string SentTarget => $"/{Server}/{Route}/{Reply}/{Status}/{Seed}-{Number}{Suffix}";

    /// <summary>The target that the server must receive.</summary>
    public string Target => string.Concat(SentTarget.Select(
        character => char.IsAscii(character) ? $"{character}" : Uri.HexEscape(character)));

    public bool IsExtendedConnect => Upgrade is not null && Protocol != ClientProtocol.Http1;

    public bool IsReset => Fault is ClientFault.ResetWithinBody or ClientFault.ResetAfterBody;

    /// <summary>Whether the body never ends properly, so that no server may consider it complete.</summary>
    public bool IsAborted =>
        Fault is ClientFault.MissingData or ClientFault.InvalidEnd or ClientFault.Stall or ClientFault.ResetWithinBody;

    /// <summary>Whether every server accepts the request, and an HTTP/1.1 connection remains usable after it.</summary>
    public bool IsOrdinary => Fault == ClientFault.None && Upgrade is null && Method.All(char.IsAsciiLetterUpper);

    /// <summary>
    /// Creates the body. It consists of allowed requests, which the server reports if it loses the framing, and also if
    /// the proxy does.
    /// </summary>
    public string CreateBody()
    {
        // The proxy must not treat these lines as request lines. nginx cannot report raw bytes as valid JSON.
        var suffix = Server == ServerKind.Nginx ? "" : Suffix;
        var body = new StringBuilder();
        while (body.Length < BodyLength)
            body.Append(CreateGet($"/{Server}/Plain/Early/body-{Seed}-{Number}-{body.Length}{suffix}"));
        return body.ToString(0, BodyLength);
    }

    /// <summary>Creates the data after the end of the body, which is a request that no rule matches.</summary>
    public string CreateHiddenRequest() => CreateGet($"/hidden/{Seed}-{Number}");

    /// <summary>Creates the expected response body. It is a response, which a confused proxy will forward.</summary>
    public string CreateResponseBody() =>
        $"HTTP/1.1 200 OK\r\nx-target: /forged{Target}\r\ncontent-length: 0\r\n\r\n";

    /// <summary>Lists the headers that are the same in all client protocols.</summary>
    public IEnumerable<(string Name, string Value)> ListHeaders()
    {
        if (DeclaredLength is { } length)
            yield return ("content-length", $"{length}");
        if (ExpectsContinue)
            yield return ("expect", "100-continue");
        if (Header is { } header)
            yield return header;
    }

    private static string CreateGet(string target) => $"GET {target} HTTP/1.1\r\nHost: {Host}\r\n\r\n";
}
