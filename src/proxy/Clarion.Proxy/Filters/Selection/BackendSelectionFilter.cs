using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Selects one of the rule's backends by session or by weight, and acquires capacity for it. Later filters find the
/// result in <see cref="Exchange.SelectedBackend"/>.
/// </summary>
internal sealed class BackendSelectionFilter(RequestRoute route, ServedSnapshot snapshot, RequestAdmission admission)
    : IFilter
{
    private readonly HttpRule rule = route.Rule!;

    /// <summary>The rule's backends, which are looked up once for the snapshot.</summary>
    private readonly (WeightedBackend Backend, EndpointPool Endpoints, Upstream Upstream)[] resolved =
    [
        .. from backend in route.Rule!.Backends.Append(route.Rule.FallbackBackend)
           where backend?.Name is not null
           select (backend, snapshot.GetEndpoints(backend.Name!), snapshot.GetUpstream(backend.Name!, route.Port)),
    ];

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
            var status = rule.IsGrpc ? StatusCodes.Status503ServiceUnavailable : Failure.NoBackend.Status;
            exchange.SetLocalReply(Failure.NoBackend, status);
            return Task.CompletedTask;
        }

        exchange.SelectedBackend = backend;
        exchange.Backend = backend.Name;
        var index = 0;
        while (resolved[index].Backend.Name != backend.Name)
            index++;
        (_, exchange.Endpoints, exchange.Upstream) = resolved[index];
        return admission.TryAdmit(exchange, rule, backend) ? next.RunAsync(exchange) : Task.CompletedTask;
    }

    /// <summary>A backend that is given by DNS name may still be waiting for its addresses.</summary>
    private static bool HasNoEndpoints(Exchange exchange, WeightedBackend backend) =>
        backend.Name is null || exchange.Snapshot.GetEndpoints(backend.Name) is { Dns: null, Endpoints: [] };
}
