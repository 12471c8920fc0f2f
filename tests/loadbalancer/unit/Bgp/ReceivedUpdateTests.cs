using Clarion.Bgp.Messages;
using Clarion.Bgp.Update;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>
/// Tests UPDATE error handling as specified in RFC 7606. The cases include malformed UPDATEs that have reset sessions
/// in other implementations. Section numbers without an RFC refer to RFC 7606.
/// </summary>
public sealed class ReceivedUpdateTests
{
    private const string Origin = "400101 00 ";
    private const string AsPath = "400206 0201 0000fde9 ";
    private const string NextHop = "400304 0a000001 ";
    private const string ValidAttributes = Origin + AsPath + NextHop;

    /// <summary>The NLRI encoding of 10.0.0.0/24.</summary>
    private const string Route = "18 0a0000";

    /// <summary>An MP_REACH_NLRI value for IPv6 unicast with next hop 2001:db8::1 and no prefixes.</summary>
    private const string MpReach = "0002 01 10 20010db8000000000000000000000001 00";

    [Theory]
    [InlineData(ValidAttributes, ErrorHandling.None)]
    [InlineData(ValidAttributes + "c00804 fde80001", ErrorHandling.None)]
    // Section 3, item c: wrong flags.
    [InlineData("800101 00 " + AsPath + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "400404 00000000", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "800804 fde80001", ErrorHandling.TreatAsWithdraw)]
    // Section 3, item d: missing mandatory attributes.
    [InlineData("", ErrorHandling.TreatAsWithdraw)]
    [InlineData("800f03 000201", ErrorHandling.TreatAsWithdraw)]
    [InlineData(AsPath + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + AsPath, ErrorHandling.TreatAsWithdraw)]
    // Section 3, item g: a repeated attribute is ignored, unless it is a multiprotocol attribute.
    [InlineData(ValidAttributes + "400101 07", ErrorHandling.None)]
    [InlineData(ValidAttributes + "c02304 0000fde9 c02303 000000", ErrorHandling.None)]
    [InlineData(ValidAttributes + "800f03 000201 800f03 000201", ErrorHandling.SessionReset)]
    // Section 3, item h: the most severe handling wins.
    [InlineData(ValidAttributes + "400601 00 800403 000000 400601 00", ErrorHandling.TreatAsWithdraw)]
    // Section 4: an attribute that overruns the attribute list, a truncated length field, and an empty value.
    [InlineData(ValidAttributes + "c008ff fde80001", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "c008", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "d00800", ErrorHandling.TreatAsWithdraw)]
    [InlineData("400100 " + AsPath + NextHop, ErrorHandling.TreatAsWithdraw)]
    // Section 5.3: wrong flags on multiprotocol attributes.
    [InlineData(ValidAttributes + "c00f03 000201", ErrorHandling.SessionReset)]
    [InlineData(ValidAttributes + "400e15" + MpReach, ErrorHandling.SessionReset)]
    public void Malformed_attribute_list_is_handled_as_RFC_7606_specifies(string attributes, ErrorHandling expected) =>
        AssertHandling(attributes, expected);

