using System.Collections.Immutable;
using Clarion.Announcing.Gossip;
using Clarion.Membership.Claims;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>
/// Tests that invalid datagrams on the gossip port are counted, are logged at most once, and change no state.
/// </summary>
[NeedsTools]
public sealed class HostileDatagramTests : IDisposable
{
    private const int FirstGossipEventId = 1320;

    private static readonly GossipMessage ForgedClaim = new GossipMessage.ClaimUpdate(
        new NodeName("node-9"), 0, 0, 1,
        [new Claim(new IpAddress(IpFamily.IPv4, 100), new NodeName("node-9"), long.MaxValue / 4)]);

    private readonly LoopbackSpeakers speakers = new(3);

    public HostileDatagramTests() => speakers.Start();

    public static TheoryData<string, string> Datagrams => new()
    {
        { "garbage", nameof(DatagramDropReason.NotGossip) },
        { "empty datagram", nameof(DatagramDropReason.NotGossip) },
        { "oversized datagram", nameof(DatagramDropReason.WrongKey) },
        { "wrong key", nameof(DatagramDropReason.WrongKey) },
        { "corrupted claim", nameof(DatagramDropReason.WrongKey) },
        { "truncated claim", nameof(DatagramDropReason.WrongKey) },
        { "malformed message", nameof(DatagramDropReason.Malformed) },
        { "unsupported version", nameof(DatagramDropReason.OtherVersion) },
        { "unknown message kind", nameof(DatagramDropReason.UnknownKind) },
        { "claim with the local node name", nameof(DatagramDropReason.SameName) },
    };

    public void Dispose() => speakers.Dispose();

    [Theory]
    [MemberData(nameof(Datagrams))]
    public void Invalid_datagram_is_counted_and_logged_at_most_once_and_changes_no_state(
        string description, string reason)
    {
        var datagram = CreateDatagram(description);
        var state = speakers.State;
        var owners = speakers.Loops[0].Protocol.Owners;
        speakers.Run(seconds: 1, () => speakers.Send(datagram));

        Assert.Equal(100, speakers.Statistics[0].Dropped[Enum.Parse<DatagramDropReason>(reason)]);
        var lines = speakers.Log.Lines.Where(line => line.Id >= FirstGossipEventId).ToList();
        Assert.Equal(reason == nameof(DatagramDropReason.UnknownKind) ? 0 : 1, lines.Count);
        Assert.Same(state, speakers.State);
        Assert.Same(owners, speakers.Loops[0].Protocol.Owners);
    }

    [Fact]
    public void Flood_of_50000_datagrams_per_second_loses_no_pings_and_does_not_allocate_per_datagram()
    {
        var datagram = CreateDatagram("corrupted claim");
        var state = speakers.State;
        speakers.Run(seconds: 0.1, () => speakers.Send(datagram));
        var allocatedBytes = speakers.Run(seconds: 1, () =>
        {
            for (var i = 0; i < 500; i++)
                speakers.Send(datagram);
        });

        // Allow a few allocations, because the speaker requests data again if the flood caused a digest to be lost.
        Assert.InRange(allocatedBytes, 0, 20_000);
        Assert.InRange(speakers.Statistics[0].Dropped[DatagramDropReason.WrongKey], 20_000, 50_010);
        Assert.Same(state, speakers.State);
        Assert.Equal(0, speakers.Statistics[0].Pings.Values.Sum(pings => pings.TimeoutCount));
    }

    [Fact]
    public void Missing_gossip_key_is_logged_only_once()
    {
        var log = speakers.Log;
        for (var i = 0; i < 100; i++)
        {
            speakers.Time.Advance(TimeSpan.FromSeconds(1));
            speakers.Send(CreateDatagram("corrupted claim"));
            speakers.Loops[0].RunIteration([], true, speakers.Inputs[0]);
        }

        Assert.Contains("no key was found", Assert.Single(log.GetMessages(1322)), StringComparison.Ordinal);
        Assert.Empty(log.GetMessages(1324));
    }

    private static byte[] CreateDatagram(string description)
    {
        var claim = Encrypt(LoopbackSpeakers.Keys, Serialize(ForgedClaim));
        switch (description)
        {
            case "garbage":
                return "GET / HTTP/1.1"u8.ToArray();
            case "empty datagram":
                return [];
            case "oversized datagram":
                return [claim[0], .. new byte[9_000]];
            case "wrong key":
                return Encrypt(["another secret"u8.ToArray()], Serialize(ForgedClaim));
            case "corrupted claim":
                claim[^20] ^= 1;
                return claim;
            case "truncated claim":
                return claim[..^1];
            case "malformed message":
                return Encrypt(LoopbackSpeakers.Keys, [1, 2, 3]);
            case "unsupported version":
                return Encrypt(LoopbackSpeakers.Keys, [2, .. Serialize(ForgedClaim)[1..]]);
            case "unknown message kind":
                return Encrypt(LoopbackSpeakers.Keys, [1, 99, .. Serialize(ForgedClaim)[2..]]);
            case "claim with the local node name":
                return Encrypt(
                    LoopbackSpeakers.Keys, Serialize(ForgedClaim with { Sender = LoopbackSpeakers.GetNodeName(0) }));
            default:
                throw new ArgumentOutOfRangeException(nameof(description), description, "unknown");
        }
    }

    private static byte[] Encrypt(ImmutableArray<byte[]> keys, byte[] plaintext)
    {
        using var cipher = new GossipCipher(keys);
        var datagram = new byte[plaintext.Length + GossipCipher.OverheadBytes];
        return datagram[..cipher.Encrypt(plaintext, datagram)];
    }

    private static byte[] Serialize(GossipMessage message)
    {
        var buffer = new byte[GossipWriter.MaxMessageLength];
        return buffer[..GossipWriter.Write(message, buffer)];
    }
}
