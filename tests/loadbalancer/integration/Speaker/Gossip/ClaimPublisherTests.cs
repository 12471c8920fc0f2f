using Clarion.Announcing.Gossip;
using Clarion.Membership;
using Clarion.Placement.Ownership;
using Clarion.Primitives;
using Clarion.Speaker.Gossip;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Gossip;

public sealed class ClaimPublisherTests
{
    private const string Address = "10.7.0.1";

    [Fact]
    public void Claim_that_is_repeated_before_the_gossip_thread_applies_it_counts_as_one_takeover()
    {
        var gossip = new FakeGossip();
        var publisher = new ClaimPublisher(gossip, NullLogger.Instance);
        var takeover = OwnershipChanges.None with
        {
            Claimed = [new ClaimedAddress(IpAddress.ParseOrThrow(Address), new NodeName("b"))],
        };
        gossip.SetOwner(Address, "b");
        gossip.SetMemberStatus("b", MemberStatus.Gone);

        publisher.Publish(takeover, gossip.State, gossip.Owners);
        publisher.Publish(takeover, gossip.State, gossip.Owners);
        Assert.Equal(1, gossip.Statistics.Takeovers[TakeoverCause.NodeGone]);

        gossip.SetOwner(Address, "a");
        publisher.Publish(OwnershipChanges.None, gossip.State, gossip.Owners);
        gossip.SetOwner(Address, "b");
        publisher.Publish(takeover, gossip.State, gossip.Owners);
        Assert.Equal(2, gossip.Statistics.Takeovers[TakeoverCause.NodeGone]);
    }
}
