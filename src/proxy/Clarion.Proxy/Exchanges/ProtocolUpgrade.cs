using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// A client's request to switch to another protocol (RFC 9110, section 7.8), such as WebSocket or SPDY. If the endpoint
/// accepts it, the proxy relays bytes in both directions without inspecting them.
/// </summary>
/// <remarks>
/// A WebSocket can use the HTTP/1.1 handshake (RFC 6455) or HTTP/2's extended CONNECT (RFC 8441), on either side. All
/// other protocols use HTTP/1.1 on both sides.
/// </remarks>
internal sealed class ProtocolUpgrade
{
    public const string WebSocket = "websocket";

    private const int WebSocketKeyLength = 16;

    /// <summary>The suffix that is hashed together with a WebSocket key (RFC 6455, section 1.3).</summary>
    private const string WebSocketKeySuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private readonly HttpContext context;
    private readonly ClientTransfer transfer;
    private readonly string webSocketKey;
    private string[] protocols;

    private ProtocolUpgrade(Exchange exchange, string[] protocols, string webSocketKey)
    {
        context = exchange.Context;
        transfer = exchange.Transfer;
        this.protocols = protocols;
        this.webSocketKey = webSocketKey;
    }

    /// <summary>Whether the request is a WebSocket handshake, which extended CONNECT can also carry.</summary>
    public bool IsWebSocket => webSocketKey.Length > 0 && HttpMethods.IsGet(context.Request.Method)
        && protocols is [var protocol] && protocol.Equals(WebSocket, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the endpoint has accepted the upgrade.</summary>
    public bool IsEstablished { get; private set; }

    /// <summary>The failure of the endpoint that ended the relay, or null if there was none.</summary>
    public Failure? Failure { get; private set; }

    /// <summary>Returns the upgrade that a request asks for, or null if it offers no permitted protocol.</summary>
    public static ProtocolUpgrade? Read(Exchange exchange)
    {
        var context = exchange.Context;
        var received = exchange.ReceivedHeaders;
        var request = context.Request;
        if (request.Protocol == "HTTP/2")
        {
            if (!IsExtendedConnect(context))
                return null;
            // An HTTP/2 handshake has no key, but an HTTP/1.1 endpoint requires one.
            var key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(WebSocketKeyLength));
            return new ProtocolUpgrade(exchange, [WebSocket], key);
        }

        // A server must ignore the Upgrade header of an HTTP/1.0 request.
        if (received.Upgrade.Count == 0 || request.Protocol != "HTTP/1.1" || !IsHandshake(context))
            return null;
        var protocols = ParseProtocols(received.Upgrade).Where(IsPermitted).ToArray();
        return protocols.Length == 0
            ? null
            : new ProtocolUpgrade(exchange, protocols, received.SecWebSocketKey.ToString());
    }

    /// <summary>Returns whether the request is an HTTP/2 extended CONNECT for a WebSocket.</summary>
    public static bool IsExtendedConnect(HttpContext context) => context.Features.Get<IHttpExtendedConnectFeature>() is
        { IsExtendedConnect: true, Protocol: WebSocket };

    /// <summary>Returns whether the data after the headers belongs to a new protocol instead of a body.</summary>
    public static bool IsHandshake(HttpContext context) =>
        context.Features.Get<IHttpUpgradeFeature>()?.IsUpgradableRequest == true || IsExtendedConnect(context);

    /// <summary>Returns whether a request header is specific to the HTTP/1.1 handshake.</summary>
    public static bool IsHttp1Header(string name) => name.Equals("Connection", StringComparison.OrdinalIgnoreCase)
        || name.Equals("Upgrade", StringComparison.OrdinalIgnoreCase)
        || name.Equals("Sec-WebSocket-Key", StringComparison.OrdinalIgnoreCase);

    /// <summary>Sets the request headers that offer the permitted protocols to an HTTP/1.1 endpoint.</summary>
    public void SetRequestHeaders()
    {
        var headers = context.Request.Headers;
        headers.Connection = "Upgrade";
        headers.Upgrade = string.Join(", ", protocols);
        if (webSocketKey.Length > 0)
            headers.SecWebSocketKey = webSocketKey;
    }

    /// <summary>Withdraws the offered protocols that are not in a list.</summary>
    /// <param name="allowed">The protocols. An entry without a version allows all versions.</param>
    /// <returns>True if a protocol remains.</returns>
    public bool TryRestrictTo(IReadOnlyList<string> allowed)
    {
        protocols = Array.FindAll(protocols, protocol => IsListed(protocol, allowed));
        SetRequestHeaders();
        return protocols.Length > 0;
    }

    /// <summary>Returns whether a change of the allowed protocols excludes an offered or selected protocol.</summary>
    /// <param name="original">The protocols that were allowed when the request started, or null for all.</param>
    /// <param name="current">The protocols that are allowed now, or null for all.</param>
    public bool IsRevoked(IReadOnlyList<string>? original, IReadOnlyList<string>? current) =>
        Array.Exists(protocols, protocol => IsListed(protocol, original) && !IsListed(protocol, current));

