using Clarion.Bgp.Messages;

namespace Clarion.Bgp.Session;

/// <summary>
/// Counts the messages exchanged with a peer across all of its sessions. One thread updates the counters, and other
/// threads may read them concurrently.
/// </summary>
public sealed class MessageCounts
{
    private readonly long[] sent = new long[(int)MessageType.RouteRefresh + 1];
    private readonly long[] received = new long[(int)MessageType.RouteRefresh + 1];

    public long GetSent(MessageType type) => sent[(int)type];

    public long GetReceived(MessageType type) => received[(int)type];

    internal void AddSent(ReadOnlySpan<byte> message) => sent[message[MessageHeader.Size - 1]]++;

    internal void AddReceived(MessageType type) => received[(int)type]++;
}
