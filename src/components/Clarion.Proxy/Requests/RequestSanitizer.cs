using Clarion.Api.Policies;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Addresses;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Requests;

/// <summary>Prepares the headers of a request that has just arrived, before any rule or filter sees them.</summary>
internal static class RequestSanitizer
{
    /// <summary>
    /// Returns whether all parties agree on where the request body ends, which prevents request smuggling. Only
    /// <c>chunked</c> over HTTP/1.1 is accepted: HTTP/1.0 and HTTP/2 have no transfer codings, and a recipient cannot
    /// find the end of an unknown coding (RFC 9112, section 6.1; RFC 9113, section 8.2.2).
    /// </summary>
    public static bool HasUnambiguousFraming(HttpRequest request) => request.Headers.TransferEncoding.Count == 0
        || (request.Protocol == "HTTP/1.1" && string.Equals(
            request.Headers.TransferEncoding, "chunked", StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Removes hop-by-hop, invalid and spoofed headers from a request, and sets the <see cref="ForwardedHeaders"/>.
    /// </summary>
    public static void Sanitize(Exchange exchange)
    {
        var headers = exchange.Context.Request.Headers;
        exchange.Upgrade = ProtocolUpgrade.Read(exchange.Context);
        var isTrusted = exchange.Port.TrustedProxies is { } trustedProxies
            && !ClientIPPolicy.NoHeader.Equals(exchange.Port.ClientIPHeader, StringComparison.OrdinalIgnoreCase)
            && SourceRanges.IsAllowed(trustedProxies, exchange.Downstream.Peer.Value);
        if (exchange.Port.ClientIPHeader is { } clientIPHeader)
            ClientIPHeader.Convert(headers, clientIPHeader, isTrusted ? exchange.Port.TrustedProxies : null);
        var connectionOptions = headers.Connection is [] or ["keep-alive"]
            ? HeaderRules.NoConnectionOptions
            : HeaderRules.ParseConnectionOptions(headers.Connection);
        foreach (var (name, values) in HeaderRules.CopyToBuffer(headers))
        {
            // The entries count even if the Connection header lists them, which a filter of the previous hop can cause.
            if (name.Equals(LoopDetection.HeaderName, StringComparison.OrdinalIgnoreCase))
                exchange.LoopEntries = values;
            var normalizedName = HeaderRules.NormalizeName(name);
            var isSpoofed = ForwardedHeaders.IsReserved(normalizedName)
                && !(isTrusted && ForwardedHeaders.IsAcceptedFromTrustedProxy(name));
            // Kestrel renames Content-Length to X-Content-Length if the request is also chunked.
            var isConflictingLength = normalizedName.Equals("X-Content-Length", StringComparison.OrdinalIgnoreCase);
            var isForwardable = HeaderRules.IsEndToEnd(name, connectionOptions) && HeaderRules.IsValidName(name);
            if (!isForwardable || isSpoofed || isConflictingLength)
                headers.Remove(name);
        }

        exchange.Upgrade?.SetRequestHeaders();
        ForwardedHeaders.Set(exchange, isTrusted);
    }
}
