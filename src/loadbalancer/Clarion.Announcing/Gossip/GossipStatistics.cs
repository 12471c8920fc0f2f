using Clarion.Linux.Interop;
using Clarion.Membership;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Gossip;

/// <summary>
/// Holds the gossip counters for metrics and diagnostics. Any thread may read them, and the instance survives restarts
/// of the gossip loop.
/// </summary>
internal sealed class GossipStatistics(NodeName localNode, ILogger logger)
{
    private volatile Errno bindError;

    /// <summary>The probe statistics of each peer.</summary>
    public ImmutableSortedDictionary<NodeName, PingStatistics> Pings
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = ImmutableSortedDictionary<NodeName, PingStatistics>.Empty;

    /// <summary>The longest recent delay of a probe round. High values mean that the speaker lacks CPU time.</summary>
    public RecentPeak SchedulingDelay { get; } = new();

    /// <summary>Whether the speaker has read a gossip key. Without a key, it exchanges no messages.</summary>
    public bool HasKey
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <inheritdoc cref="GossipSockets.BindError"/>
    public Errno BindError
    {
        get => bindError;
        set => bindError = value;
    }

    public DroppedDatagrams Dropped { get; } = new(localNode, logger);

    public Takeovers Takeovers { get; } = new();
}
