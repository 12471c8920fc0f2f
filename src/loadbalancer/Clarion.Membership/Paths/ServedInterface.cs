namespace Clarion.Membership.Paths;

/// <summary>An interface on a served network, which is a network on which layer 2 IPs are announced.</summary>
/// <param name="Name">The interface name.</param>
/// <param name="HasNodeAddress">Whether the interface has the node IP, so that probes already cover it.</param>
public readonly record struct ServedInterface(string Name, bool HasNodeAddress);

/// <summary>A peer whose beacons have stopped arriving on a served network, although its UDP gossip arrives.</summary>
/// <param name="Interface">The local interface on which the beacons used to arrive.</param>
/// <param name="Node">The peer.</param>
/// <param name="PeerInterface">The peer's interface that sent the beacons.</param>
/// <param name="ReceivesOtherNodes">Whether beacons of another peer still arrive on the local interface.</param>
public readonly record struct SilentLink(
    string Interface, NodeName Node, string PeerInterface, bool ReceivesOtherNodes);

/// <summary>The watched peers whose beacons have ever arrived on an interface that sends beacons itself.</summary>
/// <param name="Interface">The local interface.</param>
/// <param name="Peers">The peers, sorted by name.</param>
public readonly record struct BeaconSenders(string Interface, ValueArray<NodeName> Peers);
