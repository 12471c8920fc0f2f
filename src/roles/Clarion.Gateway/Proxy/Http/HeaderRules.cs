using System.Buffers;
using System.Collections.Frozen;
using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>What becomes of headers on their way through.</summary>
internal static class HeaderRules
{
    /// <summary>RFC 9110 section 5.6.2.</summary>
    private static readonly SearchValues<char> OfNames = SearchValues.Create(
        "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>They belong to one connection alone (RFC 9110 section 7.6.1).</summary>
    private static readonly FrozenSet<string> HopByHop = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Connection", "Keep-Alive", "Proxy-Connection", "Proxy-Authenticate", "Proxy-Authorization", "TE", "Trailer",
        "Transfer-Encoding", "Upgrade");

    /// <summary>Of a message without a <c>Connection</c> header.</summary>
    public static readonly IReadOnlySet<string> NoneNamed = ImmutableHashSet<string>.Empty;

    [ThreadStatic]
    private static KeyValuePair<string, StringValues>[]? listed;

    /// <summary>Headers of a message that are passed on.</summary>
    /// <param name="connection">What its <c>Connection</c> header names.</param>
    public static bool IsPassedOn(string name, IReadOnlySet<string> connection) =>
        !HopByHop.Contains(name) && (connection == NoneNamed || !connection.Contains(name));

    /// <summary>
    /// Whether an authorization server may see and change it: it says neither where a message goes nor where it ends.
    /// </summary>
    public static bool IsOfMessage(string name) => !HopByHop.Contains(name) && IsName(name) && name[0] != ':'
        && !name.Equals("Host", StringComparison.OrdinalIgnoreCase)
        && !name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase);

    /// <summary>Tells the client something beside what a pod answers; cookies stand beside the pod's own.</summary>
    public static void AddToAnswer(HttpContext context, string name, string?[] values) =>
        context.Response.OnStarting(() =>
        {
            var headers = context.Response.Headers;
            headers[name] = IsCookie(name) ? new([.. headers.SetCookie, .. values]) : new(values);
            return Task.CompletedTask;
        });

    /// <summary>The names in a <c>Connection</c> header. It cannot take away whom a request is for.</summary>
    public static IReadOnlySet<string> NamedIn(IEnumerable<string?> connection) => connection
        .SelectMany(value => (value ?? "").Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        .Where(name => !name.Equals("Host", StringComparison.OrdinalIgnoreCase))
        .ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Whether its body ends where everybody believes: HTTP/1.0 and 2 have no transfer codings, and whoever does not
    /// know one does not see the end (RFC 9112 section 6.1, RFC 9113 section 8.2.2).
    /// </summary>
    public static bool HasClearEnd(HttpRequest request) => request.Headers.TransferEncoding.Count == 0
        || (request.Protocol == "HTTP/1.1" && string.Equals(
            request.Headers.TransferEncoding, "chunked", StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Takes out of a request what is for this connection alone, and says itself what only a proxy may say of a client.
    /// </summary>
    public static void Prepare(Exchange exchange)
    {
        var headers = exchange.Context.Request.Headers;
        exchange.IsWebSocket = WebSocketRelay.IsWanted(exchange.Context);
        var isTrusted = exchange.Port.TrustedProxies is { } all
            && SourceRanges.Admit(all, exchange.Downstream.Peer.Value);
        var connection = headers.Connection is [] or ["keep-alive"] ? NoneNamed : NamedIn(headers.Connection);
        foreach (var (name, _) in ListOf(headers))
        {
            var plain = Plain(name);
            if (!IsPassedOn(name, connection) || !IsName(name)
                || (ForwardedHeaders.Include(plain) && !(isTrusted && ForwardedHeaders.IsBelieved(name)))
                // What Kestrel makes of a length beside chunks.
                || plain.Equals("X-Content-Length", StringComparison.OrdinalIgnoreCase))
                headers.Remove(name);
        }

        if (exchange.IsWebSocket)
            WebSocketRelay.Ask(headers);
        if (isTrusted)
            ForwardedHeaders.Extend(exchange);
        else
            ForwardedHeaders.Set(exchange);
    }

    /// <summary>A copy that allocates nothing, as an enumerator would; good until this thread asks again.</summary>
    public static ReadOnlySpan<KeyValuePair<string, StringValues>> ListOf(IHeaderDictionary headers)
    {
        var count = headers.Count;
        if (listed is null || listed.Length <= count)
            listed = new KeyValuePair<string, StringValues>[2 * (count + 1)];
        headers.CopyTo(listed, 0);
        return listed.AsSpan(0, count);
    }

    /// <summary>
    /// Over HTTP/2 a name may hold what over HTTP/1.1 would begin another line, and another request (RFC 9113 section
    /// 10.3).
    /// </summary>
    private static bool IsName(string name) => name[0] == ':' || !name.AsSpan().ContainsAnyExcept(OfNames);

    private static bool IsCookie(string name) => name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase);

    /// <summary>As some backends read it: for them an underscore is a dash.</summary>
    public static string Plain(string name) =>
        name.Contains('_', StringComparison.Ordinal) ? name.Replace('_', '-') : name;

    /// <summary>Does what a filter says.</summary>
    public static void Apply(HttpHeaderFilter? filter, IHeaderDictionary headers)
    {
        foreach (var header in filter?.Set ?? [])
            headers[header.Name] = header.Value;
        foreach (var header in filter?.Add ?? [])
        {
            var before = headers[header.Name];
            // Cookies may hold commas (RFC 6265 section 3).
            headers[header.Name] = before.Count == 0 || IsCookie(header.Name)
                ? StringValues.Concat(before, header.Value) : $"{string.Join(',', [.. before])},{header.Value}";
        }

        foreach (var name in filter?.Remove ?? [])
            headers.Remove(name);
    }
}
