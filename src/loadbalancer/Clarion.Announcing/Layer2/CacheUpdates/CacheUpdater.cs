using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.CacheUpdates;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Layer2.CacheUpdates;

/// <summary>
/// Corrects the neighbor caches that ignore announcements. It connects <see cref="CacheUpdateSchedule"/> and
/// <see cref="RequesterTable"/> to the sockets. Only the announcer loop may call this type.
/// </summary>
internal sealed class CacheUpdater : ICacheUpdateTargets, IDisposable
{
    /// <summary>The limit for one interface and IP family. Some CNI plugins add a route through every node.</summary>
    private const int MaxGateways = 4;

    private readonly CacheUpdateContext context;
    private readonly ActiveInterfaceSet interfaces;
    private readonly ConflictMonitor conflicts;
    private readonly RequesterTable requesters;
    private readonly RequestListener listener;
    private readonly byte[] frame = new byte[CacheUpdate.MaxLength];

    public CacheUpdater(
        CacheUpdateContext context,
        AnnouncementSchedule announcements,
        ActiveInterfaceSet interfaces,
        ConflictMonitor conflicts,
        ILogger logger)
    {
        this.context = context;
        this.interfaces = interfaces;
        this.conflicts = conflicts;
        requesters = new RequesterTable(context.IsLoadBalancerIp, context.IsNodeIp);
        listener = new RequestListener(context.GetRanges, interfaces, requesters, logger);
        Schedule = new CacheUpdateSchedule(announcements, this);
    }

    public CacheUpdateSchedule Schedule { get; }

    /// <summary>Sends the frame that is due, if any.</summary>
    /// <param name="isMuted">Returns whether to discard the frame.</param>
    public void SendDueFrame(Func<bool> isMuted, Instant now)
    {
        if (Schedule.OnDeadline(now) is not { } update || isMuted())
            return;
        var active = interfaces.Find(update.Interface)!;
        var length = update.Write(active.Plan.Mac, frame);
        // A failed send has the same effect as a lost frame.
        _ = active.GetSocket(update.Address.Family).TrySend(frame.AsSpan(0, length), out _);
    }

    /// <inheritdoc cref="RequestListener.Receive"/>
    public void ReceiveRequests(Instant now) => listener.Receive(now);

    public bool MayUpdate(InterfaceIndex index, IpAddress address) =>
        interfaces.Find(index)?.Plan.Addresses.ContainsKey(address) == true && !context.IsSpread(address);

    public IReadOnlyList<IpAddress> GetGateways(InterfaceIndex index, IpAddress address)
    {
        if (!conflicts.IsProbed(index, address))
            return [];
        var gateways = context.GetGateways(interfaces.Find(index)!.Plan.Name)
            .Where(gateway => gateway.Family == address.Family && !context.IsNodeIp(gateway));
        return [.. gateways.Distinct().Take(MaxGateways)];
    }

    public IEnumerable<CacheUpdateTarget> GetRequesters(InterfaceIndex index, IpAddress address) =>
        requesters.GetRequesters(index, address);

    public void Dispose() => listener.Dispose();
}
