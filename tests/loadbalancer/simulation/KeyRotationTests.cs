using Clarion.Membership;
using Clarion.Membership.Claims;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies that the claims of an attacker who held the gossip key have no lasting effect.</summary>
public sealed class KeyRotationTests
{
    private const long MillisPerYear = 365L * 24 * 60 * 60 * 1_000;

    /// <summary>The clock of the second node, which is the furthest ahead, at the start of the simulation.</summary>
    private const long LatestClock = 1_800_000_000_000 + 2_209_000_000_000 + 1_000_000;

    private static readonly NodeName Attacker = new("attacker");
    private static readonly IpAddress UnusedAddress = IpAddress.ParseOrThrow("192.0.2.1");

    private readonly VirtualCluster cluster = new(seed: 1, nodeCount: 3, addressCount: 6);

    [Theory]
    [InlineData(1L << 62)]
    [InlineData((1L << 62) - 1)]
    [InlineData(long.MaxValue)]
    [InlineData(LatestClock + (1_000 * MillisPerYear))]
    [InlineData(LatestClock + (900 * MillisPerYear))]
    [InlineData(LatestClock + (100 * MillisPerYear))]
    public void Failover_is_permanent_after_a_key_rotation_whatever_epoch_was_claimed(long epoch)
    {
        cluster.Start();
        var address = IpAddress.ParseOrThrow(cluster.Addresses[0]);
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        SendClaims(new Claim(address, owner.Name, epoch), new Claim(UnusedAddress, Attacker, epoch));
        foreach (var node in cluster.Nodes)
        {
            node.Handle(new MembershipInput.KeysChanged());
            cluster.Run(2);
        }

        Assert.Equal(owner, cluster.GetOwner(cluster.Addresses[0]));
        owner.PowerOff();
        cluster.Run(2);
        var successor = cluster.GetOwner(cluster.Addresses[0]);
        owner.Start();
        cluster.Run(15);
        Assert.Equal(successor, cluster.GetOwner(cluster.Addresses[0]));
        Assert.All(cluster.Nodes, node => Assert.Equal(successor.Name, node.Owners[address]));
        Assert.DoesNotContain(cluster.Nodes, node => node.Owners.ContainsKey(UnusedAddress));
    }

    [Fact]
    public void Rolling_restart_removes_claims_on_unused_addresses_and_unknown_owners()
    {
        cluster.Start();
        var address = IpAddress.ParseOrThrow(cluster.Addresses[0]);
        SendClaims(new Claim(UnusedAddress, cluster.Nodes[0].Name, 1), new Claim(address, Attacker, LatestClock * 2));
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
            node.Start();
            cluster.Run(5);
        }

        var owner = cluster.GetOwner(cluster.Addresses[0]);
        Assert.All(cluster.Nodes, node => Assert.Equal(owner.Name, node.Owners[address]));
        Assert.DoesNotContain(cluster.Nodes, node => node.Owners.ContainsKey(UnusedAddress));
    }

    private void SendClaims(params Claim[] claims)
    {
        var message = new GossipMessage.ClaimUpdate(Attacker, Nonce: 0, Part: 0, PartCount: 1, [.. claims]);
        foreach (var node in cluster.Nodes)
            node.Handle(new MembershipInput.MessageReceived(message, new GossipEndpoint(UnusedAddress, 7946)));
        cluster.Run(3);
    }
}
