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

    /// <summary>The inputs that could not be read or are unusable.</summary>
    public List<Diagnostic> Problems { get; } = [];

    /// <summary>Whether the address or the interface with which the agent started has been replaced.</summary>
    public bool IsRenumbered { get; init; }

    /// <summary>Whether the node has no address in the subnet of the first VIP, as after a DHCP lease ends.</summary>
    public bool HasLeftSubnet { get; init; }

    /// <summary>Whether the node may take the second address of the VIP.</summary>
    public bool IsSecondAddressUsable { get; init; }

    /// <summary>The default gateways on the agent's interface.</summary>
    public ImmutableArray<IpAddress> Gateways { get; init; } = [];

    /// <inheritdoc cref="VipNodeFacts.Mac"/>
    public MacAddress Mac { get; init; }

    /// <inheritdoc cref="VipNodeFacts.UnroutedAddresses"/>
    public ValueArray<IpAddress> UnroutedAddresses { get; init; }
}

/// <summary>Takes a <see cref="VipNodeSnapshot"/> every second, so that a slow disk cannot delay a failover.</summary>
internal sealed class VipNodeReader(
    VipOptions options, InterfaceSubnet local, ImmutableArray<byte[]> initialKeys, TimeProvider time, ILogger logger)
{
    /// <summary>The interval for reading the routing tables, which can be large.</summary>
    private static readonly TimeSpan RouteInterval = TimeSpan.FromSeconds(5);

    private volatile VipNodeSnapshot current = new(initialKeys);
    private ImmutableArray<InterfaceSubnet> table = [local];
    private List<DefaultGateway> gateways = [];
    private Instant readRoutesAt;
    private bool wasInSubnet = true;

    /// <summary>The latest snapshot, which is no longer modified. Any thread may read it.</summary>
    public VipNodeSnapshot Current => current;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        do
            current = TakeSnapshot();
        while (await timer.WaitForNextTickAsync(cancellationToken));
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
            snapshot.Problems.Add(VipReason.VipKernelRequestFailed.Describe(
                $"Cannot list the connections to {address} ({errno}), so idle clients notice a move late",
                "Load the kernel module tcp_diag."));
        }

        snapshot.Connections.AddRange(connections);
    }

    private VipNodeSnapshot TakeSnapshot()
    {
        var tableProblem = VipPreflight.ReadAddresses(out var newTable);
        if (tableProblem is null)
            table = newTable;
        if (Instant.Now(time) >= readRoutesAt)
        {
            gateways = [.. DefaultGateway.ReadAll()];
            readRoutesAt = Instant.Now(time) + RouteInterval;
        }

        var found = VipPreflight.FindInterface(table, options.Addresses[0]);
        var secondProblem = options.Addresses is [_, var second] ? CheckSecondAddress(second) : null;
        var snapshot = new VipNodeSnapshot(ReadKeys(out var keyError))
        {
            IsRenumbered = found is not null && !table.Any(IsLocal),

            // One missing address is tolerated, because a network manager that restarts may add it again.
            HasLeftSubnet = found is null && !wasInSubnet,
            IsSecondAddressUsable = secondProblem is null,
            Gateways = [.. gateways.Where(item => item.Interface == local.Interface).Select(item => item.Address)],
            Mac = found?.Mac ?? current.Mac,
            UnroutedAddresses = options.Addresses.RemoveAll(
                address => gateways.Exists(gateway => gateway.Address.Family == address.Family)),
        };
        wasInSubnet = found is not null;

        snapshot.Problems.AddRange(new[] { tableProblem, secondProblem }.OfType<Diagnostic>());
        if (snapshot.HasLeftSubnet)
            snapshot.Problems.Add(VipPreflight.DescribeMissingSubnet(options.Addresses[0]));
        if (keyError is not null)
            snapshot.Problems.Add(VipReason.VipKeyFileInvalid.Describe(keyError));
        foreach (var address in options.Addresses)
            AddConnections(address, snapshot);
        return snapshot;
    }

    private Diagnostic? CheckSecondAddress(IpAddress address)
    {
        var found = VipPreflight.FindInterface(table, address);
        return VipPreflight.CheckAddress(address, found, table, gateways) ?? found switch
        {
            null => VipPreflight.DescribeMissingSubnet(address),
            { Interface: var name } when name != local.Interface => VipReason.VipAddressUnusable.Describe(
                $"{address} belongs to {name} instead of {local.Interface}", "Choose both addresses on one network."),
            _ => null,
        };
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
