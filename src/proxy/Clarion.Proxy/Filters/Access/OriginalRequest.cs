using Clarion.Proxy.Exchanges;
using Clarion.Routing.Matching;

namespace Clarion.Proxy.Filters.Access;

/// <summary>A request with the headers of its client, which filters may have changed or removed since.</summary>
internal sealed class OriginalRequest(Exchange exchange)
    : CanonicalRequest(exchange.RoutableRequest.Method, exchange.Host, exchange.RoutableRequest.Target)
{
    public override bool IsGrpc => exchange.RoutableRequest.IsGrpc;

    public override bool IsGrpcWeb => exchange.RoutableRequest.IsGrpcWeb;

    /// <summary>The proxy and the listener's authorization servers add headers that can select a rule.</summary>
    public override string? GetHeader(string name) => exchange.ReceivedHeaders.TryGetValue(name, out var values)
        ? values.ToString()
        : exchange.RoutableRequest.GetHeader(name);
}
