using System.Net;
using Clarion.Gateway.Proxy.Accepting;
using Clarion.Routing.Matching;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>What proxies say of a client. Only those that a Gateway trusts are believed.</summary>
internal static class ForwardedHeaders
{
    private const string For = "X-Forwarded-For";
    private const string Proto = "X-Forwarded-Proto";
    private const string Host = "X-Forwarded-Host";

    public static bool Include(string name) => name.StartsWith("X-Forwarded-", StringComparison.OrdinalIgnoreCase)
        || name.Equals("Forwarded", StringComparison.OrdinalIgnoreCase)
        || name.Equals("X-Real-IP", StringComparison.OrdinalIgnoreCase);

    /// <summary>Those that all proxies write. Others they may pass on as their clients wrote them.</summary>
    public static bool IsBelieved(string name) =>
        name.Equals(For, StringComparison.OrdinalIgnoreCase) || name.Equals(Proto, StringComparison.OrdinalIgnoreCase);

    /// <summary>Says what this proxy has seen, of a request that has none of them.</summary>
    public static void Set(Exchange exchange)
    {
        var request = exchange.Context.Request;
        var headers = request.Headers;
        (headers[For], headers[Proto], headers[Host]) = (exchange.Downstream.Peer.Text, request.Scheme, headers.Host);
    }

    /// <summary>Believes what a trusted proxy says, and adds to it.</summary>
    public static void Extend(Exchange exchange)
    {
        var request = exchange.Context.Request;
        var (headers, peer) = (request.Headers, exchange.Downstream.Peer.Text);
        var chain = headers[For].ToString();
        exchange.Client = FindClient(chain, exchange.Port.TrustedProxies ?? []);
        headers[For] = chain.Length == 0 ? peer : $"{chain}, {peer}";
        if (headers[Proto] == "https")
            request.Scheme = "https";
        headers.TryAdd(Proto, request.Scheme);
        headers[Host] = headers.Host;
    }

    /// <summary>The last one that is not trusted: what stands before it, it may have written itself.</summary>
    private static ClientAddress? FindClient(ReadOnlySpan<char> chain, IReadOnlyList<Prefix> trusted)
    {
        while (chain.Length > 0)
        {
            var comma = chain.LastIndexOf(',');
            // Somebody unknown must not pass for the proxy that speaks of it.
            var address = IPEndPoint.TryParse(chain[(comma + 1)..].Trim(), out var hop) ? hop.Address : IPAddress.Any;
            if (comma <= 0 || !SourceRanges.Admit(trusted, address))
                return new(address);
            chain = chain[..comma];
        }

        return null;
    }
}
