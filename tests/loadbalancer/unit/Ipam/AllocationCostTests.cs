using Clarion.Ipam;
using Clarion.Ipam.Outcomes;
using Clarion.Primitives;
using Clarion.Primitives.Selectors;

namespace Clarion.Tests.Unit.Ipam;

public sealed class AllocationCostTests
{
    [Fact]
    public void Assigning_and_releasing_addresses_does_not_allocate_after_warm_up()
    {
        const int ServiceCount = 2_000;
        var allocator = new Allocator(Cluster.GracePeriod);
        var outbox = new Outbox<AllocationOutcome>();
        allocator.Handle(
            new ConfigurationChanged(new() { Pools = [Cluster.CreatePool("p", "10.0.0.0/16")] }), default, outbox);
        allocator.Handle(new NamespaceChanged("shop", LabelSet.Empty), default, outbox);
        allocator.Handle(new Synced(), default, outbox);
        var requests = Enumerable.Range(0, ServiceCount).Select(i => Cluster.CreateRequest($"s{i}")).ToArray();
        AllocatorEvent[] assignEvents = [.. requests.Select(request => new ServiceChanged(request))];
        AllocatorEvent[] releaseEvents =
            [.. requests.Select(request => new ServiceChanged(request with { IsLoadBalancer = false }))];
        // Release every second address first, so that the free addresses are fragmented into many intervals.
        AllocatorEvent[] scatteredReleaseEvents =
            [.. releaseEvents.Where((_, i) => i % 2 == 0), .. releaseEvents.Where((_, i) => i % 2 == 1)];
        AllocatorEvent[] round = [.. assignEvents, .. scatteredReleaseEvents];

        Allocations.AssertNone(() => Run(allocator, outbox, round));
        Assert.Equal(0, allocator.AddressCount);
    }

    private static void Run(Allocator allocator, Outbox<AllocationOutcome> outbox, AllocatorEvent[] events)
    {
        foreach (var input in events)
        {
            outbox.Clear();
            allocator.Handle(input, default, outbox);
        }
    }
}