    /// <summary>Validates the 101 response of an HTTP/1.1 endpoint, and relays data until either side closes.</summary>
    /// <param name="responseHeaders">All headers of the 101 response.</param>
    /// <param name="endpoint">The duplex stream to the endpoint.</param>
    /// <exception cref="IOException">The response is invalid. The client has received nothing.</exception>
    public Task RelayHttp1Async(IReadOnlyList<ResponseHeader> responseHeaders, Stream endpoint)
    {
        var selected = ParseProtocols(GetValues(responseHeaders, "Upgrade")).ToList();
        var selectedText = string.Join(", ", selected);
        if (selected.Count == 0 || selected.Except(protocols, StringComparer.OrdinalIgnoreCase).Any())
            throw new IOException($"The endpoint switched to the protocol \"{selectedText}\", which was not offered.");
        // An HTTP/1.1 client verifies the response to its key itself.
        if (IsExtendedConnect(context)
            && !GetValues(responseHeaders, "Sec-WebSocket-Accept").SequenceEqual([ComputeWebSocketAccept()]))
            throw new IOException("The endpoint sent an invalid Sec-WebSocket-Accept header.");
        protocols = [.. selected];
        return RelayAsync(selectedText, endpoint, CancellationToken.None);
    }

    /// <summary>Relays a WebSocket that an HTTP/2 endpoint has accepted, until either side closes.</summary>
    /// <param name="endpoint">The duplex stream to the endpoint.</param>
    /// <param name="stopToken">Ends the relay when it is canceled.</param>
    public Task RelayHttp2Async(Stream endpoint, CancellationToken stopToken)
    {
        context.Response.Headers.SecWebSocketAccept = ComputeWebSocketAccept();
        return RelayAsync(WebSocket, endpoint, stopToken);
    }

    private static bool IsListed(string protocol, IReadOnlyList<string>? allowed) => allowed is null
        || allowed.Contains(protocol, StringComparer.OrdinalIgnoreCase)
        || allowed.Contains(protocol.Split('/')[0], StringComparer.OrdinalIgnoreCase);

    private static Failure? GetFailure(Task copy) => (copy.Exception?.InnerException as UpstreamException)?.Failure;

    private static IEnumerable<string> GetValues(IReadOnlyList<ResponseHeader> headers, string name) =>
        headers.Where(header => header.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            .Select(header => header.Value);

    private static IEnumerable<string> ParseProtocols(IEnumerable<string?> values) => values.SelectMany(
        value => (value ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    /// <summary>
    /// Returns whether a protocol (<c>NAME[/VERSION]</c>) is well-formed and is neither HTTP nor TLS. After an upgrade
    /// to those, the client could send requests to the endpoint that bypass the route rules (h2c smuggling).
    /// </summary>
    private static bool IsPermitted(string protocol)
    {
        var parts = protocol.ToUpperInvariant().Split('/');
        if (parts.Length > 2 || !parts.All(HttpToken.IsValid))
            return false;
        // Drafts of HTTP/2 have names such as h2c-14.
        var name = parts[0];
        return name is not ("HTTP" or "HTTPS" or "TLS" or "SSL") && name.Split('-')[0] is not ("H2" or "H2C");
    }

    [SuppressMessage("Security", "CA5350", Justification = "RFC 6455 prescribes SHA-1, and the hash protects nothing.")]
    private string ComputeWebSocketAccept() =>
        Convert.ToBase64String(SHA1.HashData(Encoding.Latin1.GetBytes(webSocketKey + WebSocketKeySuffix)));

    /// <summary>Completes the client's handshake and relays data. The rule's timeouts no longer apply.</summary>
    private async Task RelayAsync(string protocol, Stream endpoint, CancellationToken stopToken)
    {
        IsEstablished = true;
        await using var client = await AcceptAsync(protocol);
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopToken);
        var upload = StreamRelay.CopyAsync(client, endpoint, endpoint, transfer, stopSource.Token);
        var download = StreamRelay.CopyAsync(endpoint, client, endpoint, transfer, stopSource.Token);
        var first = await Task.WhenAny(upload, download);
        await stopSource.CancelAsync();
        await Task.WhenAll(upload, download).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (GetFailure(first) is not { } failure)
            return;
        // A write also fails after the endpoint has closed normally, for example that of the client's Close frame.
        Failure = failure.Cause == FailureCause.EndpointSilent ? failure : GetFailure(download);
    }

    private async Task<Stream> AcceptAsync(string protocol)
    {
        // Some endpoints send a Content-Length in the handshake, although it does not apply to the relayed data.
        context.Response.ContentLength = null;
        if (IsExtendedConnect(context))
        {
            context.Response.StatusCode = StatusCodes.Status200OK;
            context.Response.Headers.Remove("Sec-WebSocket-Accept");
            return await context.Features.GetRequiredFeature<IHttpExtendedConnectFeature>().AcceptAsync();
        }

        // The data before the client's FIN still has to be relayed.
        context.Features.Get<DownstreamConnection>()?.Connection.Socket.DisconnectEvents = SocketEvents.Failed;
        context.Response.Headers.Upgrade = protocol;
        return await context.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
    }
}
