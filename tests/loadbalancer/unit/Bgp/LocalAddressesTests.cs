using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>
/// Tests the choice of next hops, source addresses and router IDs. Each address is written as CIDR, followed by its
/// properties and, unless it is on eth0, by its interface.
/// </summary>
public sealed class LocalAddressesTests
{
    private static readonly IpAddress Session = IpAddress.ParseOrThrow("10.0.0.2");
    private static readonly IpAddress Router = IpAddress.ParseOrThrow("10.0.0.1");

    [Theory]
    [InlineData("fd00::1/64 transient, fd89::2/64", "fd89::2")]
    [InlineData("fd89::1/128, fd89::2/64", "fd89::2")]
    [InlineData("fd89::1/64, fd89::2/64 internal", "fd89::2")]
    [InlineData("fd89::1/128 internal, fd89::2/64", "fd89::2")]
    [InlineData("fd89::1/64 internal transient, fd89::2/64", "fd89::2")]
    [InlineData("fd00::1/64 internal @wg0, fd89::2/64", "fd89::2")]
    [InlineData("fe80::2/64, fd89::2/128 leased", "fd89::2")]
    [InlineData("fd89::2/128 internal", "fd89::2")]
    [InlineData("fe80::2/64, fd89::1/128, fd89::2/64 transient, fd00::1/64 internal @wg0", "fd89::1")]
    [InlineData("fe80::2/64, fd00::1/64 internal @wg0", null)]
    public void IPv6_next_hop_of_an_IPv4_session_is_the_best_address_of_its_link(string addresses, string? expected)
    {
        var nextHop = Create($"10.0.0.2/24, {addresses}").SelectNextHop(IpFamily.IPv6, Session, Router, null);
        Assert.Equal(expected, nextHop?.ToString());
    }

    [Theory]
    [InlineData("10.0.0.9/32, 10.0.0.8/24 secondary, 10.0.0.2/24", "10.0.0.2")]
    [InlineData("10.0.0.2/24, 10.0.0.8/24 secondary internal", "10.0.0.8")]
    [InlineData("10.0.0.9/32", "10.0.0.9")]
    public void IPv4_next_hop_of_an_IPv6_session_avoids_floating_addresses(string addresses, string? expected)
    {
        var nextHop = Create($"fd89::2/64, {addresses}").SelectNextHop(
            IpFamily.IPv4, IpAddress.ParseOrThrow("fd89::2"), IpAddress.ParseOrThrow("fd89::1"), null);
        Assert.Equal(expected, nextHop?.ToString());
    }

    [Fact]
    public void Multihop_session_uses_its_own_address_as_the_next_hop()
    {
        var nextHop = Create("10.0.0.2/32, 192.168.0.2/24 internal")
            .SelectNextHop(IpFamily.IPv4, Session, IpAddress.ParseOrThrow("10.8.0.1"), null);
        Assert.Equal(Session, nextHop);
    }

    [Fact]
    public void Multihop_session_falls_back_to_the_InternalIP_of_another_interface()
    {
        var nextHop = Create("10.0.0.2/24, fd00::2/128 internal @lo")
            .SelectNextHop(IpFamily.IPv6, Session, IpAddress.ParseOrThrow("10.8.0.1"), null);
        Assert.Equal("fd00::2", nextHop?.ToString());
    }

    [Fact]
    public void Next_hop_is_kept_when_another_address_is_added()
    {
        var current = IpAddress.ParseOrThrow("fd89::2");
        var addresses = Create("10.0.0.2/24, fd89::1/64, fd89::2/64");
        Assert.Equal(current, addresses.SelectNextHop(IpFamily.IPv6, Session, Router, current));
    }

    [Theory]
    [InlineData("fd89::9/64 transient, fd89::2/64", "fd89::2")]
    [InlineData("fd89::9/128, fd89::2/64", "fd89::2")]
    [InlineData("fd89::9/64, fd89::2/64 internal", "fd89::9")]
    [InlineData("fd89::9/64 transient", "fd89::9")]
    [InlineData("fd89::9/128 @lo, fd89::2/64", "fd89::9")]
    public void Source_address_differs_from_the_kernels_choice_only_if_that_is_unstable(
        string addresses, string expected)
    {
        var source =
            Create(addresses).SelectSource(IpAddress.ParseOrThrow("fd89::9"), IpAddress.ParseOrThrow("fd89::1"));
        Assert.Equal(expected, source.ToString());
    }

    [Fact]
    public void Generated_router_ID_is_a_unicast_address_for_every_hash()
    {
        for (var highBits = 0u; highBits <= ushort.MaxValue; highBits++)
        {
            var id = RouterIds.Select([IpAddress.ParseOrThrow("fd89::2")], highBits << 16);
            Assert.True(id >> 24 is >= 1 and <= 223 and not 127 && id >> 16 != 0xa9fe, $"{id:x8}");
        }
    }

    [Fact]
    public void Router_ID_is_the_first_valid_IPv4_address()
    {
        var candidates = IpAddress.ParseDistinct(["fd89::2", "127.0.0.1", "169.254.0.1", "10.0.0.2", "10.0.0.3"]);
        Assert.Equal(0x0a000002u, RouterIds.Select(candidates, 0));
    }

    private static LocalAddresses Create(string text)
    {
        var entries = text.Split(", ").Select(entry => entry.Split(' ')).ToList();
        return new LocalAddresses(
            [.. entries.Select(Parse)],
            [.. entries.Where(words => words.Contains("internal")).Select(words => Parse(words).Address)]);
    }

    private static LocalAddress Parse(string[] words)
    {
        Assert.True(Prefix.TryParse(words[0], out var subnet));
        var interfaceName = words[^1].StartsWith('@') ? words[^1][1..] : "eth0";
        return new LocalAddress(interfaceName, IpAddress.ParseOrThrow(words[0].Split('/')[0]), subnet)
        {
            IsTransient = words.Contains("transient"),
            IsSecondary = words.Contains("secondary"),
            IsLeased = words.Contains("leased"),
        };
    }
}
