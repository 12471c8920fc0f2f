using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Streams;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>Keeps one address of the VIP on the loopback interface while this node owns it.</summary>
internal sealed class VipAddress(IpAddress address, ILogger logger)
{
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time in which the announcer confirms a conflict with a host that replies late.</summary>
    private static readonly TimeSpan ProbationPeriod = TimeSpan.FromSeconds(3);

    private Instant? freeSince;
    private Instant renewAt;
    private TimeSpan appliedLifetime;
    private Instant localCheckAt;
    private string? conflictingInterface;
    private MacAddress? conflictingHost;

    public IpAddress Address => address;

    /// <summary>Whether this agent or its predecessor has added the address.</summary>
    public bool IsHeld { get; private set; } =
        KernelAddressTable.Read().Any(entry => entry.Address == address && LoopbackAddresses.IsManaged(entry));

    /// <summary>Returns whether another program has added the address to this node, which ARP cannot show.</summary>
    public bool HasLocalConflict(Instant now)
    {
        if (!IsHeld && now >= localCheckAt)
        {
            localCheckAt = now + RenewalInterval;
            var name = KernelAddressTable.Read()
                .Where(entry => entry.Address == address && !LoopbackAddresses.IsManaged(entry))
                .Select(entry => entry.Interface).FirstOrDefault();
            if (name is not null && name != conflictingInterface)
                Log.LocalConflict(logger, address, name);
            conflictingInterface = name;
        }

        return conflictingInterface is not null;
    }

    /// <summary>Records the result of conflict detection, and returns whether it shows an unused address.</summary>
    public bool ConfirmFree(bool appearsFree, Instant now)
    {
        freeSince = appearsFree ? freeSince ?? now : null;
        return now - freeSince >= ProbationPeriod;
    }

    /// <summary>Logs the host that also replies for the address, if that host has changed.</summary>
    public void ReportConflict(MacAddress? host)
    {
        if (host is { } mac && host != conflictingHost)
        {
            if (IsHeld)
                Log.DuplicateAddress(logger, address, mac);
            else
                Log.WaitingForHost(logger, address, mac);
        }

        conflictingHost = host;
    }

    /// <summary>Adds the address, or renews it if that is due.</summary>
    /// <exception cref="IOException">The kernel rejected the address.</exception>
    public void Hold(TimeSpan lifetime, string explanation, Instant now)
    {
        if (IsHeld && now < renewAt && lifetime == appliedLifetime)
            return;
        ThrowIfFailed(LoopbackAddresses.Set(address, lifetime));
        if (renewAt == Instant.Zero)
            Log.Took(logger, address, explanation);
        IsHeld = true;
        appliedLifetime = lifetime;
        renewAt = now + RenewalInterval;
    }

    /// <summary>Resets the clients, whose idle watches would hang otherwise, and removes the address.</summary>
    /// <exception cref="IOException">The kernel did not remove the address.</exception>
    public void Release(string explanation)
    {
        freeSince = null;
        if (!IsHeld)
            return;

        // The second pass resets the clients that reconnected to this node during the first.
        var errno = TcpSocketTable.ResetConnections(address);
        if (errno == Errno.None)
            errno = TcpSocketTable.ResetConnections(address);
        if (errno != Errno.None)
            Log.ResetFailed(logger, address, errno);
        ThrowIfFailed(LoopbackAddresses.Remove(address));
        IsHeld = false;
        renewAt = Instant.Zero;
        Log.Released(logger, address, explanation);
    }

    private void ThrowIfFailed(Errno errno)
    {
        if (errno != Errno.None)
            throw new IOException($"Cannot change {address} on lo ({errno}). Check that lo supports {address.Family}.");
    }
}
