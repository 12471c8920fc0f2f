using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Streams;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>The inputs of the agent that can be slow to read.</summary>
/// <param name="Keys">The last valid keys. The array is reused while the keys are unchanged.</param>
internal sealed record VipNodeSnapshot(ImmutableArray<byte[]> Keys)
{
    /// <summary>The connections of remote clients to the VIP on this node.</summary>
    public List<VipConnection> Connections { get; } = [];

    /// <summary>The inputs that could not be read, each with its fix.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Whether the address or the interface with which the agent started has been replaced.</summary>
    public bool IsRenumbered { get; init; }

    /// <summary>Whether the node has no address in the subnet of a VIP, as after its DHCP lease has ended.</summary>
    public bool HasLeftSubnet { get; init; }
}

/// <summary>Takes a <see cref="VipNodeSnapshot"/> every second, so that a slow disk cannot delay a failover.</summary>
internal sealed class VipNodeReader(
    VipOptions options, InterfaceSubnet local, ImmutableArray<byte[]> initialKeys, TimeProvider time, ILogger logger)
{
    private volatile VipNodeSnapshot current = new(initialKeys);

    /// <summary>The latest snapshot, which is no longer modified. Any thread may read it.</summary>
    public VipNodeSnapshot Current => current;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        var wasInSubnet = true;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var tableError = VipPreflight.ReadAddresses(out var table);
            var isInSubnet = VipPreflight.FindInterface(table, options.Addresses, out _) is null;

            // One missing address is tolerated, because a network manager that restarts may add it again.
            var snapshot = new VipNodeSnapshot(ReadKeys(out var keyError))
            {
                IsRenumbered = isInSubnet && !table.Any(IsLocal),
                HasLeftSubnet = tableError is null ? !isInSubnet && !wasInSubnet : current.HasLeftSubnet,
            };
            if (tableError is null)
                wasInSubnet = isInSubnet;
            else
                snapshot.Problems.Add(tableError);
            if (snapshot.HasLeftSubnet)
                snapshot.Problems.Add($"{local.Interface} has lost its address in the subnet of the VIP. Restore it.");
            if (keyError is not null)
                snapshot.Problems.Add($"{keyError} Until then, the agent keeps its keys but cannot restart.");
            foreach (var address in options.Addresses)
                AddConnections(address, snapshot);
            current = snapshot;
        }
    }

    /// <summary>Lists the connections of remote clients to an address on this node.</summary>
    /// <returns>The kernel's error, or <see cref="Errno.None"/> on success.</returns>
    public static Errno ReadConnections(IpAddress address, out List<VipConnection> connections)
    {
        var errno = TcpSocketTable.ReadLocal(address, out var entries);
        connections = entries.FindAll(entry => entry.Remote != address)
            .ConvertAll(entry => new VipConnection(entry.Remote, (ushort)entry.RemotePort, (ushort)entry.LocalPort));
        return errno;
    }

    private static void AddConnections(IpAddress address, VipNodeSnapshot snapshot)
    {
        var errno = ReadConnections(address, out var connections);
        if (errno != Errno.None)
        {
            snapshot.Problems.Add($"Cannot list the connections to {address} ({errno}), so idle clients notice a move "
                + "late. Load the kernel module tcp_diag.");
        }

        snapshot.Connections.AddRange(connections);
    }

    private ImmutableArray<byte[]> ReadKeys(out string? error)
    {
        error = VipKeyFile.Read(options, out var keys);
        var ids = keys.Select(VipKeyFile.GetKeyId).ToList();
        if (error is not null || ids.SequenceEqual(current.Keys.Select(VipKeyFile.GetKeyId)))
            return current.Keys;
        var text = string.Join(", ", ids);
        Log.KeysChanged(logger, text);
        return keys;
    }

    private bool IsLocal(InterfaceSubnet entry) => entry.Address == local.Address && entry.Interface == local.Interface;
}
