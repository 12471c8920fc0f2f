namespace Clarion.Bfd;

/// <summary>The state from which another process can continue a BFD session without the peer noticing.</summary>
/// <param name="Local">The packet that the session currently sends.</param>
/// <param name="Remote">The peer's last packet, or null if none arrived within the detection time.</param>
public sealed record BfdSnapshot(BfdPacket Local, BfdPacket? Remote);
