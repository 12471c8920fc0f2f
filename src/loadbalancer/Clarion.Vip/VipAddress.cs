using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Streams;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>Keeps one address of the VIP on the loopback interface while this node owns it.</summary>
/// <param name="ignoresConflicts">Whether the address may also be on another interface.</param>
/// <param name="isFirst">Whether a kernel error ends the agent. For the second address, it is only reported.</param>
internal sealed class VipAddress(IpAddress address, bool isFirst, bool ignoresConflicts, ILogger logger)
{
    /// <summary>The interface to which kube-proxy adds the IPs of all Services in IPVS mode.</summary>
    private const string IpvsInterface = "kube-ipvs0";

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time in which the announcer confirms a conflict with a host that replies late.</summary>
    private static readonly TimeSpan ProbationPeriod = TimeSpan.FromSeconds(3);

    private Instant? freeSince;

    /// <summary>When to renew the address, or null unless this agent has added it.</summary>
    private Instant? renewAt;
    private TimeSpan appliedLifetime;
    private Instant localCheckAt;

    public IpAddress Address => address;

    public bool IsFirst => isFirst;

    /// <summary>The kernel's rejection of the latest change, or null.</summary>
    public Diagnostic? Problem { get; private set; }

    /// <summary>Whether this agent or its predecessor has added the address.</summary>
    public bool IsHeld { get; private set; } = IsInKernel(address);

    /// <summary>The interface to which another program has added the address, or null.</summary>
    public string? ConflictingInterface { get; private set; }

    /// <summary>
    /// Whether this node cannot take the address because another program has added it. kube-proxy's interface does not
    /// count, because any tenant could then block the VIP with a Service.
    /// </summary>
    public bool IsBlocked => !IsHeld && ConflictingInterface is not (null or IpvsInterface);

    /// <summary>Returns whether the kernel has an address that an agent added and that has not expired.</summary>
    public static bool IsInKernel(IpAddress address) =>
        KernelAddressTable.Read().Any(entry => entry.Address == address && LoopbackAddresses.IsManaged(entry));

    /// <summary>Checks whether another program has added the address to this node, which ARP cannot show.</summary>
    public void CheckLocalConflict(Instant now)
    {
        if (now < localCheckAt)
            return;
        localCheckAt = now + RenewalInterval;
        ConflictingInterface = KernelAddressTable.Read()
            .Where(entry => entry.Address == address && !LoopbackAddresses.IsManaged(entry))
            .Select(entry => entry.Interface).OrderBy(name => name == IpvsInterface)
            .FirstOrDefault(name => name == "lo" || !ignoresConflicts);
    }

    /// <summary>Records the result of conflict detection, and returns whether it shows an unused address.</summary>
    public bool ConfirmFree(bool appearsFree, Instant now)
    {
        freeSince = appearsFree ? freeSince ?? now : null;
        return now - freeSince >= ProbationPeriod;
    }

    /// <summary>Resets the connections that an expired address has left, such as those of the local kubelet.</summary>
    public void ResetOrphanedConnections()
    {
        if (KernelAddressTable.Read() is { IsEmpty: false } table && table.All(entry => entry.Address != address))
            ResetConnections();
    }

    /// <summary>Adds the address, or renews it if that is due.</summary>
    /// <exception cref="IOException">The kernel rejected the address.</exception>
    public void Hold(TimeSpan lifetime, string? explanation, Instant now)
    {
        if (IsHeld && now < renewAt && lifetime == appliedLifetime)
            return;
        var errno = IsHeld ? LoopbackAddresses.Set(address, lifetime) : LoopbackAddresses.TakeOver(address, lifetime);
        if (!CheckResult(errno))
            return;
        if (renewAt is null)
            Log.Took(logger, address, explanation);
        IsHeld = true;
        appliedLifetime = lifetime;
        renewAt = now + RenewalInterval;
    }

    /// <summary>Resets the clients, whose idle watches would hang otherwise, and removes the address.</summary>
    /// <returns>The connections that only the next owner can reset.</returns>
    /// <exception cref="IOException">The kernel did not remove the address.</exception>
    public List<VipConnection> Release(string? explanation)
    {
        freeSince = null;
        Problem = null;
        if (!IsHeld)
            return [];

        ResetConnections();
        CheckResult(LoopbackAddresses.Remove(address));

        // Clients reconnect until the address is removed. Without the address, a reset reaches only local clients.
        // If the connections cannot be listed, the reset fails too and logs the cause.
        _ = VipNodeReader.ReadConnections(address, out var remaining);
        ResetConnections();
        IsHeld = false;
        renewAt = null;
        Log.Released(logger, address, explanation);
        return remaining;
    }

    private void ResetConnections()
    {
        var errno = TcpSocketTable.ResetConnections(address);
        if (errno != Errno.None)
            Log.ResetFailed(logger, address, errno);
    }

    /// <returns>Whether the change has succeeded.</returns>
    private bool CheckResult(Errno errno)
    {
        Problem = null;
        if (errno == Errno.None)
            return true;
        Problem = VipReason.VipKernelRequestFailed.Describe(
            $"Cannot change {address} on lo ({errno})",
            $"Check that lo supports {address.Family} and that the agent can open netlink sockets.");
        if (isFirst)
            throw new IOException(DiagnosticText.Format(Problem));
        return false;
    }
}
