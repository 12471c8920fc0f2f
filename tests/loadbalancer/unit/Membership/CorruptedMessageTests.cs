using Clarion.Membership;
using Clarion.Membership.Claims;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

/// <summary>
/// Tests gossip messages that pass authentication but have invalid content. A bug in another version or faulty memory
/// could produce such messages.
/// </summary>
public sealed class CorruptedMessageTests
{
    private static readonly NodeName[] Names = [new("a"), new("b"), new("c")];

    private readonly System.Random random = new(11);
    private readonly Outbox<Transmission> outbox = new();
    private readonly MembershipProtocol protocol = new(Names[0], MembershipTiming.Fast, seed: 1, unixMillisAtZero: 0);

    [Fact]
    public void Protocol_never_throws_and_sends_few_datagrams_for_corrupted_messages()
    {
        var members = Names.Skip(1).Select((name, i) =>
            new Member(name, new GossipEndpoint(IpAddress.FromBytes([10, 0, 0, (byte)(i + 1)]), 7946)));
        var now = Instant.Zero;
        protocol.Handle(new MembershipInput.MembersChanged([.. members]), now, outbox);
        var decodedCount = 0;
        var maxSent = 0;
        for (var i = 0; i < 100_000; i++)
        {
            now += TimeSpan.FromMilliseconds(1);
            protocol.OnDeadline(now, outbox);
            outbox.Clear();
            if (!GossipReader.TryRead(CreateCorruptedDatagram(), out var message, out _))
                continue;
            decodedCount++;
            var from = new GossipEndpoint(IpAddress.FromBytes([10, 0, 0, (byte)random.Next(5)]), 7946);
            protocol.Handle(new MembershipInput.MessageReceived(message!, from), now, outbox);
            maxSent = Math.Max(maxSent, outbox.Count);
            outbox.Clear();
        }

        Assert.InRange(decodedCount, 10_000, 100_000);
        Assert.InRange(maxSent, 1, 50);
        Assert.Equal(Names, protocol.State.Members.Keys);
    }

    private byte[] CreateCorruptedDatagram()
    {
        var sender = PickRandomNode();
        var node = PickRandomNode();
        var nonce = (ulong)random.Next(20);
        GossipMessage message = random.Next(7) switch
        {
            0 => new GossipMessage.SuspectQuery(sender, nonce, node, (SuspicionSubject)random.Next(3)),
            1 => new GossipMessage.Refutation(sender, nonce),
            2 => new GossipMessage.DeadReport(sender, node, (SuspicionSubject)random.Next(3)),
            3 => new GossipMessage.Digest(sender, nonce),
            4 => new GossipMessage.Pull(sender, nonce),
            5 => new GossipMessage.Leaving(sender, nonce),
            _ => new GossipMessage.ClaimUpdate(
                sender, nonce, random.Next(3), random.Next(4),
                [new Claim(new IpAddress(IpFamily.IPv4, nonce), node, (long)nonce)]),
        };
        var buffer = new byte[GossipWriter.MaxMessageLength];
        var datagram = buffer[..GossipWriter.Write(message, buffer)];
        for (var corruptedByteCount = random.Next(3); corruptedByteCount > 0; corruptedByteCount--)
            datagram[random.Next(datagram.Length)] = (byte)random.Next(256);
        return datagram;
    }

    private NodeName PickRandomNode() => Names[random.Next(Names.Length)];
}
