using Clarion.Proxy.Backends;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Selects one of the rule's backends by session or by weight, and acquires capacity for it. Later filters find the
/// result in <see cref="Exchange.Backend"/>.
/// </summary>
internal sealed class BackendSelectionFilter(RequestRoute route, RequestAdmission admission) : IFilter
{
    private readonly HttpRule rule = route.Rule!;

    /// <summary>The rule's backends, which are looked up once for the snapshot.</summary>
    private readonly ResolvedBackend[] resolved =
    [
        .. from backend in route.Rule!.Backends.Append(route.Rule.FallbackBackend)
           where backend?.Name is not null
           select new ResolvedBackend(
               backend, route.Snapshot.GetEndpoints(backend.Name!), route.GetUpstream(backend.Name!)),
    ];

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var sessionBackend = rule.Session is null ? null
            : StickySessions.Resume(exchange, route.Snapshot, rule, rule.Session);
        var loginBackend = exchange.Downstream.Logins?.FindBackend(exchange, rule);
        var backend = sessionBackend ?? loginBackend ?? WeightedPicker.Choose(rule.Backends);
        if (rule.FallbackBackend is { } fallback && backend is not null && HasNoEndpoints(backend))
            backend = fallback;
        if (backend?.Name is null)
        {
            // gRPC clients map 503 to UNAVAILABLE.
            var status = rule.IsGrpc ? StatusCodes.Status503ServiceUnavailable : Failure.NoBackend.Status;
            exchange.SetLocalReply(Failure.NoBackend, status);
            return Task.CompletedTask;
        }

        // Two entries of a rule can name the same backend, with different filters and authorization servers.
        var index = 0;
        while (!ReferenceEquals(resolved[index].Reference, backend))
            index++;
        exchange.Backend = resolved[index];
        return admission.TryAdmit(exchange, rule, resolved[index]) ? next.RunAsync(exchange) : Task.CompletedTask;
    }

    /// <summary>A backend that is given by DNS name may still be waiting for its addresses.</summary>
    private bool HasNoEndpoints(WeightedBackend backend) =>
        backend.Name is null || route.Snapshot.GetEndpoints(backend.Name) is { Dns: null, Endpoints: [] };
}
