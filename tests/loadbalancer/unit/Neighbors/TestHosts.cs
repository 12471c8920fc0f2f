using Clarion.Neighbors.Frames;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors;

/// <summary>The MAC and IP addresses of the hosts on the link in these tests.</summary>
internal static class TestHosts
{
    public static readonly MacAddress RequesterMac = new(0x0200_0000_000a);
    public static readonly MacAddress LocalMac = new(0x0200_0000_000b);
    public static readonly MacAddress OtherMac = new(0x0200_0000_000c);

    public static readonly IpAddress RequesterIPv4 = ParseIp("10.9.0.1");
    public static readonly IpAddress OwnedIPv4 = ParseIp("10.9.0.2");
    public static readonly IpAddress UnownedIPv4 = ParseIp("10.9.0.3");
    public static readonly IpAddress RequesterIPv6 = ParseIp("2001:db8::1");
    public static readonly IpAddress OwnedIPv6 = ParseIp("2001:db8::2");
    public static readonly IpAddress UnownedIPv6 = ParseIp("2001:db8::3");

    /// <summary>The addresses for which the local interface replies.</summary>
    public static OwnedAddresses Owned { get; } = new(LocalMac, [OwnedIPv4, OwnedIPv6]);

    public static IpAddress ParseIp(string text) => IpAddress.ParseOrThrow(text);
}
