using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Filters;

/// <summary>The last filter for a request that matches no rule. It responds with 404.</summary>
internal sealed class NoRouteFilter : IFilter
{
    public Task InvokeAsync(Exchange exchange, FilterChain next) => exchange.FailAsync(Failure.NoRoute);
}
