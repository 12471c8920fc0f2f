using Clarion.Announcing.Layer2;
using Clarion.Model.Services;
using Clarion.Neighbors.Interfaces;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Layer2;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Speaker.Layer2;

/// <summary>Tests the content and the size limits of a speaker's layer 2 view.</summary>
public sealed class Layer2ViewBuilderTests
{
    private static readonly IpAddress Address = IpAddress.ParseOrThrow("10.7.0.1");

    [Fact]
    public void View_lists_rejected_interfaces_with_their_reason_and_counts_those_beyond_the_limit()
    {
        var rejected = Enumerable.Range(0, Layer2ViewBuilder.MaxUnusableInterfaces + 3)
            .Select(number => new UnusableInterface($"veth{number}", InterfaceVerdict.Excluded));
        var announcer = AnnouncerView.Empty with
        {
            UnusableInterfaces = [.. rejected],
            Outcomes = AnnouncerView.Empty.Outcomes.SetItem(
                Address,
                new AnnouncementOutcome(Address, ["eth0"], [new UnusableInterface("eth9", InterfaceVerdict.Missing)])),
        };
        var view = Layer2ViewBuilder.Build(announcer, LocalAnnouncements.None);
        Assert.Equal(Layer2ViewBuilder.MaxUnusableInterfaces, view.UnusableInterfaces.Count);
        Assert.Equal(3, view.OmittedCount);
        var missing = Assert.Single(view.Addresses[0].UnusableInterfaces);
        Assert.Equal(("eth9", "Missing"), (missing.Name, missing.Verdict));
    }

    [Fact]
    public void Decision_log_keeps_only_the_newest_decisions()
    {
        var log = new DecisionLog(new ManualTime());
        for (var i = 0; i <= DecisionLog.Capacity; i++)
            log.Add(
                new Placement.Layer2.ServicePlacement(
                    new ServiceName("shop", $"s{i}"), null, PlacementReason.NoEndpoints));
        Assert.Equal(DecisionLog.Capacity, log.Entries.Length);
        Assert.Equal($"shop/s{DecisionLog.Capacity}", log.Entries[0].Service);
        Assert.Equal("shop/s1", log.Entries[^1].Service);
    }
}
