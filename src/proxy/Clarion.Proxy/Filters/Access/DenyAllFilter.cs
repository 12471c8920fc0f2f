using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Fails closed: rejects every request with 500 while an access control cannot be enforced.</summary>
internal sealed class DenyAllFilter : IFilter
{
    public static DenyAllFilter? Create(LocalResponses responses) => responses.DeniesAll ? new DenyAllFilter() : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next) => exchange.FailAsync(Failure.InvalidPolicy);
}
