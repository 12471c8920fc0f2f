using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>The connection limits of all policies that apply to a request or to a TLS or TCP connection.</summary>
internal sealed class ConnectionLimits(
    List<(ConnectionLimitRule Rule, LimitSubject Subject, ConcurrencyCounters Counters)> limits)
{
    /// <param name="rule">The HTTP rule, or null.</param>
    /// <param name="stage">The stage of the limits, or null for a TLS or TCP connection, which has no login.</param>
    /// <returns>The limits, or null if no policy has one.</returns>
    public static ConnectionLimits? Create(
        EffectivePolicy policy, AccessState state, HttpRule? rule = null, LimitStage? stage = null)
    {
        if (policy.Policies.IsEmpty)
            return null;
        List<(ConnectionLimitRule, LimitSubject, ConcurrencyCounters)> limits =
        [
            .. from entry in policy.GetAll(entry => entry.ConnectionLimit)
               let subject = LimitSubject.Create(entry.Value.Key, policy, rule)
               where stage is null || subject.Stage == stage
               select (entry.Value, subject, state.GetConcurrencyCounters(entry.Name, entry.Value)),
        ];
        return limits.Count > 0 ? new ConnectionLimits(limits) : null;
    }

    /// <summary>Counts a request or connection against all limits, or against none if one is reached.</summary>
    /// <param name="exchange">The request, or null for a TLS or TCP connection.</param>
    public Reservation Reserve(ClientAddress address, Exchange? exchange)
    {
        var leases = new List<ConcurrencyCounters.Slot>(limits.Count);
        foreach (var (rule, subject, counters) in limits)
        {
            if (subject.Identify(address, exchange) is not { } client)
                continue;
            if (counters.TryAcquire(client, rule.Max) is not { } lease)
            {
                Release(leases);
                return new Reservation(leases, rule);
            }

            leases.Add(lease);
        }

        return new Reservation(leases, null);
    }

    private static void Release(List<ConcurrencyCounters.Slot> leases)
    {
        foreach (var lease in leases)
            lease.Counters.Release(lease);
        leases.Clear();
    }

    /// <summary>The result of <see cref="Reserve"/>. Dispose it when the request or connection has ended.</summary>
    /// <param name="ReachedLimit">The limit that rejects the client, or null if the client is allowed.</param>
    internal readonly record struct Reservation(
        List<ConcurrencyCounters.Slot> Leases, ConnectionLimitRule? ReachedLimit) : IDisposable
    {
        public void Dispose() => Release(Leases);
    }
}
