using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Forwarding;

/// <summary>
/// Ends the loop that forms if a backend's name leads back to the Gateway through a router's NAT or a CDN. Each request
/// to such a backend gets one more entry in the <c>CDN-Loop</c> header (RFC 8586).
/// </summary>
/// <remarks>
/// Only <see cref="Exchange.LoopEntries"/> counts, because a tenant's filters can change the request's headers.
/// </remarks>
internal static class LoopDetection
{
    public const string HeaderName = "CDN-Loop";

    private const string Pseudonym = "clarion";

    /// <summary>The limit on entries. It is above 1, because the backend can be a Gateway in another cluster.</summary>
    private const int MaxHops = 4;

    public static readonly Failure Failure = new(
        FailureCause.RequestLoop,
        $"The request has already been forwarded to a DNS name {MaxHops} times, so the name leads back to a Gateway.");

    /// <summary>Returns whether a request to a backend must fail with <see cref="Failure"/>.</summary>
    public static bool IsLoop(EndpointPool pool, Exchange exchange) => pool.Dns is not null
        && exchange.LoopEntries.Sum(value => value.AsSpan().Count(Pseudonym.AsSpan())) >= MaxHops;

    /// <summary>Reverts the changes that filters have made to the entries of a request (RFC 8586, section 2).</summary>
    public static void RestoreEntries(Exchange exchange)
    {
        if (exchange.LoopEntries.Count > 0)
            exchange.Context.Request.Headers[HeaderName] = exchange.LoopEntries;
    }

    /// <summary>Adds an entry to a client's request before it is forwarded to a backend that has a DNS name.</summary>
    public static void AddHop(EndpointPool pool, Exchange exchange)
    {
        if (pool.Dns is not null)
            exchange.Context.Request.Headers[HeaderName] = StringValues.Concat(exchange.LoopEntries, Pseudonym);
    }

    /// <summary>Gives a subrequest the entries of the client's request and one more.</summary>
    public static void AddHop(EndpointPool pool, Exchange exchange, HttpRequestMessage subrequest)
    {
        if (pool.Dns is null)
            return;
        subrequest.Headers.Remove(HeaderName);
        subrequest.Headers.TryAddWithoutValidation(HeaderName, exchange.LoopEntries.Append(Pseudonym));
    }
}
