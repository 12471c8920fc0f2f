using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// A packet that the caller of <see cref="MembershipProtocol"/> must send. It is a tagged struct rather than a class
/// hierarchy so that probe rounds do not allocate. Switch on <see cref="Kind"/> before reading the other properties.
/// </summary>
public readonly struct Transmission
{
    private readonly GossipMessage? message;

    private Transmission(TransmissionKind kind, GossipEndpoint destination, ushort sequence, GossipMessage? message)
    {
        Kind = kind;
        Destination = destination;
        Sequence = sequence;
        this.message = message;
    }

    public TransmissionKind Kind { get; }

    /// <summary>The destination of a ping or a message.</summary>
    public GossipEndpoint Destination { get; }

    /// <summary>The ICMP sequence number of a ping.</summary>
    public ushort Sequence { get; }

    /// <summary>The message to send.</summary>
    /// <exception cref="InvalidOperationException">The transmission is a ping or a gateway probe.</exception>
    public GossipMessage Message =>
        message ?? throw new InvalidOperationException($"A transmission of kind {Kind} has no message.");

    public static Transmission CreatePing(GossipEndpoint destination, ushort sequence) =>
        new Transmission(TransmissionKind.Ping, destination, sequence, message: null);

    public static Transmission CreateGatewayProbe() =>
        new Transmission(TransmissionKind.GatewayProbe, destination: default, sequence: 0, message: null);

    public static Transmission CreateMessage(GossipEndpoint destination, GossipMessage message) =>
        new Transmission(TransmissionKind.Message, destination, sequence: 0, message);

    public static Transmission CreateBeacon(GossipMessage.Beacon beacon) =>
        new Transmission(TransmissionKind.Beacon, destination: default, sequence: 0, beacon);
}

/// <summary>The cases of a <see cref="Transmission"/>.</summary>
public enum TransmissionKind
{
    /// <summary>An ICMP echo request to a peer's kernel. Report the reply as an <see cref="EchoReply"/>.</summary>
    Ping,

    /// <summary>
    /// An ARP request or Neighbor Solicitation to every gateway. Report a reply as
    /// <see cref="MembershipInput.GatewayReplied"/>.
    /// </summary>
    GatewayProbe,

    /// <summary>
    /// A gossip message to a peer's speaker. <see cref="MembershipProtocol.SelectFrameRecipient"/> returns whether the
    /// message must also be sent on the served networks.
    /// </summary>
    Message,

    /// <summary>A <see cref="GossipMessage.Beacon"/> to broadcast on the interface that it names.</summary>
    Beacon,
}
