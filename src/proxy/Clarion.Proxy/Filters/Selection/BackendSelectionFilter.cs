using Clarion.Proxy.Backends;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Selects one of the rule's backends by session or by weight, and acquires capacity for it. Later filters find the
/// result in <see cref="Exchange.SelectedBackend"/>.
/// </summary>
internal sealed class BackendSelectionFilter(HttpRule rule, RequestAdmission admission) : IFilter
{
    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var sessionBackend = rule.Session is null ? null
            : StickySessions.Resume(exchange, exchange.Snapshot, rule, rule.Session);
        var loginBackend = exchange.Downstream.Logins?.FindBackend(exchange, rule);
        var backend = sessionBackend ?? loginBackend ?? WeightedPicker.Choose(rule.Backends);
        if (rule.FallbackBackend is { } fallback && backend is not null && HasNoEndpoints(exchange, backend))
            backend = fallback;
        if (backend?.Name is null)
        {
            // gRPC clients map 503 to UNAVAILABLE.
            var status = rule.IsGrpc
                ? StatusCodes.Status503ServiceUnavailable
                : StatusCodes.Status500InternalServerError;
            return exchange.RejectAsync(status, LocalReplyReason.NoBackend);
        }

        exchange.SelectedBackend = backend;
        exchange.Backend = backend.Name;
        return admission.TryAdmit(exchange, rule, backend) ? next.RunAsync(exchange) : Task.CompletedTask;
    }

    /// <summary>A backend that is given by DNS name may still be waiting for its addresses.</summary>
    private static bool HasNoEndpoints(Exchange exchange, WeightedBackend backend) =>
        backend.Name is null || exchange.Snapshot.GetEndpoints(backend.Name) is { Dns: null, Endpoints: [] };
}
