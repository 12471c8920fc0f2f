namespace Clarion.Linux.Interop;

/// <summary>A failed kernel operation.</summary>
/// <param name="Operation">A description of the failure, usually a constant from <see cref="LinuxOperation"/>.</param>
/// <param name="Errno">The error that the kernel returned.</param>
public readonly record struct LinuxFailure(string Operation, Errno Errno)
{
    /// <summary>Returns a message with the operation, the error and a suggested fix.</summary>
    public override string ToString() => $"{Operation}: {Errno}. {Remedy}";

    private string Remedy => (Operation, Errno) switch
    {
        (LinuxOperation.OpenPacketSocket or LinuxOperation.OpenPingSocket or LinuxOperation.OpenRouterDiscoverySocket,
            Errno.EPERM or Errno.EACCES) =>
            "The capability NET_RAW is missing: run as uid 0 with securityContext.capabilities.add [\"NET_RAW\"]",
        (LinuxOperation.ChangeRoutes, Errno.EPERM) =>
            "The capability NET_ADMIN is missing: run as uid 0 with securityContext.capabilities.add [\"NET_ADMIN\"]",
        (LinuxOperation.ListSockets, Errno.ENOENT or Errno.EPROTONOSUPPORT) => "Load the kernel module tcp_diag",
        (LinuxOperation.EnterNamespace, _) => "Run as root",
        (LinuxOperation.BindToPort, Errno.EADDRINUSE) =>
            "Another process is using the port, possibly a speaker that is being replaced. Clarion will retry",
        (LinuxOperation.OpenPacketSocket or LinuxOperation.OpenNetlinkSocket, Errno.EAFNOSUPPORT) =>
            "The kernel, or a seccomp or AppArmor profile, blocks this socket type: allow it for the container",
        (LinuxOperation.JoinGroup, Errno.ENODEV or Errno.EADDRNOTAVAIL or Errno.EINVAL or Errno.EAFNOSUPPORT) =>
            "IPv6 is disabled on the interface: set an MTU of at least 1280 and "
            + "net.ipv6.conf.<interface>.disable_ipv6=0, or do not announce IPv6 addresses on it",
        (LinuxOperation.JoinGroup, Errno.ENOMEM or Errno.ENOBUFS) =>
            "The memory for multicast memberships is exhausted: raise net.core.optmem_max",
        (_, Errno.ENODEV or Errno.ENXIO or Errno.ENETDOWN) =>
            "The interface is down or was removed. Clarion will retry when it is up again",
        (_, Errno.EMFILE or Errno.ENFILE) => "Raise the open file limit",
        (_, Errno.ENOMEM or Errno.ENOBUFS) => "The kernel is low on socket memory. Clarion will retry",
        _ => "Clarion will retry",
    };
}

/// <summary>Provides the descriptions of failed kernel operations for <see cref="LinuxFailure"/> messages.</summary>
internal static class LinuxOperation
{
    public const string OpenPacketSocket = "cannot open a packet socket";
    public const string AttachFilter = "cannot attach a filter to a packet socket";
    public const string BindToInterface = "cannot bind a socket to the interface";
    public const string OpenNetlinkSocket = "cannot monitor network interfaces through netlink";
    public const string ReadNetlink = "cannot list network interfaces through netlink";
    public const string ListSockets = "cannot list TCP sockets through netlink";
    public const string ChangeRoutes = "cannot change routing rules and routes";
    public const string JoinGroup = "cannot join a multicast group on the interface";
    public const string OpenEvent = "cannot create an eventfd";
    public const string EnterNamespace = "cannot enter a network namespace";
    public const string OpenPingSocket = "cannot open an ICMP socket for pings";
    public const string OpenRouterDiscoverySocket = "cannot open a socket for router advertisements";
    public const string OpenDatagramSocket = "cannot open a UDP socket";
    public const string BindToPort = "cannot listen on the UDP port";
}

/// <summary>
/// A Linux error number, named as in <c>errno.h</c>. Values that are not listed here are preserved as numbers.
/// </summary>
public enum Errno
{
    None = 0,
    EPERM = 1,
    ENOENT = 2,
    ESRCH = 3,
    EINTR = 4,
    ENXIO = 6,
    EAGAIN = 11,
    ENOMEM = 12,
    EACCES = 13,
    EBUSY = 16,
    EEXIST = 17,
    ENODEV = 19,
    EINVAL = 22,
    ENFILE = 23,
    EMFILE = 24,
    EPROTONOSUPPORT = 93,
    EOPNOTSUPP = 95,
    EAFNOSUPPORT = 97,
    EADDRINUSE = 98,
    EADDRNOTAVAIL = 99,
    ENETDOWN = 100,
    ENOBUFS = 105,
}
