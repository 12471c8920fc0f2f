using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Reasons;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>Builds the outcome of a Service, including its new record, and emits the outcome if it changed.</summary>
internal sealed class OutcomePublisher(PoolTable pools, MissingPoolTracker missingPools)
{
    /// <summary>Gets or sets the outbox that receives outcomes. The allocator sets it for each event.</summary>
    public Outbox<AllocationOutcome> Outbox { get; set; } = new();

    public void Publish(ServiceState service, AllocationReason reason, string? detail = null, string? fix = null)
    {
        var pool = service.Addresses.Count > 0 ? service.Pool : null;
        var outcome = new AllocationOutcome(service.Name, service.Addresses, pool, reason, detail)
        {
            Fix = fix,
            LastLoss = service.LastLoss,
            RequestError = reason == AllocationReason.InvalidRequest ? service.Request.Error : null,
            ForeignRequestMismatch = DescribeMismatch(service),
            Record = CreateRecord(service),
            KeepsIngress = !missingPools.HasSeenPool && service.LastLoss is null,
        };
        if (outcome == service.Outcome)
            return;
        service.Outcome = outcome;
        Outbox.Add(outcome);
    }

    private static Diagnostic? DescribeMismatch(ServiceState service)
    {
        if (service.DeclaredRequest.ForeignRequest is not { } foreign || service.Addresses.Count == 0)
            return null;
        var held = service.Addresses;
        return foreign.DescribeMismatch(
            service.DeclaredRequest, held.Count == 1 ? [held.First] : [held.First, held.Second]);
    }

    /// <summary>
    /// Adds the current addresses to the record. An address outside all pools does not replace a recorded one, because
    /// another controller may have written it to the status.
    /// </summary>
    private AddressRecord CreateRecord(ServiceState service)
    {
        var record = service.Record;
        for (var i = 0; i < service.Addresses.Count; i++)
        {
            var address = service.Addresses[i];
            var isInPool = pools.Find(address) is not null || pools.IsFrozen(address, service.Pool);
            if (isInPool || record.Find(address.Family) is null)
                record = record.With(address) with { Pool = service.Pool ?? record.Pool };
        }

        return record;
    }
}
