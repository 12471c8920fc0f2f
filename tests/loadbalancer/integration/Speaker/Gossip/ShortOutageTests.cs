using Clarion.Announcing.Gossip;
using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Membership;
using Clarion.Primitives;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>Tests the report about a node that returns shortly after a failover.</summary>
public sealed class ShortOutageTests(EmbeddedApiServerFixture api)
{
    private const string Address = "10.7.0.1";
    private const string SecondAddress = "10.7.0.2";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_node_that_returns_shortly_after_its_IPs_moved_gets_an_Event()
    {
        await using var cluster = await Cluster.StartAsync(
            await api.GetServerAsync(), Cancellation, "a", "b", "c", "d");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", Address);
        await cluster.CreateServiceAsync("shop", SecondAddress);
        var gossip = cluster.StartSpeaker("a").Gossip;
        var owner = cluster.GetNodeName("b");
        var rebootedOwner = cluster.GetNodeName("c");
        var idleNode = cluster.GetNodeName("d");
        gossip.SetOwner(Address, owner);
        gossip.SetOwner(SecondAddress, rebootedOwner);
        foreach (var node in new[] { idleNode, rebootedOwner, owner })
            gossip.SetMemberStatus(node, MemberStatus.Gone);
        await Eventually.WaitUntilAsync(
            "both IPs have failed over", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(gossip.Statistics.Takeovers[TakeoverCause.NodeGone] == 2), Cancellation);

        Revive(gossip, idleNode, TimeSpan.FromSeconds(4));
        Revive(gossip, rebootedOwner, TimeSpan.FromSeconds(60));
        Revive(gossip, owner, TimeSpan.FromSeconds(4));

        var query = new ListQuery(FieldSelector: "reason=shortOutage");
        var events = await Eventually.WaitUntilAsync(
            "the outage is reported", TimeSpan.FromSeconds(60),
            async token => (await cluster.Client.ListAsync(Kinds.Event, query, token)).ValueOrThrow.Items,
            items => items.Count > 0, Cancellation);
        var reported = Assert.Single(events);
        Assert.Equal(owner, reported.InvolvedObject.Name);
        Assert.Matches(@"only 4\.0s.*speaker\.failoverTime.*is 3s", reported.Message);
    }

    private static void Revive(FakeGossip gossip, string node, TimeSpan outage)
    {
        var pings = new PingStatistics();
        pings.RecordDeath(Instant.Zero);
        pings.RecordRecovery(Instant.Zero + outage);
        gossip.Statistics.Pings = gossip.Statistics.Pings.SetItem(new NodeName(node), pings);
        gossip.SetMemberStatus(node, MemberStatus.Present);
    }
}
