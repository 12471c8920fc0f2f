using System.Text;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Requests;

/// <summary>Prepares the headers of a request that has just arrived, before any rule or filter sees them.</summary>
internal static class RequestSanitizer
{
    /// <summary>The room for the headers that the proxy adds to every request.</summary>
    private const int AddedHeaderCount = 5;

    [ThreadStatic]
    private static KeyValuePair<string, StringValues>[]? headerBuffer;

    /// <summary>
    /// Returns whether all parties agree on where the request body ends, which prevents request smuggling. Only
    /// <c>chunked</c> over HTTP/1.1 is accepted: HTTP/1.0 and HTTP/2 have no transfer codings, and a recipient cannot
    /// find the end of an unknown coding (RFC 9112, section 6.1; RFC 9113, section 8.2.2).
    /// </summary>
    public static bool HasUnambiguousFraming(Exchange exchange) => exchange.ReceivedHeaders.TransferEncoding switch
    {
        [] => true,
        [var coding] => exchange.Context.Request.Protocol == "HTTP/1.1"
            && string.Equals(coding, "chunked", StringComparison.OrdinalIgnoreCase),
        _ => false,
    };

    /// <summary>
    /// Creates the state of a new request. One pass measures the received headers and copies them to
    /// <see cref="Exchange.Headers"/>, without hop-by-hop, invalid and reserved headers or non-canonical names.
    /// </summary>
    public static Exchange CreateExchange(RequestChannel channel, TimeProvider time)
    {
        if (channel.Mask?.TakeTarget(channel.Request) is { } target)
            channel.Request.RawTarget = RequestTarget.EscapeNonAscii(Encoding.Latin1.GetString(target));
        var received = CopyToBuffer(channel.Request.Headers);
        var connectionOptions = ReadConnectionOptions(channel.Request.Headers.Connection);
        var headers = new RequestHeaders(received.Length + AddedHeaderCount);
        var bytes = HeaderMeter.MeasureRequestLine(channel.Request.RawTarget);
        var loopEntries = StringValues.Empty;
        List<RequestHeader>? underscoreHeaders = null;
        foreach (var (text, values) in received)
        {
            bytes += HeaderMeter.MeasureHeader(text, values);
            // The entries count even if the Connection header lists them, which a filter of the previous hop can cause.
            if (text.Equals(LoopDetection.HeaderName, StringComparison.OrdinalIgnoreCase))
                loopEntries = values;
            var name = HeaderName.Get(text);
            if (!name.IsAcceptedFromClients || connectionOptions?.Contains(text) == true)
                continue;
            // Kestrel has already merged the names that differ only in case.
            if (name.IsCanonical)
                headers.AddNew(new RequestHeader(name, TrimValues(values)));
            else if (!name.IsHandledByProxy)
                (underscoreHeaders ??= []).Add(new RequestHeader(name, TrimValues(values)));
        }

        return new Exchange(channel, time)
        {
            Headers = headers,
            HeaderBytes = bytes,
            LoopEntries = loopEntries,
            UnderscoreHeaders = underscoreHeaders,
        };
    }

    /// <summary>Returns the length that the request line and the received headers have in HTTP/1.1.</summary>
    public static long MeasureAsHttp1(Exchange exchange)
    {
        long length = exchange.Context.Request.Method.Length + exchange.RawTarget.Length + "  HTTP/1.1\r\n\r\n".Length;
        foreach (var (name, values) in CopyToBuffer(exchange.ReceivedHeaders))
        {
            foreach (var value in values)
                length += name.Length + ": \r\n".Length + (value?.Length ?? 0);
        }

        return length;
    }

    /// <summary>Applies the settings of the request's port, and adds the <see cref="ForwardedHeaders"/>.</summary>
    public static void Sanitize(Exchange exchange, GatewayPort port)
    {
        var headers = exchange.Headers;
        exchange.Upgrade = ProtocolUpgrade.Read(exchange);
        exchange.Upgrade?.SetRequestHeaders();
        var isTrusted = ForwardedHeaders.AreTrusted(exchange, port);
        if (port.ClientIPHeader is { } name && HeaderName.Get(name).IsAcceptedFromClients)
            headers[name] = isTrusted ? exchange.ReceivedHeaders[name] : default;
        ForwardedHeaders.Add(exchange);
        if (isTrusted)
        {
            var (chain, scheme) = ClientIPHeader.Read(exchange.ReceivedHeaders, port);
            ForwardedHeaders.AppendToChain(exchange, port, chain, scheme);
        }
    }

    /// <summary>
    /// Adds the <see cref="Exchange.UnderscoreHeaders"/> that a listener accepts. None replaces another spelling, and
    /// the filters that set or remove a header run later.
    /// </summary>
    public static void AddUnderscoreHeaders(Exchange exchange, GatewayPort port, GatewayListener listener)
    {
        if (exchange.UnderscoreHeaders is not { } headers)
            return;
        foreach (var (name, values, _) in headers)
        {
            // A trusted proxy overwrites only the exact spelling, and passes its client's other spellings through.
            if (HeaderNamePolicies.Accepts(port, listener, name.Text)
                && !CanonicalHeaderName.Comparer.Equals(name.Canonical, port.ClientIPHeader))
                exchange.Headers.TryAdd(name.Text, values);
        }
    }

    /// <summary>
    /// Removes the whitespace around values, which an HTTP/1.1 backend ignores. HTTP/2 forbids that whitespace
    /// (RFC 9113, section 8.2.1), but Kestrel accepts it.
    /// </summary>
    private static StringValues TrimValues(StringValues values)
    {
        if (values.Count == 1)
            return Trim(values[0]);
        return Array.ConvertAll(values.ToArray(), Trim);

        static string? Trim(string? value) =>
            value is [' ' or '\t', ..] or [.., ' ' or '\t'] ? value.Trim(' ', '\t') : value;
    }

    /// <summary>Returns the names that the <c>Connection</c> header lists, or null if it lists no header.</summary>
    private static IReadOnlySet<string>? ReadConnectionOptions(StringValues values) =>
        values is [] or ["keep-alive"] ? null : HeaderRules.ParseConnectionOptions(values);

    /// <summary>
    /// Copies the headers into a thread-local buffer, which avoids allocating an enumerator. The result is valid until
    /// the next call on the same thread.
    /// </summary>
    private static ReadOnlySpan<KeyValuePair<string, StringValues>> CopyToBuffer(IHeaderDictionary headers)
    {
        var count = headers.Count;
        if (headerBuffer is null || headerBuffer.Length <= count)
            headerBuffer = new KeyValuePair<string, StringValues>[2 * (count + 1)];
        headers.CopyTo(headerBuffer, 0);
        return headerBuffer.AsSpan(0, count);
    }
}
