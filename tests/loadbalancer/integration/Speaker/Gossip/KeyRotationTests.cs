using Clarion.Announcing.Gossip;
using Clarion.Membership;
using Clarion.Membership.Paths;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>Tests that the gossip loop reports the removal of a key to the protocol.</summary>
[NeedsTools]
public sealed class KeyRotationTests
{
    [Fact]
    public void Forged_claim_with_an_absurd_epoch_is_removed_with_the_key_that_encrypted_it()
    {
        using var speakers = new LoopbackSpeakers(2);
        speakers.Start();
        var unused = IpAddress.ParseOrThrow("192.0.2.1");
        var attacker = new NodeName("attacker");
        foreach (var inputs in speakers.Inputs)
            inputs.Enqueue(new MembershipInput.AddressesInUseChanged(address => address != unused));
        speakers.Send(Encrypt(new GossipMessage.ClaimUpdate(attacker, 0, 0, 1, [new(unused, attacker, 1L << 62)])));
        speakers.Run(seconds: 3);
        Assert.Equal(attacker, speakers.Loops[0].Protocol.Owners[unused]);

        speakers.CurrentKeys = ["another secret"u8.ToArray()];
        speakers.Run(seconds: 3);
        Assert.All(speakers.Loops, loop => Assert.Equal(2, loop.Protocol.Owners.Count));
        Assert.Equal(GossipReachability.Reachable, Assert.Single(speakers.State.Reachability).Gossip);
    }

    private static byte[] Encrypt(GossipMessage message)
    {
        using var cipher = new GossipCipher(LoopbackSpeakers.Keys);
        var plaintext = new byte[GossipWriter.MaxMessageLength];
        var datagram = new byte[plaintext.Length + GossipCipher.OverheadBytes];
        return datagram[..cipher.Encrypt(plaintext.AsSpan(0, GossipWriter.Write(message, plaintext)), datagram)];
    }
}
