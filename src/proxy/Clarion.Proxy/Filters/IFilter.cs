using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters;

/// <summary>
/// One step in the processing of a request. A filter either continues the chain or sets a response and returns.
/// </summary>
/// <remarks>
/// Concurrent requests share a filter, and each snapshot creates it again. State that must outlast a snapshot, and
/// anything that is expensive to create, belongs to a service of <see cref="FilterPipeline"/>. Filters run on socket
/// threads, so they must not block or compute for long.
/// </remarks>
internal interface IFilter
{
    /// <param name="next">The remaining filters. Its task completes when the response is complete.</param>
    Task InvokeAsync(Exchange exchange, FilterChain next);
}
