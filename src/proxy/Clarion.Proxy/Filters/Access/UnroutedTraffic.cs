using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Ends the requests and relayed connections that no rule has served for <see cref="ClientConnections.GracePeriod"/>.
/// The delay lets transfers finish, and lets a deployment tool delete a route and create it again. It is thread-safe.
/// </summary>
internal sealed class UnroutedTraffic : IDisposable
{
    /// <summary>
    /// The longest time between two reviews. A request that is still waiting for its authorization or its body when a
    /// snapshot arrives is found by a later review.
    /// </summary>
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(30);

    private readonly ClientConnections connections;
    private readonly Func<ServedSnapshot> getSnapshot;
    private readonly TimeProvider time;
    private readonly ITimer timer;
    private readonly Lock gate = new();

    /// <summary>The timestamp at which each request or connection lost its rule. The capacity bounds it.</summary>
    private Dictionary<object, long> unroutedSince = [];

    /// <param name="getSnapshot">Returns the active snapshot.</param>
    public UnroutedTraffic(ClientConnections connections, Func<ServedSnapshot> getSnapshot, TimeProvider time)
    {
        this.connections = connections;
        this.getSnapshot = getSnapshot;
        this.time = time;
        timer = time.CreateTimer(_ => Review(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Checks all traffic against the active snapshot, and schedules the next review.</summary>
    public void Review()
    {
        lock (gate)
        {
            var snapshot = getSnapshot();
            var now = time.GetTimestamp();
            var previous = unroutedSince;
            var delay = MaxInterval;
            unroutedSince = [];
            Action<IRequestInFlight> reviewRequest = request =>
            {
                if (request is Exchange { EndpointAddress: not null, IsAborted: false } exchange
                    && !RouteReview.IsServed(exchange, snapshot) && HasExpired(exchange))
                    exchange.Abort(Failure.RouteRemoved);
            };
            foreach (var connection in connections.All)
            {
                if (connection.HasRequests)
                    connection.VisitRequests(reviewRequest);
                else if (connection.RelayRoute is { } route
                    && !RouteReview.IsServed(connection.Grant!, route, snapshot) && HasExpired(connection))
                    connection.Close(CloseReason.RouteRemoved);
            }

            timer.Change(delay, Timeout.InfiniteTimeSpan);

            // Starts or continues the grace period.
            bool HasExpired(object traffic)
            {
                var since = previous.GetValueOrDefault(traffic, now);
                var remaining = ClientConnections.GracePeriod - time.GetElapsedTime(since, now);
                if (remaining <= TimeSpan.Zero)
                    return true;
                unroutedSince[traffic] = since;
                delay = remaining < delay ? remaining : delay;
                return false;
            }
        }
    }

    public void Dispose() => timer.Dispose();
}