    [Theory]
    // Sections 7.1 to 7.4, RFC 7607 and RFC 9774.
    [InlineData("400101 03 " + AsPath + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData("400102 0000 " + AsPath + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + "400200 " + NextHop, ErrorHandling.None)]
    [InlineData(Origin + "400206 0202 0000fde9 " + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + "400206 0501 0000fde9 " + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + "400207 0201 0000fde9 02" + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + "400202 0200 " + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + "400206 0201 00000000 " + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + "400206 0101 0000fde9 " + NextHop, ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + AsPath + "400300 ", ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + AsPath + "400303 0a0000 ", ErrorHandling.TreatAsWithdraw)]
    [InlineData(Origin + AsPath + "400305 0a00000100 ", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "800403 000000", ErrorHandling.TreatAsWithdraw)]
    // Sections 7.5, 7.9 and 7.10: iBGP attributes received from an eBGP peer.
    [InlineData(ValidAttributes + "400504 00000064", ErrorHandling.AttributeDiscard)]
    [InlineData(ValidAttributes + "800904 0a000001", ErrorHandling.AttributeDiscard)]
    [InlineData(ValidAttributes + "800a04 0a000001", ErrorHandling.AttributeDiscard)]
    // Sections 7.6 and 7.7.
    [InlineData(ValidAttributes + "400601 00", ErrorHandling.AttributeDiscard)]
    [InlineData(ValidAttributes + "c00706 fde90a000001", ErrorHandling.AttributeDiscard)]
    // Sections 7.8, 7.14 and 7.15, RFC 8092, and RFC 9234 (a malformed OTC attribute caused an incident in October
    // 2025).
    [InlineData(ValidAttributes + "c00803 fde800", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "c00800", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "c01004 00000000", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "c01908 0000000000000000", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "c0200b 0000000000000000000000", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "c02303 000000", ErrorHandling.TreatAsWithdraw)]
    // Unknown transitive attributes. In 2023, such attributes reset sessions several hops away from their sender.
    [InlineData(ValidAttributes + "e01703 ffffff", ErrorHandling.None)]
    [InlineData(ValidAttributes + "c01c00", ErrorHandling.None)]
    [InlineData(ValidAttributes + "c02803 010000 c08001 00", ErrorHandling.None)]
    // Empty attributes for families that were not negotiated: FlowSpec and labeled unicast.
    [InlineData(ValidAttributes + "800e06 0001 85 00 00 00", ErrorHandling.None)]
    [InlineData(ValidAttributes + "800f04 0001 04 00", ErrorHandling.None)]
    // Sections 7.11 and 7.12: the end of the next hop cannot be determined.
    [InlineData("800e05 0002 01 ff 00" + ValidAttributes, ErrorHandling.SessionReset)]
    [InlineData("800e09 0002 01 04 0a000001 00" + ValidAttributes, ErrorHandling.SessionReset)]
    [InlineData("800e0a 0001 01 05 0a00000100 00" + ValidAttributes, ErrorHandling.SessionReset)]
    [InlineData("800e03 000201" + ValidAttributes, ErrorHandling.SessionReset)]
    [InlineData("800f02 0002" + ValidAttributes, ErrorHandling.SessionReset)]
    [InlineData("800e16" + MpReach + "81" + ValidAttributes, ErrorHandling.SessionReset)]
    // RFC 4271 section 6.3.
    [InlineData(ValidAttributes + "400a00", ErrorHandling.TreatAsWithdraw)]
    [InlineData(ValidAttributes + "407f00", ErrorHandling.SessionReset)]
    public void Malformed_attribute_is_handled_as_its_RFC_specifies(string attributes, ErrorHandling expected) =>
        AssertHandling(attributes, expected);

    [Theory]
    [InlineData("400504 00000064", ErrorHandling.None)]
    [InlineData("", ErrorHandling.TreatAsWithdraw)]
    // Sections 7.5, 7.9 and 7.10.
    [InlineData("400503 000064", ErrorHandling.TreatAsWithdraw)]
    [InlineData("400504 00000064 800904 0a000001 800a08 0a0000010a000002", ErrorHandling.None)]
    [InlineData("400504 00000064 800905 0a00000100", ErrorHandling.TreatAsWithdraw)]
    [InlineData("400504 00000064 800a06 0a0000010000", ErrorHandling.TreatAsWithdraw)]
    [InlineData("400504 00000064 800a00", ErrorHandling.TreatAsWithdraw)]
    public void Internal_attributes_are_validated_on_iBGP_sessions(string attributes, ErrorHandling expected) =>
        Assert.Equal(
            expected,
            ReceivedUpdate.Read(Messages.CreateUpdateBody("", ValidAttributes + attributes, Route), true, true)
                .Handling);

    [Theory]
    [InlineData("400601 00", ErrorHandling.AttributeDiscard)]
    [InlineData("400101 07", ErrorHandling.SessionReset)]
    [InlineData("800e15" + MpReach, ErrorHandling.SessionReset)]
    public void Severe_error_resets_the_session_when_the_update_has_no_NLRI(
        string attributes, ErrorHandling expected) =>
        // RFC 7606 section 5.2.
        Assert.Equal(
            expected, ReceivedUpdate.Read(Messages.CreateUpdateBody(Route, attributes, ""), false, true).Handling);

    [Fact]
    public void Attributes_are_accepted_in_any_order()
    {
        string[] attributes = [Origin, AsPath.Replace("06 0201 0000", "04 0201 "), NextHop, "c01106 0201 0000fde9"];
        for (var i = 0; i < 100; i++)
        {
            new Random(i).Shuffle(attributes);
            var update = ReceivedUpdate.Read(
                Messages.CreateUpdateBody("", string.Concat(attributes), Route), false, false);
            Assert.Equal((ErrorHandling.None, 1), (update.Handling, update.AdvertisedRouteCount));
        }
    }

    [Fact]
    public void AS_path_that_fills_an_extended_message_is_accepted()
    {
        var path = string.Concat(Enumerable.Repeat($"02ff{string.Concat(Enumerable.Repeat("0000fde9", 255))}", 64));
        var body = Messages.CreateUpdateBody("", $"{Origin}{NextHop}5002 {path.Length / 2:x4} {path}", Route);
        Assert.Equal(1, ReceivedUpdate.Read(body, false, true).AdvertisedRouteCount);
    }

    [Fact]
    public void Notification_contains_the_offending_attribute() => Assert.Equal(
        Messages.FromHex("407f02 0102"),
        ReceivedUpdate.Read(Messages.CreateUpdateBody("", ValidAttributes + "407f02 0102" + Origin, Route), false, true)
            .Error!.Data);

    [Theory]
    // Lengths that overrun the message, and prefixes that are truncated or longer than an address.
    [InlineData("ffff 0000", NotificationCode.MalformedAttributeList)]
    [InlineData("0000 ffff", NotificationCode.MalformedAttributeList)]
    [InlineData("0002 21 0a 0000", NotificationCode.InvalidNetworkField)]
    [InlineData("0000 0000 21 0a000000 00", NotificationCode.InvalidNetworkField)]
    [InlineData("0000 0000 18 0a00", NotificationCode.InvalidNetworkField)]
    public void Session_is_reset_when_prefixes_cannot_be_parsed(string body, NotificationCode expected) =>
        Assert.Equal(expected, ReceivedUpdate.Read(Messages.FromHex(body), false, true).Error?.Code);

    [Theory]
    [InlineData("0000 0000", IpFamily.IPv4)]
    [InlineData("0000 0006 800f03 000201", IpFamily.IPv6)]
    [InlineData("0000 0007 900f0003 000101", IpFamily.IPv4)]
    [InlineData("0000 0006 800f03 001901", null)]
    [InlineData("0004 18 0a0000 0000", null)]
    public void End_of_RIB_marker_is_recognized(string body, IpFamily? expected) =>
        Assert.Equal(expected, ReceivedUpdate.Read(Messages.FromHex(body), false, true).EndOfRib);

    [Fact]
    public void Parsing_does_not_allocate()
    {
        var routes = string.Concat(Enumerable.Range(0, 500).Select(i => $"20 0a00{i >> 8:x2}{i & 255:x2}"));
        var body = Messages.CreateUpdateBody("", ValidAttributes, routes);
        var count = 0;
        Allocations.AssertNone(() => count = ReceivedUpdate.Read(body, false, true).AdvertisedRouteCount);
        Assert.Equal(500, count);
    }

    private static void AssertHandling(string attributes, ErrorHandling expected)
    {
        var update = ReceivedUpdate.Read(Messages.CreateUpdateBody("", attributes, Route), false, true);

        Assert.Equal(expected, update.Handling);
        Assert.Equal(expected == ErrorHandling.SessionReset, update.Error is not null);
        Assert.Equal(expected < ErrorHandling.TreatAsWithdraw ? 1 : 0, update.AdvertisedRouteCount);
    }
}
