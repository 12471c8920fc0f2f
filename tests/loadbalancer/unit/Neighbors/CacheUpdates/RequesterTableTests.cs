using Clarion.Neighbors.Arp;
using Clarion.Neighbors.CacheUpdates;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.CacheUpdates;

public sealed class RequesterTableTests
{
    private static readonly InterfaceIndex Eth0 = new(2);
    private static readonly IpRange Pool = new(ParseIp("10.8.0.0"), ParseIp("10.8.255.255"));
    private static readonly IpAddress Address = Pool.First;
    private static readonly IpAddress NodeIp = ParseIp("10.9.0.99");
    private static readonly CacheUpdateTarget Client = new(RequesterIPv4, RequesterMac);

    private readonly RequesterTable table = new(Pool.Contains, address => address == NodeIp);
    private readonly byte[] frame = new byte[ArpFrame.Length];
    private Instant now = new(1_000_000_000);

    [Fact]
    public void Requesters_are_listed_per_interface_and_address_with_their_latest_MAC_address()
    {
        Request(RequesterIPv4, Address, OtherMac);
        now += TimeSpan.FromSeconds(1);
        Request(UnownedIPv4, Address, OtherMac);
        now += TimeSpan.FromSeconds(1);
        Request(RequesterIPv4, Address);

        Assert.Equal([Client, new CacheUpdateTarget(UnownedIPv4, OtherMac)], table.GetRequesters(Eth0, Address));
        Assert.Empty(table.GetRequesters(new InterfaceIndex(3), Address));
        Assert.Empty(table.GetRequesters(Eth0, GetPoolAddress(1)));
        Assert.Empty(table.GetRequesters(Eth0, Address with { Family = IpFamily.IPv6 }));
    }

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("10.8.0.0")]
    [InlineData("10.8.0.1")]
    [InlineData("10.9.0.99")]
    [InlineData("224.0.0.1")]
    [InlineData("255.255.255.255")]
    public void Probes_announcements_and_the_requests_of_nodes_are_not_recorded(string sender)
    {
        Request(ParseIp(sender), Address);

        Assert.Empty(table.GetRequesters(Eth0, Address));
    }

    [Fact]
    public void Replies_invalid_frames_and_requests_for_other_addresses_are_not_recorded()
    {
        Request(RequesterIPv4, UnownedIPv4);
        Request(RequesterIPv4, Address, MacAddress.Broadcast);
        Request(RequesterIPv4, Address, default(MacAddress));
        var request = ArpFrame.CreateRequest(RequesterMac, RequesterIPv4, Address);
        request.Write(frame);
        table.OnFrameReceived(Eth0, frame.AsSpan(..^1), now);
        (request with { Operation = ArpOperation.Reply }).Write(frame);
        table.OnFrameReceived(Eth0, frame, now);

        Assert.Empty(table.GetRequesters(Eth0, Address));
        Assert.Empty(table.GetRequesters(Eth0, UnownedIPv4));
    }

    [Fact]
    public void Flood_for_one_address_displaces_no_client_and_affects_no_other_address()
    {
        Request(RequesterIPv4, Address);

        for (var i = 0; i < 10_000; i++)
            Request(GetForgedIp(i), Address);
        Request(RequesterIPv4, GetPoolAddress(1));

        Assert.Equal(RequesterTable.MaxHostsPerAddress, table.GetRequesters(Eth0, Address).Count());
        Assert.Contains(Client, table.GetRequesters(Eth0, Address));
        Assert.Equal([Client], table.GetRequesters(Eth0, GetPoolAddress(1)));
    }

    [Fact]
    public void Scan_of_the_pool_leaves_room_for_clients()
    {
        for (var i = 0; i < 10_000; i++)
            Request(UnownedIPv4, GetPoolAddress(i));
        Request(RequesterIPv4, Address);

        Assert.Contains(Client, table.GetRequesters(Eth0, Address));
        Assert.Equal(RequesterTable.MaxAddressesPerHost + 1, CountEntries(10_000));
    }

    [Fact]
    public void Full_table_admits_a_client_once_its_entries_have_expired()
    {
        for (var i = 0; i < 10_000; i++)
            Request(GetForgedIp(i), GetPoolAddress(i % 100));
        now += RequesterTable.MinLifetime / 2;
        Request(RequesterIPv4, Address);
        Request(GetForgedIp(0), Address);
        Assert.Equal(RequesterTable.MaxEntries, CountEntries(100));
        Assert.DoesNotContain(Client, table.GetRequesters(Eth0, Address));

        now += RequesterTable.MinLifetime / 2;
        Request(RequesterIPv4, Address);

        Assert.Equal([RequesterIPv4, GetForgedIp(0)], table.GetRequesters(Eth0, Address).Select(host => host.Address));
        Assert.Equal(2, CountEntries(100));
    }

    [Fact]
    public void Silent_client_stays_while_there_is_room()
    {
        Request(RequesterIPv4, Address);
        now += TimeSpan.FromDays(30);
        Request(UnownedIPv4, Address);

        Assert.Contains(Client, table.GetRequesters(Eth0, Address));
    }

    [Fact]
    public void Recording_and_expiry_do_not_allocate()
    {
        var next = 0;
        Allocations.AssertNone(() =>
        {
            now += RequesterTable.MinLifetime;
            for (var i = 0; i < 5_000; i++, next++)
                Request(GetForgedIp(next), GetPoolAddress(i));
        });
    }

    private static IpAddress GetPoolAddress(int offset) => Address with { Value = Address.Value + (uint)offset };

    private static IpAddress GetForgedIp(int offset) => new(IpFamily.IPv4, 0x0b00_0000 + (uint)offset);

    private int CountEntries(int addressCount) =>
        Enumerable.Range(0, addressCount).Sum(i => table.GetRequesters(Eth0, GetPoolAddress(i)).Count());

    private void Request(IpAddress sender, IpAddress target, MacAddress? mac = null)
    {
        ArpFrame.CreateRequest(mac ?? RequesterMac, sender, target).Write(frame);
        table.OnFrameReceived(Eth0, frame, now);
    }
}
