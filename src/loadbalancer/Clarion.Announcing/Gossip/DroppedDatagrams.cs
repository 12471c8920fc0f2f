using Clarion.Membership;
using Clarion.Membership.Wire;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Gossip;

/// <summary>
/// Counts the datagrams that were dropped on the gossip port. Each drop reason is logged once, and then not again until
/// an hour has passed without such a drop. The gossip thread writes the counters, and any thread may read them.
/// </summary>
internal sealed class DroppedDatagrams(NodeName localNode, ILogger logger)
{
    private static readonly TimeSpan LogSuppressionWindow = TimeSpan.FromHours(1);
    private static readonly int ReasonCount = Enum.GetValues<DatagramDropReason>().Length;

    private readonly long[] counts = new long[ReasonCount];
    private readonly Instant?[] lastDroppedAt = new Instant?[ReasonCount];

    /// <summary>The number of datagrams that were dropped for the given reason.</summary>
    public long this[DatagramDropReason reason] => Volatile.Read(ref counts[(int)reason]);

    public void Record(DatagramDropReason reason, GossipEndpoint sender, Instant now)
    {
        var index = (int)reason;
        Volatile.Write(ref counts[index], counts[index] + 1);

        var hasOccurredRecently = now - lastDroppedAt[index] < LogSuppressionWindow;
        if (!hasOccurredRecently)
            LogDrop(reason, sender.Address);
        lastDroppedAt[index] = now;
    }

    private void LogDrop(DatagramDropReason reason, IpAddress sender)
    {
        switch (reason)
        {
            case DatagramDropReason.NotGossip:
                Log.ForeignDatagram(logger, sender);
                break;
            case DatagramDropReason.WrongKey:
                Log.WrongKey(logger, sender);
                break;
            case DatagramDropReason.Malformed:
                Log.MalformedMessage(logger, sender);
                break;
            case DatagramDropReason.OtherVersion:
                Log.IncompatibleVersion(logger, sender);
                break;
            case DatagramDropReason.SameName:
                Log.DuplicateNodeName(logger, sender, localNode);
                break;
            case DatagramDropReason.UnknownKind:
                // Newer speakers may send additional message kinds. That is expected, so it is not logged.
                break;
        }
    }
}

/// <summary>Why a datagram was dropped. The member names are metric label values.</summary>
internal enum DatagramDropReason
{
    /// <summary>The datagram does not have the format of Clarion's gossip.</summary>
    NotGossip,

    /// <summary>The datagram was encrypted with an unknown key or modified in transit.</summary>
    WrongKey,

    /// <summary>See <see cref="GossipFault.Malformed"/>.</summary>
    Malformed,

    /// <summary>See <see cref="GossipFault.OtherVersion"/>.</summary>
    OtherVersion,

    /// <summary>See <see cref="GossipFault.UnknownKind"/>.</summary>
    UnknownKind,

    /// <summary>The sender uses this node's name.</summary>
    SameName,
}
