using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>
/// Precedes the logins, and counts the requests that they refuse by address, against the rate limits that follow them.
/// </summary>
internal sealed class RejectedRequestFilter(RateLimitFilter limits) : IFilter
{
    private readonly Func<Exchange, bool> limit = limits.TryLimitRejected;

    public async Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var authentication = exchange.BeginAuthentication();
        authentication.RejectionLimit = limit;
        await next.RunAsync(exchange);
        if (!exchange.IsResponseCommitted && !exchange.IsAborted)
            authentication.TryLimitRejection(exchange);
    }
}
