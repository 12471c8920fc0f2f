using Clarion.Membership.Claims;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

/// <summary>Tests messages that a speaker of a newer release may send during a rolling upgrade.</summary>
public sealed class VersionSkewTests
{
    private static readonly byte[] TrailingBytes = [1, 2, 3, 4, 5];
    private static readonly NodeName Sender = new("node-a");

    public static TheoryData<GossipMessage> Messages => GossipCodecTests.Messages;

    [Theory]
    [MemberData(nameof(Messages))]
    public void Reader_ignores_trailing_bytes_after_a_message(GossipMessage message)
    {
        Assert.True(GossipReader.TryRead([.. Write(message), .. TrailingBytes], out var decoded, out _));
        Assert.Equal(message, decoded);
    }

    [Fact]
    public void Reader_ignores_trailing_bytes_after_claims()
    {
        Claim claim = new(IpAddress.ParseOrThrow("10.0.0.1"), Sender, 5);
        var message = new GossipMessage.ClaimUpdate(Sender, 9, 0, 1, [claim]);
        Assert.True(GossipReader.TryRead([.. Write(message), 0, .. TrailingBytes], out var decoded, out _));
        Assert.Equal([claim], Assert.IsType<GossipMessage.ClaimUpdate>(decoded).Claims);
    }

    [Fact]
    public void Reader_distinguishes_unknown_kinds_and_versions_from_malformed_data()
    {
        var datagram = Write(new GossipMessage.Digest(Sender, 1));
        datagram[1] = 99;
        Assert.Equal(GossipFault.UnknownKind, GetFault(datagram));
        Assert.Equal(GossipFault.Malformed, GetFault(datagram[..5]));
        datagram[0]++;
        Assert.Equal(GossipFault.OtherVersion, GetFault(datagram));
        Assert.Equal(GossipFault.Malformed, GetFault([]));
    }

    [Fact]
    public void Reader_skips_messages_about_an_unknown_subject()
    {
        const SuspicionSubject unknown = (SuspicionSubject)2;
        Assert.Equal(GossipFault.UnknownKind, GetFault(Write(new GossipMessage.DeadReport(Sender, Sender, unknown))));
        Assert.Equal(
            GossipFault.UnknownKind, GetFault(Write(new GossipMessage.SuspectQuery(Sender, 1, Sender, unknown))));
    }

    [Fact]
    public void Reader_rejects_a_name_that_is_not_UTF8()
    {
        var datagram = Write(new GossipMessage.Digest(Sender, 1));
        datagram[3] = 0xff;
        Assert.Equal(GossipFault.Malformed, GetFault(datagram));
    }

    private static GossipFault GetFault(byte[] datagram)
    {
        Assert.False(GossipReader.TryRead(datagram, out _, out var fault));
        return fault;
    }

    private static byte[] Write(GossipMessage message)
    {
        var buffer = new byte[GossipWriter.MaxMessageLength];
        return buffer[..GossipWriter.Write(message, buffer)];
    }
}
