using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Links;

/// <summary>
/// Builds a snapshot of all links from the datagrams of one netlink socket. Events may be interleaved with the initial
/// dump, and the kernel queues both in chronological order.
/// </summary>
internal sealed class LinkTable
{
    private readonly SortedDictionary<InterfaceIndex, Link> links = [];
    private readonly int firstEpoch;

    /// <param name="firstEpoch">
    /// The initial <see cref="Link.Ipv6Epoch"/> and <see cref="Link.PathEpoch"/> of every link. It must be higher than
    /// all earlier epochs, because changes made before this socket was opened are unknown.
    /// </param>
    public LinkTable(int firstEpoch = 0)
    {
        this.firstEpoch = firstEpoch;
        LastEpoch = firstEpoch;
    }

    /// <summary>The error that the kernel returned for the dump, or <c>null</c> if there was none.</summary>
    public Errno? DumpError { get; private set; }

    /// <summary>The highest <see cref="Link.Ipv6Epoch"/> or <see cref="Link.PathEpoch"/> so far.</summary>
    public int LastEpoch { get; private set; }

    /// <summary>Whether the initial dump has finished.</summary>
    public bool IsComplete { get; private set; }

    public LinkSnapshot ToSnapshot() => new([.. links.Values]);

    /// <summary>Applies all messages in a datagram.</summary>
    /// <returns>
    /// <c>false</c> if the dump failed or was interrupted by a change. The caller must then start over with a new
    /// socket.
    /// </returns>
    public bool Apply(ReadOnlySpan<byte> datagram)
    {
        while (NetlinkMessage.TryRead(ref datagram, out var message))
        {
            if (message.Type == NetlinkMessage.NLMSG_ERROR)
                DumpError = ReadErrno(message.Payload);
            if (DumpError is not null || (message.Flags & NetlinkMessage.NLM_F_DUMP_INTR) != 0)
                return false;
            if (message.Type == NetlinkMessage.NLMSG_DONE)
                IsComplete = true;
            else
                Apply(message);
        }

        return true;
    }

    /// <summary>
    /// Reads the negated errno at the start of <c>struct nlmsgerr</c>. A successful dump is not acknowledged, so the
    /// message is always an error.
    /// </summary>
    private static Errno ReadErrno(ReadOnlySpan<byte> payload) =>
        payload.Length < sizeof(int) ? Errno.EINVAL : (Errno)(-MemoryMarshal.Read<int>(payload));

    private void Apply(NetlinkMessage message)
    {
        var isLink = message.Type is NetlinkMessage.RTM_NEWLINK or NetlinkMessage.RTM_DELLINK;
        if (!isLink || !LinkMessage.TryRead(message.Payload, out var link))
            return;
        if (message.Type == NetlinkMessage.RTM_DELLINK)
        {
            links.Remove(link!.Index);
            return;
        }

        links[link!.Index] = link with
        {
            Ipv6Epoch = UpdateEpoch(link),
            PathEpoch = UpdatePathEpoch(link, LinkMessage.IsPathEvent(message.Payload)),
        };
    }

    private int UpdatePathEpoch(Link link, bool isPathEvent)
    {
        if (!links.TryGetValue(link.Index, out var previous))
            return firstEpoch;
        return isPathEvent || link.PathState != previous.PathState ? ++LastEpoch : previous.PathEpoch;
    }

    private int UpdateEpoch(Link link)
    {
        if (!links.TryGetValue(link.Index, out var previous))
            return firstEpoch;
        return previous.HasIpv6CapableMtu && !link.HasIpv6CapableMtu ? ++LastEpoch : previous.Ipv6Epoch;
    }
}
