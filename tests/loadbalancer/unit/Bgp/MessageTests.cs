using System.Collections.Immutable;
using Clarion.Bgp.Messages;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>Tests the encoding and parsing of all BGP messages except UPDATE.</summary>
public sealed class MessageTests
{
    private readonly byte[] buffer = new byte[MessageHeader.MaxLength];

    [Theory]
    [InlineData(65_001u)]
    [InlineData(4_200_000_001u)]
    public void Open_message_round_trips(uint asn)
    {
        var open = new OpenMessage(new Asn(asn), 90, 0x0a000001, new Capabilities()
        {
            SupportsMultiprotocol = true,
            Families = [IpFamily.IPv4, IpFamily.IPv6],
            FourOctetAsn = new Asn(asn),
            SupportsRouteRefresh = true,
            SupportsEnhancedRouteRefresh = true,
            SupportsExtendedMessages = true,
            SupportsExtendedNextHop = true,
            GracefulRestart = new(true, 120) { Families = [IpFamily.IPv4, IpFamily.IPv6] },
        });

        var message = buffer.AsSpan(0, open.Write(buffer));
        Assert.Null(MessageHeader.Read(message, MessageHeader.MaxLength, out var header));
        Assert.Equal(new MessageHeader(MessageType.Open, message.Length), header);
        Assert.Null(OpenMessage.Read(Messages.GetBody(message), out var decoded));
        Assert.Equal((open.Asn, 90, open.RouterId), (decoded.Asn, decoded.HoldTimeSeconds, decoded.RouterId));
        Assert.Equal(open.Capabilities.Families, decoded.Capabilities.Families);
        Assert.Equal(open.Capabilities, decoded.Capabilities with { Families = open.Capabilities.Families });
        Assert.Equal(asn > 65_535 ? [0x5b, 0xa0] : [0xfd, 0xe9], Messages.GetBody(message)[1..3].ToArray());
    }

    [Theory]
    [InlineData("03 fde9 005a 0a000001 00", NotificationCode.UnsupportedVersion)]
    [InlineData("04 0000 005a 0a000001 00", NotificationCode.BadPeerAs)]
    [InlineData("04 fde9 005a 00000000 00", NotificationCode.BadBgpIdentifier)]
    [InlineData("04 fde9 0002 0a000001 00", NotificationCode.UnacceptableHoldTime)]
    [InlineData("04 fde9 005a 0a000001 02 0100", NotificationCode.UnsupportedOptionalParameter)]
    [InlineData("04 fde9 005a 0a000001 04 0205", NotificationCode.OpenMalformed)]
    [InlineData("04 fde9 005a 0a000001 04 02054104", NotificationCode.OpenMalformed)]
    [InlineData("04 fde9 005a 0a000001 ff ff ffff", NotificationCode.OpenMalformed)]
    public void Invalid_Open_message_yields_the_matching_notification(string body, NotificationCode expected) =>
        Assert.Equal(expected, OpenMessage.Read(Messages.FromHex(body), out _)?.Code);

    [Theory]
    [InlineData("04 fde9 005a 0a000001 00")]
    [InlineData("04 fde9 005a 0a000001 ff ff 0000")]
    [InlineData("04 fde9 005a 0a000001 ff ff 0007 02 0004 41020102")]
    [InlineData("04 fde9 005a 0a000001 01 ff 0000")]
    // A host name that overruns its capability, and an empty software version.
    [InlineData("04 fde9 005a 0a000001 08 0206 4902ff61 4b00")]
    [InlineData("04 fde9 005a 0a000001 04 0202 49ff")]
    public void Open_message_is_accepted_when_capabilities_are_missing_or_malformed(string body)
    {
        Assert.Null(OpenMessage.Read(Messages.FromHex(body), out var open));
        Assert.Equal((new Asn(65_001), null), (open.Asn, open.Capabilities.FourOctetAsn));
    }

    [Theory]
    [InlineData("04 fde9 005a 0a000001 0a 0208 4104 0000fde9 0200")]
    [InlineData("04 fde9 005a 0a000001 ff ff 000d 02 0006 4104 0000fde9 02 0001 02")]
    public void Open_message_is_malformed_when_truncated_at_any_position(string body)
    {
        var completeBody = Messages.FromHex(body);
        Assert.Null(OpenMessage.Read(completeBody, out _));
        for (var length = 10; length < completeBody.Length; length++)
            Assert.Equal(NotificationCode.OpenMalformed, OpenMessage.Read(completeBody.AsSpan(0, length), out _)?.Code);
    }

    [Theory]
    [InlineData(MessageType.Keepalive, 20, NotificationCode.BadMessageLength)]
    [InlineData(MessageType.Open, 28, NotificationCode.BadMessageLength)]
    [InlineData(MessageType.Update, 22, NotificationCode.BadMessageLength)]
    [InlineData(MessageType.Update, 4097, NotificationCode.BadMessageLength)]
    [InlineData((MessageType)0, 19, NotificationCode.BadMessageType)]
    [InlineData((MessageType)6, 19, NotificationCode.BadMessageType)]
    public void Invalid_header_yields_the_matching_notification(object type, int length, NotificationCode expected)
    {
        var message = Messages.Create((MessageType)type, new byte[length - MessageHeader.Size]);
        Assert.Equal(expected, MessageHeader.Read(message, MessageHeader.MaxLength, out _)?.Code);
        message[3] = 0;
        Assert.Equal(
            NotificationCode.ConnectionNotSynchronized,
            MessageHeader.Read(message, MessageHeader.MaxLength, out _)?.Code);
    }

    [Fact]
    public void Shutdown_communication_is_sanitized_when_displayed()
    {
        var shutdown = Notification.CreateWithMessage(NotificationCode.AdministrativeShutdown, "new disks \u001b[2J");
        var message = buffer.AsSpan(0, shutdown.Write(buffer));
        var decoded = Notification.Read(Messages.GetBody(message));
        Assert.Equal("administrative shutdown: \"new disks  [2J\"", decoded.ToString());

        var hardReset = new Notification(NotificationCode.HardReset) { Data = [6, 2, .. shutdown.Data] };
        Assert.Equal(decoded.ToString(), hardReset.ToString());
        ImmutableArray<byte> tooLong = [200, 65, 65];
        Assert.Equal("administrative reset",
            new Notification(NotificationCode.AdministrativeReset) { Data = tooLong }.ToString());
        ImmutableArray<byte> invalidUtf8 = [3, 0xff, 0xc3, 7];
        Assert.Equal("administrative shutdown: \"\ufffd\ufffd\"",
            new Notification(NotificationCode.AdministrativeShutdown) { Data = invalidUtf8 }.ToString());
        ImmutableArray<byte> nestedHardResets = [.. Enumerable.Repeat<byte[]>([6, 9], 30_000).SelectMany(pair => pair)];
        Assert.Equal("hard reset", new Notification(NotificationCode.HardReset) { Data = nestedHardResets }.ToString());
        Assert.Equal("error 9/7", new Notification((NotificationCode)0x0907).ToString());
    }

    [Fact]
    public void Long_shutdown_communication_is_truncated_at_a_character_boundary()
    {
        var data = Notification.CreateWithMessage(NotificationCode.AdministrativeShutdown, new string('ä', 200)).Data;
        Assert.Equal((255, 254), (data.Length, data[0]));
    }

    [Fact]
    public void Every_notification_code_has_a_description() => Assert.All(
        Enum.GetValues<NotificationCode>(), code => Assert.DoesNotContain("/", code.Describe()));
}
