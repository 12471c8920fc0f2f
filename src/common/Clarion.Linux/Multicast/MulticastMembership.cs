using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Multicast;

/// <summary>
/// Joins IPv6 multicast groups. The kernel then sends MLD reports, and switches and NICs deliver the groups' traffic.
/// Memberships are reference counted, because several addresses can share a solicited-node group. This class is not
/// thread-safe.
/// </summary>
public sealed unsafe class MulticastMembership : IDisposable
{
    /// <summary>
    /// The maximum number of sockets, which is enough for 90,000 groups. One socket holds about 360 groups with the
    /// <c>net.core.optmem_max</c> default of older kernels (20,480) and about 2,340 with the current default.
    /// </summary>
    public const int MaxSockets = 256;

    private const int RequestLength = 20; // The size of struct ipv6_mreq: the group address and the interface index.

    private readonly Dictionary<(InterfaceIndex Interface, IpAddress Group), (MembershipSocket Socket, int RefCount)>
        memberships = [];

    private readonly List<MembershipSocket> sockets = [];

    /// <summary>The number of memberships. A group counts once for each interface.</summary>
    public int Count => memberships.Count;

    public int SocketCount => sockets.Count;

    /// <summary>
    /// Joins a group or increments its reference count. Each successful call must be paired with a call to
    /// <see cref="Leave"/>.
    /// </summary>
    public bool TryJoin(InterfaceIndex index, IpAddress group, out LinuxFailure failure)
    {
        failure = default;
        if (memberships.TryGetValue((index, group), out var membership))
        {
            memberships[(index, group)] = (membership.Socket, membership.RefCount + 1);
            return true;
        }

        var errno = Join(index, group, out var socket);
        if (errno == Errno.None)
            memberships.Add((index, group), (socket, 1));
        else
            failure = new LinuxFailure(LinuxOperation.JoinGroup, errno);
        return errno == Errno.None;
    }

    /// <summary>
    /// Decrements the reference count of a group and leaves the group at zero. The interface does not need to exist
    /// anymore.
    /// </summary>
    public void Leave(InterfaceIndex index, IpAddress group)
    {
        Invariant.Check(
            memberships.TryGetValue((index, group), out var membership), "every Leave call has a matching TryJoin");
        var (socket, referenceCount) = membership;
        if (referenceCount > 1)
        {
            memberships[(index, group)] = (socket, referenceCount - 1);
            return;
        }

        memberships.Remove((index, group));
        socket.HasCapacity = true;
        _ = SetMembershipOption(socket.Handle, LibC.IPV6_DROP_MEMBERSHIP, index, group);
    }

    public void Dispose()
    {
        foreach (var socket in sockets)
            socket.Handle.Dispose();
        sockets.Clear();
        memberships.Clear();
    }

    /// <summary>Joins a group on the first socket that has capacity, or on a new socket.</summary>
    private Errno Join(InterfaceIndex index, IpAddress group, out MembershipSocket socket)
    {
        foreach (var candidate in sockets.Where(candidate => candidate.HasCapacity))
        {
            socket = candidate;
            var result = SetMembershipOption(candidate.Handle, LibC.IPV6_ADD_MEMBERSHIP, index, group);
            if (result is not (Errno.ENOMEM or Errno.ENOBUFS))
                return result;
            candidate.HasCapacity = false;
        }

        socket = new MembershipSocket(LibC.Socket(LibC.AF_INET6, LibC.SOCK_DGRAM | LibC.SOCK_CLOEXEC, 0));
        Errno errno;
        if (socket.Handle.IsInvalid)
            errno = LibC.LastErrno;
        else if (sockets.Count == MaxSockets)
            errno = Errno.ENOMEM;
        else
            errno = SetMembershipOption(socket.Handle, LibC.IPV6_ADD_MEMBERSHIP, index, group);
        if (errno == Errno.None)
            sockets.Add(socket);
        else
            socket.Handle.Dispose();
        return errno;
    }

    private static Errno SetMembershipOption(SafeFileHandle socket, int option, InterfaceIndex index, IpAddress group)
    {
        var request = stackalloc byte[RequestLength];
        var fields = new Span<byte>(request, RequestLength);
        group.WriteBytes(fields);
        MemoryMarshal.Write(fields[16..], index.Value);
        return LibC.SetSockOpt(socket, LibC.IPPROTO_IPV6, option, request, RequestLength) == 0
            ? Errno.None : LibC.LastErrno;
    }

    /// <summary>A socket that is used only to hold group memberships.</summary>
    private sealed class MembershipSocket(SafeFileHandle handle)
    {
        public SafeFileHandle Handle => handle;

        /// <summary>
        /// Whether the socket may accept another group. It is cleared when a join fails for lack of memory.
        /// </summary>
        public bool HasCapacity { get; set; } = true;
    }
}
