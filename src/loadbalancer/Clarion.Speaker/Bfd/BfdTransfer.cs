using Clarion.Bfd;
using Clarion.Linux.Datagrams;

namespace Clarion.Speaker.Bfd;

/// <summary>A running BFD session that one speaker passes to its successor.</summary>
/// <param name="Sender">The sending socket. A session must keep its source port (RFC 5881, section 4).</param>
/// <param name="Receiver">The receiving socket, which several sessions may share.</param>
internal sealed record BfdTransfer(
    BfdSnapshot Snapshot, bool IsMultihop, DatagramSocket Sender, DatagramSocket Receiver);
