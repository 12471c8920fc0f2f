using System.Diagnostics.Metrics;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Controller.Allocation;
using Clarion.Controller.Conditions;
using Clarion.Controller.StatusUpdates;
using Clarion.Health;
using Clarion.Inputs.Flows;
using Clarion.Ipam.Outcomes;
using Clarion.Model.Pools;

namespace Clarion.Controller;

/// <summary>
/// Registers the controller's metrics. Only the leader reports pool and Service metrics, so that they are not counted
/// twice.
/// </summary>
internal static class ControllerMetrics
{
    /// <param name="getServices">Returns all Services, or none if this controller is not the leader.</param>
    public static void RegisterUnannouncedGauge(Meter meter, Func<IEnumerable<Service>> getServices) =>
        meter.CreateObservableGauge(
            "clarion_services_unannounced",
            () => getServices().Select(service => HealthConditions.Read(service).Announced?.Reason)
                .OfType<string>()
                .CountBy(reason => reason).Select(count => new Measurement<long>(
                    count.Value, new KeyValuePair<string, object?>("reason", count.Key))),
            null, "Services with a load balancer IP that no node has announced for 10s.");

    /// <param name="getServices">Returns all Services, or none if this controller is not the leader.</param>
    public static void RegisterStableFlowsGauge(Meter meter, Func<IEnumerable<Service>> getServices) =>
        meter.CreateObservableGauge(
            "clarion_services_stable_flows_inactive",
            () => getServices().Select(service => FlowNodes.FindCondition(service.Status.Conditions))
                .Where(condition => condition is { Status: not ConditionTypes.True })
                .CountBy(condition => condition!.Reason ?? "").Select(count => new Measurement<long>(
                    count.Value, new KeyValuePair<string, object?>("reason", count.Key))),
            null, "Services that request stable flows, but whose StableFlows condition is not True.");

    /// <param name="getHealth">Returns the latest verdict, or null if this controller is not the leader.</param>
    public static void RegisterHealthGauge(Meter meter, Func<ClusterHealth?> getHealth) => meter.CreateObservableGauge(
        "clarion_address_health", () => (getHealth()?.Addresses.Values ?? []).Select(MeasureHealth), null,
        "1 for each load balancer IP, with its state (Announced, Unverified, Unknown, Degraded or Down) and reason.");

    /// <param name="getPools">Returns the active pools.</param>
    public static void RegisterAcknowledgmentGauge(Meter meter, Func<IEnumerable<AddressPool>> getPools) =>
        meter.CreateObservableGauge(
            "clarion_pool_acknowledged",
            () => getPools().SelectMany(pool => pool.Acknowledged, (pool, reason) => new Measurement<long>(
                1,
                new KeyValuePair<string, object?>("pool", pool.Name.Value),
                new KeyValuePair<string, object?>("reason", reason))),
            null, "1 for each reason code in the annotation clarion-lb.dev/acknowledge of a pool.");

    /// <param name="getStatistics">
    /// Returns the allocation statistics, or null if this controller is not the leader.
    /// </param>
    public static void Register(Meter meter, LeaderClient leaderClient, Func<AllocationStatistics?> getStatistics)
    {
        void AddPoolGauge(string name, string description, Func<PoolUsage, double> getValue) =>
            meter.CreateObservableGauge(
            $"metallb_allocator_{name}",
            () => (getStatistics()?.Pools.Values ?? []).Select(pool => new Measurement<double>(
                getValue(pool), new KeyValuePair<string, object?>("pool", pool.Pool.Value))), null, description);

        // Use double, as Prometheus does, because the sum for an IPv6 pool can overflow a long.
        AddPoolGauge("addresses_total", "Usable addresses in the pool.",
            pool => (double)pool.AssignedIPv4 + pool.AvailableIPv4 + pool.AssignedIPv6 + pool.AvailableIPv6);
        AddPoolGauge("ipv4_addresses_total", "Usable IPv4 addresses in the pool.",
            pool => (double)pool.AssignedIPv4 + pool.AvailableIPv4);
        AddPoolGauge("ipv6_addresses_total", "Usable IPv6 addresses in the pool.",
            pool => (double)pool.AssignedIPv6 + pool.AvailableIPv6);
        AddPoolGauge("addresses_in_use_total", "Addresses in the pool that are allocated to Services.",
            pool => (double)pool.AssignedIPv4 + pool.AssignedIPv6);
        AddPoolGauge("ipv4_addresses_in_use_total", "IPv4 addresses in the pool that are allocated to Services.",
            pool => pool.AssignedIPv4);
        AddPoolGauge("ipv6_addresses_in_use_total", "IPv6 addresses in the pool that are allocated to Services.",
            pool => pool.AssignedIPv6);
        meter.CreateObservableGauge(
            "clarion_services_waiting",
            () => getStatistics() is { } statistics
                ? [new Measurement<long>(statistics.WaitingCount)]
                : Array.Empty<Measurement<long>>(),
            null, "Services of type LoadBalancer that are waiting for a load balancer IP.");
        meter.CreateObservableGauge(
            "clarion_controller_leader", () => leaderClient.IsLeader ? 1L : 0, null,
            "1 if this controller is the leader, 0 if it is on standby.");
        meter.CreateObservableCounter(
            "clarion_duplicate_addresses_total", () => (long)(getStatistics()?.DuplicateCount ?? 0), null,
            "Duplicate load balancer IPs that this leader detected and removed from the second Service.");
        meter.CreateObservableCounter(
            "clarion_status_write_errors_total", () => leaderClient.FailureCount, null,
            "Failed status updates. Failed updates are retried.");
    }

    private static Measurement<long> MeasureHealth(AddressHealth verdict)
    {
        var cause = verdict.FindAlertCause();
        return new Measurement<long>(
            1,
            new KeyValuePair<string, object?>("ip", verdict.Address.ToString()),
            new KeyValuePair<string, object?>("service", (cause?.Service ?? verdict.Services[0]).ToString()),
            new KeyValuePair<string, object?>("state", verdict.State.ToString()),
            new KeyValuePair<string, object?>("reason", cause?.Code ?? ""));
    }
}
