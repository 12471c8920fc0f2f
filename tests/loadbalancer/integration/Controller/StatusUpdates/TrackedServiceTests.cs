using Clarion.Api.Core;
using Clarion.Controller.StatusUpdates;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

/// <summary>
/// Tests how <see cref="TrackedService"/> handles late watch events and other writers of the Service status.
/// </summary>
public sealed class TrackedServiceTests
{
    private static readonly ServiceName Name = new("shop", "web");

    private readonly TrackedService tracked = new(CreateService("1")) { Outcome = CreateOutcome("a") };
    private Instant now = Instant.Zero + TimeSpan.FromHours(1);

    [Fact]
    public void Newest_version_is_the_last_write_response_until_the_watch_catches_up()
    {
        SimulateWrite("1", "2");
        SimulateWrite("2", "3");
        Assert.Equal("3", tracked.Latest.Metadata.ResourceVersion);
        tracked.OnServiceUpdated(CreateService("2"));
        Assert.Equal("3", tracked.Latest.Metadata.ResourceVersion);
        tracked.OnServiceUpdated(CreateService("4"));
        Assert.Equal("4", tracked.Latest.Metadata.ResourceVersion);
        tracked.OnServiceUpdated(CreateService("2"));
        Assert.Equal("2", tracked.Latest.Metadata.ResourceVersion);
    }

    [Fact]
    public void Watch_event_received_during_a_write_takes_precedence_over_the_write_response()
    {
        tracked.OnServiceUpdated(CreateService("3"));
        SimulateWrite("1", "2");
        Assert.Equal("3", tracked.Latest.Metadata.ResourceVersion);
    }

    [Fact]
    public void Reverted_write_backs_off_exponentially_until_a_write_persists()
    {
        Assert.False(tracked.ShouldBackOff(now, out _));
        foreach (var backoffMilliseconds in new[] { 200, 400, 800 })
        {
            SimulateWrite("1", "2");
            Assert.True(tracked.ShouldBackOff(now, out var isNew));
            Assert.True(isNew);
            Assert.Equal(now + TimeSpan.FromMilliseconds(backoffMilliseconds), tracked.BackoffUntil);
            Assert.True(tracked.ShouldBackOff(now, out isNew));
            Assert.False(isNew);
            now = tracked.BackoffUntil!.Value;
            Assert.False(tracked.ShouldBackOff(now, out _));
        }

        SimulateWrite("1", "2");
        now += TimeSpan.FromSeconds(10);
        Assert.False(tracked.ShouldBackOff(now, out _));
        Assert.Equal(0, tracked.RevertCount);
    }

    [Fact]
    public void Changed_outcome_is_written_without_backoff()
    {
        SimulateWrite("1", "2");
        Assert.True(tracked.ShouldBackOff(now, out _));
        tracked.Outcome = CreateOutcome("b");
        Assert.False(tracked.ShouldBackOff(now, out _));
    }

    private void SimulateWrite(string sentVersion, string returnedVersion)
    {
        var write = new ServiceStatusWrite(
            CreateService(sentVersion), tracked.Outcome!.Value, new DesiredServiceStatus(null, null, null));
        tracked.OnWriteSucceeded(write, CreateService(returnedVersion), now);
    }

    private static AllocationOutcome CreateOutcome(string detail) =>
        new AllocationOutcome(Name, AddressPair.None, null, AllocationReason.PoolExhausted, detail);

    private static Service CreateService(string version) => new()
    {
        Metadata = new Api.Meta.ObjectMeta { Name = Name.Name, Uid = "u", ResourceVersion = version },
    };
}
