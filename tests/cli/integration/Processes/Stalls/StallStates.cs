using Clarion.Tests.Integration.Proxy.Support;
using static Clarion.Tests.Integration.Processes.Stalls.ClientScripts;
using static Clarion.Tests.Integration.Processes.Stalls.ServerScripts;
using static Clarion.Tests.Integration.Processes.Stalls.StallRoute;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>Lists the states in which a connection or request waits for a peer. Add a row for each new wait.</summary>
internal static class StallStates
{
    public static IReadOnlyList<StallState> All { get; } =
    [
        // Before the request
        new("client/first-bytes", Streamed, NoBytes),
        new("client/proxy-header", ProxyProtocol, PartialProxyHeader),
        new("client/tls-hello", Streamed, PartialClientHello),
        new("client/tls-certificate", ClientCertificate, PartialCertificate, Reply: "ServerHello"),
        new("client/tls-first-request", Streamed, OverTls(NoBytes)),
        new("client/tls-cleartext", Streamed, CleartextOnTlsPort, Reply: "400(closed)") { MayEnd = true },
        new("client/h2-preface", Streamed, PartialPreface),
        new("client/h1-request-line", Streamed, Http1Attack(Attack.IncompleteRequestLine)),
        new("client/h1-raw-target", Streamed, LongRawTarget),
        new("client/h1-headers", Streamed, Http1Attack(Attack.IncompleteHeaders)),
        new("client/h2-continuation", Streamed, PartialHeaderBlock),

        // The request body
        new("client/h1-length-streamed", Streamed, StartedUpload, Reads),
        new("client/h1-length-buffered", Buffered, StartedUpload),
        new("client/h1-length-in-file", Buffered, UploadInFile),
        new("client/h1-chunked-streamed", Streamed, StartedChunk, Reads),
        new("client/h1-chunked-buffered", Buffered, StartedChunk),
        new("client/h1-chunked-in-file", Buffered, ChunkInFile),
        new("client/h1-chunked-retried", Retried, LargeChunk, Reads),
        new("client/h1-trailers", Buffered, PartialRequestTrailers),
        new("client/h2-body-streamed", Streamed, Http2Uploads, Reads),
        new("client/h2-body-buffered", Buffered, OverTls(Http2Uploads)),
        new("client/h2-body-to-h2", Streamed, Http2Uploads, Http2Silent),
        new("client/h2-body-large-headers", Streamed, Http2Attack(Attack.CompressedHeaders)),
        new("client/h2-rejected", Streamed, Http2Attack(Attack.RejectedStreams), Reply: "(closed)") { MayEnd = true },
        new("client/h1-body-for-auth", HttpAuth, LargeUpload),
        new("client/h2-body-for-auth", HttpAuth, Http2Uploads),
        new("client/h1-body-after-reply", LocalReply, StartedUpload, Reply: "200") { MayEnd = true },

        // The response, and the time after it
        new("client/h1-response", Streamed, Get, LargeResponse, "200"),
        new("client/h1-response-compressed", Compressed, Get, LargeResponse, "200"),
        new("client/h2-zero-window", Streamed, Http2ZeroWindow, LargeResponse, "200"),
        new("client/h2-zero-window-from-h2", Streamed, Http2ZeroWindow, Http2PartialBody, "200"),
        new("client/h2-zero-window-small", LocalReply, Http2ZeroWindow with { Connections = 300 }, Reply: "200"),
        new("client/h1-keep-alive", LocalReply, Get, Reply: "200"),
        new("client/h2-keep-alive", LocalReply, Http2Get, Reply: "200"),
        new("client/websocket-idle", Streamed, Upgrade, Upgrades, "101"),
        new("client/websocket-unread", Streamed, Upgrade, UpgradesAndSends, "101"),
        new("client/relay-hello", TlsRelay, PartialClientHello),
        new("client/relay-idle", Relay, Get, Reads),
        new("client/relay-unread", Relay, Get, LargeResponse, "200"),
        new("client/relay-tls-unread", TlsRelay, OverTls(Get), LargeResponse, "200"),

        // Endpoints
        new("endpoint/syn", Streamed, Http2Gets, DropsSyn),
        new("endpoint/tls-handshake", TlsEndpoint, Http2Gets, PartialServerHello),
        new("endpoint/h1-request-body", Streamed, Http2LargeUploads, Silent),
        new("endpoint/h1-request-trailers", Streamed, Http2Attack(Attack.CompressedTrailers), Silent),
        new("endpoint/h1-status", Streamed, Get, Silent),
        new("endpoint/h1-headers", Streamed, Http2Gets, PartialHeaders),
        new("endpoint/h1-body", Streamed, Http2Gets, StartedBody(200, long.MaxValue / 10), "200"),
        new("endpoint/h1-trailers", Streamed, Http2Gets, PartialTrailers, "200"),
        new("endpoint/h2-settings", Streamed, Http2Gets, Http2NoSettings),
        new("endpoint/h2-request-body", Streamed, LargeUpload, Http2Silent),
        new("endpoint/h2-headers", Streamed, Http2Gets, Http2PartialHeaders),
        new("endpoint/h2-body", Streamed, Http2Gets, Http2PartialBody, "200"),
        new("endpoint/h2-trailers", Streamed, Http2Gets, Http2PartialTrailers, "200"),
        new("endpoint/relay-unread", Relay, LargeUpload with { Connections = ClientScript.Many }, Silent),

        // Other servers
        new("auth/http-headers", HttpAuth, Http2Gets, PartialHeaders),
        new("auth/http-denial-body", HttpAuth, Http2Gets, StartedBody(403, 1_048_000), null) { MayEnd = true },
        new("auth/http-approval-body", HttpAuth, Http2Gets, StartedBody(200, 1_048_000), null) { MayEnd = true },
        new("auth/grpc-headers", GrpcAuth, Http2Gets, Http2Silent),
        new("auth/grpc-message", GrpcAuth, Http2Gets, StartedGrpcMessage(16_000)),
        new("auth/grpc-large-message", GrpcAuth, Http2Gets, StartedGrpcMessage(1_048_000), null) { MayEnd = true },
        new("error-page/headers", ErrorPage, Http2Gets, PartialHeaders),
        new("error-page/body", ErrorPage, Http2Gets, StartedBody(200, 512 * 1024)),
        new("mirror/headers", Mirror, Http2Gets, PartialHeaders, "200"),
        new("mirror/body", Mirror, Http2Gets, StartedBody(200, 1_048_000), "200") { MayEnd = true },
        new("jwks/tls-handshake", Jwks, Http2GetsWithToken, PartialServerHello),
        new("dns/response", ExternalName, Http2Gets, DropsQueries),
    ];
}
