using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// The last filter of a rule's chain. It forwards the request to the selected backend and its mirrors.
/// </summary>
/// <param name="getSnapshot">Returns the active snapshot.</param>
internal sealed class ForwardFilter(RetryingForwarder forwarder, Func<ServedSnapshot> getSnapshot) : IFilter
{
    public Task InvokeAsync(Exchange exchange, FilterChain next) =>
        getSnapshot() == exchange.Route.Snapshot ? SendAsync(exchange) : ReviewAndSendAsync(exchange);

    /// <summary>
    /// Repeats the review of a change on the thread pool, because the change may have arrived before the request had a
    /// rule to check.
    /// </summary>
    private async Task ReviewAndSendAsync(Exchange exchange)
    {
        var backend = exchange.Backend!;
        if (!backend.Endpoints.TryCatchUp(getSnapshot().GetEndpoints(backend.Name), exchange.Time))
            exchange.Fail(Failure.BackendRemoved);
        else if (await Task.Run(() => new AccessReview(getSnapshot()).IsAllowed(exchange)))
            await SendAsync(exchange);
        else
            exchange.Fail(Failure.AccessRevoked);
    }

    private Task SendAsync(Exchange exchange)
    {
        LoopDetection.RestoreEntries(exchange);
        return forwarder.ForwardAsync(exchange, exchange.Rule!, exchange.Backend!);
    }
}
