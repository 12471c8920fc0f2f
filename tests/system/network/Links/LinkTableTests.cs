using System.Runtime.InteropServices;
using System.Text;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Netlink;

namespace Clarion.Tests.Network.Links;

public sealed class LinkTableTests
{
    private const byte AF_UNSPEC = 0;
    private const byte AF_BRIDGE = 7;

    private static readonly byte[] DoneMessage = CreateMessage(NetlinkMessage.NLMSG_DONE, [0, 0, 0, 0]);

    [Fact]
    public void Table_is_complete_when_the_dump_ends()
    {
        var table = new LinkTable();
        Assert.True(table.Apply(CreateNewLinkMessage(2, "eth0")));
        Assert.False(table.IsComplete);
        Assert.True(table.Apply(DoneMessage));
        Assert.True(table.IsComplete);
        Assert.Equal(
            new LinkSnapshot(
            [
                new Link
                {
                    Index = new Primitives.InterfaceIndex(2),
                    Name = "eth0",
                    Mac = new Primitives.MacAddress(0x0200_0000_0001),
                    Flags = LinkFlags.Up | LinkFlags.Running,
                    Master = null,
                },
            ]),
            table.ToSnapshot());
    }

    [Fact]
    public void Table_applies_events_during_and_after_the_dump()
    {
        var table = new LinkTable();
        table.Apply([.. CreateNewLinkMessage(2, "eth0"), .. CreateNewLinkMessage(3, "eth1")]);
        table.Apply(CreateMessage(NetlinkMessage.RTM_DELLINK, CreateLinkPayload(AF_UNSPEC, 3, "eth1")));
        table.Apply([.. CreateNewLinkMessage(4, "eth2"), .. DoneMessage]);
        Assert.Equal(["eth0", "eth2"], GetNames(table));
        table.Apply(CreateNewLinkMessage(2, "renamed"));
        Assert.Equal(["renamed", "eth2"], GetNames(table));
    }

    [Fact]
    public void Snapshot_is_unchanged_by_a_duplicate_event()
    {
        var table = CreateCompleteTable();
        var before = table.ToSnapshot();
        table.Apply(CreateNewLinkMessage(2, "eth0"));
        Assert.Equal(before, table.ToSnapshot());
    }

    [Fact]
    public void Link_remains_when_it_is_removed_from_a_bridge()
    {
        var table = CreateCompleteTable();
        table.Apply(CreateMessage(NetlinkMessage.RTM_DELLINK, CreateLinkPayload(AF_BRIDGE, 2, "eth0")));
        Assert.Equal(["eth0"], GetNames(table));
    }

    [Fact]
    public void Interrupted_dump_requires_a_new_dump_without_an_error()
    {
        var table = new LinkTable();
        Assert.False(table.Apply(CreateMessage(
            NetlinkMessage.RTM_NEWLINK, CreateLinkPayload(AF_UNSPEC, 2, "eth0"), NetlinkMessage.NLM_F_DUMP_INTR)));
        Assert.Null(table.DumpError);
    }

    [Fact]
    public void Failed_dump_reports_the_errno()
    {
        var table = new LinkTable();
        Assert.False(table.Apply(CreateMessage(NetlinkMessage.NLMSG_ERROR, BitConverter.GetBytes(-1))));
        Assert.Equal(Errno.EPERM, table.DumpError);
    }

    [Fact]
    public void Apply_does_not_throw_on_truncated_or_corrupted_datagrams()
    {
        byte[] datagram = [.. CreateNewLinkMessage(2, "eth0"), .. DoneMessage];
        for (var length = 0; length < datagram.Length; length++)
            new LinkTable().Apply(datagram.AsSpan(0, length));
        var random = new Random(5);
        for (var i = 0; i < 20_000; i++)
        {
            var corrupted = datagram.ToArray();
            corrupted[random.Next(corrupted.Length)] = (byte)random.Next(256);
            new LinkTable().Apply(corrupted);
        }
    }

    [Theory]
    [InlineData(2, false)] // IFLA_EVENT_FEATURES
    [InlineData(3, true)] // IFLA_EVENT_BONDING_FAILOVER
    [InlineData(4, true)] // IFLA_EVENT_NOTIFY_PEERS
    public void Path_epoch_changes_with_a_failover_event(int linkEvent, bool isPathChange)
    {
        var table = CreateCompleteTable();
        var before = table.ToSnapshot().Links[0].PathEpoch;

        table.Apply(CreateNewLinkMessage(2, "eth0", CreateAttribute(44, BitConverter.GetBytes(linkEvent))));

        Assert.Equal(isPathChange, table.ToSnapshot().Links[0].PathEpoch != before);
    }

    [Fact]
    public void Path_epoch_changes_when_LACP_stops_using_a_member_that_keeps_its_carrier()
    {
        static byte[] CreateMemberInfo(byte state) => CreateAttribute(
            18, [.. CreateAttribute(4, [.. "bond\0"u8]), .. CreateAttribute(5, CreateAttribute(1, [state]))]);
        var table = CreateCompleteTable();
        table.Apply(CreateNewLinkMessage(2, "eth0", CreateMemberInfo(state: 0)));
        var before = table.ToSnapshot().Links[0].PathEpoch;

        table.Apply(CreateNewLinkMessage(2, "eth0", CreateMemberInfo(state: 1)));

        Assert.NotEqual(before, table.ToSnapshot().Links[0].PathEpoch);
    }

    private static LinkTable CreateCompleteTable()
    {
        var table = new LinkTable();
        table.Apply([.. CreateNewLinkMessage(2, "eth0"), .. DoneMessage]);
        return table;
    }

    private static IEnumerable<string> GetNames(LinkTable table) => table.ToSnapshot().Links.Select(link => link.Name);

    private static byte[] CreateNewLinkMessage(int index, string name, params byte[] attributes) =>
        CreateMessage(NetlinkMessage.RTM_NEWLINK, [.. CreateLinkPayload(AF_UNSPEC, index, name), .. attributes]);

    private static byte[] CreateLinkPayload(byte family, int index, string name) =>
    [
        family, 0, 1, 0, .. BitConverter.GetBytes(index), 0x41, 0, 0, 0, 0, 0, 0, 0,
        .. CreateAttribute(3, [.. Encoding.UTF8.GetBytes(name), 0]),
        .. CreateAttribute(1, [2, 0, 0, 0, 0, 1]),
    ];

    private static byte[] CreateAttribute(ushort type, byte[] value) => Pad(
        [.. BitConverter.GetBytes((ushort)(value.Length + 4)), .. BitConverter.GetBytes(type), .. value]);

    private static byte[] CreateMessage(ushort type, byte[] payload, ushort flags = 0)
    {
        var header = new byte[NetlinkMessage.HeaderLength];
        MemoryMarshal.Write(header, header.Length + payload.Length);
        MemoryMarshal.Write(header.AsSpan(4), type);
        MemoryMarshal.Write(header.AsSpan(6), flags);
        return Pad([.. header, .. payload]);
    }

    private static byte[] Pad(byte[] bytes) =>
        [.. bytes, .. new byte[NetlinkAttribute.Align(bytes.Length) - bytes.Length]];
}
