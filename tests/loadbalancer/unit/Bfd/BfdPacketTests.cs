using Clarion.Bfd;
using Clarion.Tests.Unit.Bgp;

namespace Clarion.Tests.Unit.Bfd;

public sealed class BfdPacketTests
{
    /// <summary>
    /// A packet captured from FRR: state Up, 300 ms intervals, detect multiplier 3 and a 50 ms echo interval.
    /// </summary>
    private const string CapturedPacketHex = "20 c0 03 18 00000007 00000009 000493e0 000493e0 0000c350";

    [Fact]
    public void Captured_packet_round_trips()
    {
        var bytes = Messages.FromHex(CapturedPacketHex);
        Assert.Equal(BfdPacketError.None, BfdPacket.Read(bytes, out var packet));
        Assert.Equal(
            new BfdPacket()
            {
                State = BfdState.Up,
                DetectMultiplier = 3,
                MyDiscriminator = 7,
                YourDiscriminator = 9,
                DesiredMinTx = TimeSpan.FromMilliseconds(300),
                RequiredMinRx = TimeSpan.FromMilliseconds(300),
                RequiredMinEchoRx = TimeSpan.FromMilliseconds(50),
            },
            packet);
        var writtenBytes = new byte[BfdPacket.Size];
        packet.Write(writtenBytes);
        Assert.Equal(bytes, writtenBytes);
    }

    [Theory]
    [InlineData(0, 0x40, BfdPacketError.UnsupportedVersion)]
    [InlineData(1, 0xc4, BfdPacketError.Authenticated)]
    [InlineData(1, 0xc1, BfdPacketError.Multipoint)]
    [InlineData(2, 0, BfdPacketError.Malformed)]
    [InlineData(3, 23, BfdPacketError.Truncated)]
    [InlineData(3, 25, BfdPacketError.Truncated)]
    [InlineData(7, 0, BfdPacketError.Malformed)]
    [InlineData(11, 0, BfdPacketError.Malformed)]
    public void Invalid_packet_is_rejected_with_the_matching_error(int position, byte value, BfdPacketError expected)
    {
        var bytes = Messages.FromHex(CapturedPacketHex);
        bytes[position] = value;
        Assert.Equal(expected, BfdPacket.Read(bytes, out _));
        Assert.Equal(BfdPacketError.Truncated, BfdPacket.Read(bytes.AsSpan(0, position), out _));
    }
}
