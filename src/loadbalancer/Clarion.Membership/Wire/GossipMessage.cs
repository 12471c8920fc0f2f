using Clarion.Membership.Claims;
using Clarion.Membership.ControlPlane;
using Clarion.Membership.Interfaces;

namespace Clarion.Membership.Wire;

/// <summary>A message between speakers. Any message can be lost, duplicated or delayed.</summary>
/// <param name="Sender">The node whose speaker sent the message.</param>
public abstract record GossipMessage(NodeName Sender)
{
    /// <summary>Whether a response to the message proves to the sender that the recipient's speaker runs.</summary>
    public bool IsLivenessRequest => this is SuspectQuery or Pull;

    internal abstract GossipKind Kind { get; }

    /// <summary>Writes the fields that follow the common header.</summary>
    internal abstract void WriteBody(ref GossipWriter writer);

    /// <summary>
    /// Asks the recipient to refute a suspicion. If the recipient is the suspect, the query also serves as a challenge,
    /// which protects against replayed messages.
    /// </summary>
    /// <param name="Sender">The node that suspects a failure or a replay.</param>
    /// <param name="Nonce">The value that the response must echo.</param>
    /// <param name="Node">The suspected node, which receives the query too.</param>
    /// <param name="Subject">Whether the whole node or only its speaker is suspected.</param>
    public sealed record SuspectQuery(
        NodeName Sender, ulong Nonce, NodeName Node, SuspicionSubject Subject) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.SuspectQuery;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteUInt64(Nonce);
            writer.WriteName(Node);
            writer.WriteByte((byte)Subject);
        }
    }

    /// <summary>
    /// Responds to a <see cref="SuspectQuery"/>: the sender is the suspect or can still reach it. There is no negative
    /// response.
    /// </summary>
    public sealed record Refutation(NodeName Sender, ulong Nonce) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.Refutation;

        internal override void WriteBody(ref GossipWriter writer) => writer.WriteUInt64(Nonce);
    }

    /// <summary>Reports that the sender has declared a node or its speaker dead.</summary>
    public sealed record DeadReport(NodeName Sender, NodeName Node, SuspicionSubject Subject) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.DeadReport;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteName(Node);
            writer.WriteByte((byte)Subject);
        }
    }

    /// <summary>
    /// Requests a handover because the sender is shutting down or has lost its link. A speaker that is shutting down
    /// keeps announcing its addresses until other nodes have taken over.
    /// </summary>
    /// <param name="Sender">The node that is leaving.</param>
    /// <param name="Nonce">
    /// The nonce of a <see cref="SuspectQuery"/>, or 0 if the message is unsolicited. The recipient verifies an
    /// unsolicited message with a challenge.
    /// </param>
    public sealed record Leaving(NodeName Sender, ulong Nonce) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.Leaving;

        internal override void WriteBody(ref GossipWriter writer) => writer.WriteUInt64(Nonce);
    }

    /// <summary>A heartbeat that carries a hash of the sender's claim table.</summary>
    public sealed record Digest(NodeName Sender, ulong Value) : GossipMessage(Sender)
    {
        internal const byte BroadcastFlag = 1;
        internal const byte StaleReportFlag = 2;
        internal const byte StarvedFlag = 4;

        /// <summary>The sender's <see cref="NodeInterfaces.Hash"/>, or 0 if it is unknown.</summary>
        public ulong InterfacesHash { get; init; }

        /// <summary>Whether the digest went to all peers.</summary>
        public bool IsBroadcast { get; init; }

        /// <summary>Whether the sender cannot write its SpeakerReport to the API server.</summary>
        public bool IsReportStale { get; init; }

        /// <summary>Whether the sender lacks CPU time, so that its next digest may be late.</summary>
        public bool IsStarved { get; init; }

        internal override GossipKind Kind => GossipKind.Digest;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteUInt64(Value);
            writer.WriteUInt64(InterfacesHash);
            var flags = IsBroadcast ? BroadcastFlag : 0;
            if (IsReportStale)
                flags |= StaleReportFlag;
            if (IsStarved)
                flags |= StarvedFlag;
            writer.WriteByte((byte)flags);
        }
    }

    /// <summary>Requests the recipient's usable interfaces.</summary>
    /// <param name="Sender">The requesting node.</param>
    /// <param name="Nonce">The value that the response must echo.</param>
    /// <param name="InterfacesHash">The sender's own <see cref="NodeInterfaces.Hash"/>, or 0 if it is unknown.</param>
    public sealed record InterfaceQuery(NodeName Sender, ulong Nonce, ulong InterfacesHash) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.InterfaceQuery;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteUInt64(Nonce);
            writer.WriteUInt64(InterfacesHash);
        }
    }

    /// <summary>Carries one part of the response to an <see cref="InterfaceQuery"/>.</summary>
    /// <param name="Sender">The node that has the interfaces.</param>
    /// <param name="Nonce">The nonce of the query.</param>
    /// <param name="InterfacesHash">The hash of all parts. It keeps the parts of two responses apart.</param>
    /// <param name="Part">The zero-based index of this part.</param>
    /// <param name="PartCount">The total number of parts, from 1 to 255.</param>
    /// <param name="Interfaces">The interfaces in this part.</param>
    public sealed record InterfaceReport(
        NodeName Sender,
        ulong Nonce,
        ulong InterfacesHash,
        int Part,
        int PartCount,
        ImmutableArray<UsableInterface> Interfaces) : GossipMessage(Sender)
    {
        /// <summary>The status of the sender's kube-proxy.</summary>
        public KubeProxyStatus KubeProxy { get; init; }

        internal override GossipKind Kind => GossipKind.InterfaceReport;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteUInt64(Nonce);
            writer.WriteUInt64(InterfacesHash);
            writer.WriteByte((byte)Part);
            writer.WriteByte((byte)PartCount);
            writer.WriteInterfaces(Interfaces);
            writer.WriteByte((byte)KubeProxy);
        }
    }

    /// <summary>Requests the parts of the recipient's claim table that differ from the sender's.</summary>
    public sealed record Pull(NodeName Sender, ulong Nonce) : GossipMessage(Sender)
    {
        /// <summary>The hash of each bucket of the sender's table. An empty list requests all claims.</summary>
        public ImmutableArray<ulong> BucketHashes { get; init; } = [];

        internal override GossipKind Kind => GossipKind.Pull;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteUInt64(Nonce);
            writer.WriteByte((byte)BucketHashes.Length);
            foreach (var hash in BucketHashes)
                writer.WriteUInt64(hash);
        }
    }

    /// <summary>Carries new claims, or one part of the response to a <see cref="Pull"/>.</summary>
    /// <param name="Sender">The sending node, which does not necessarily own the claimed addresses.</param>
    /// <param name="Nonce">The nonce of the <see cref="Pull"/>, or 0 if the message is unsolicited.</param>
    /// <param name="Part">The zero-based index of this part.</param>
    /// <param name="PartCount">The total number of parts, at least 1.</param>
    /// <param name="Claims">The claims in this part.</param>
    public sealed record ClaimUpdate(
        NodeName Sender, ulong Nonce, int Part, int PartCount, ImmutableArray<Claim> Claims) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.ClaimUpdate;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteUInt64(Nonce);
            writer.WriteUInt16((ushort)Part);
            writer.WriteUInt16((ushort)PartCount);
            writer.WriteClaims(Claims);
        }
    }

    /// <summary>Shows that the sender is connected to a served network. It is never sent over UDP.</summary>
    /// <param name="Sender">The node that broadcasts the beacon.</param>
    /// <param name="Interface">The name of the sender's interface.</param>
    public sealed record Beacon(NodeName Sender, string Interface) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.Beacon;

        internal override void WriteBody(ref GossipWriter writer) => writer.WriteText(Interface);
    }

    /// <summary>Publishes the status of a <c>clarion vip</c> agent to all agents on the link.</summary>
    /// <param name="Sender">The address of the agent's node.</param>
    /// <param name="Session">A random number that identifies one run of the agent.</param>
    /// <param name="Sequence">A number that increases with each message of the session.</param>
    /// <param name="Status">The agent's health and its part in the ownership.</param>
    public sealed record Hello(NodeName Sender, ulong Session, ulong Sequence, VipStatus Status) : GossipMessage(Sender)
    {
        /// <summary>A nonce that all recipients must echo, or 0.</summary>
        public ulong Challenge { get; init; }

        /// <summary>The <see cref="Challenge"/> to which this message responds, or 0.</summary>
        public ulong Response { get; init; }

        internal override GossipKind Kind => GossipKind.Hello;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteByte((byte)Status.Health.Level);
            writer.WriteByte(Convert.ToByte(Status.Health.IsStable));
            writer.WriteByte(Convert.ToByte(Status.IsOwner));
            writer.WriteByte(Convert.ToByte(Status.SeesOwner));
            writer.WriteByte(Convert.ToByte(Status.IsInService));
            writer.WriteByte(Convert.ToByte(Status.IsStopped));
            writer.WriteByte(Convert.ToByte(Status.HasProblem));
            writer.WriteByte(Convert.ToByte(Status.IsIsolated));
            writer.WriteUInt64(Status.Epoch);
            writer.WriteOptionalText(Status.Explanation);
            writer.WriteOptionalText(Status.Settings);
            writer.WriteUInt64(Session);
            writer.WriteUInt64(Sequence);
            writer.WriteUInt64(Challenge);
            writer.WriteUInt64(Response);
            writer.WriteOptionalText(Status.Checks);
            writer.WriteByte(Status.OverloadMoves);
            writer.WriteAddresses(Status.ForgottenNodes);
            WriteFacts(ref writer, Status.Facts);
        }

        private static void WriteFacts(ref GossipWriter writer, VipNodeFacts facts)
        {
            writer.WriteUInt64(facts.Mac.Value);
            writer.WriteAddresses(facts.BlockedAddresses);
            writer.WriteByte(Convert.ToByte(facts.IsSecondAddressInService));
            writer.WriteAddresses(facts.UnroutedAddresses);
            writer.WriteAddresses(facts.ReachablePeers);
            writer.WriteAddresses(facts.UnreachablePeers);
            writer.WriteByte(Convert.ToByte(facts.Certificate is not null));
            if (facts.Certificate is not { } certificate)
                return;
            writer.WriteByte(Convert.ToByte(certificate.IsCurrent));
            writer.WriteAddresses(certificate.NamedAddresses);
            writer.WriteUInt64(certificate.IssuerName);
            writer.WriteUInt64(certificate.IssuerKey);
            writer.WriteByte(Convert.ToByte(certificate.DnsNames is not null));
            if (certificate.DnsNames is not { } names)
                return;
            writer.WriteByte((byte)names.Length);
            foreach (var name in names)
                writer.WriteUInt32(name);
        }
    }

    /// <summary>Lists some of the connections to the virtual IP, so that the next owner can reset them.</summary>
    /// <param name="Sender">The address of the owner's node.</param>
    /// <param name="Session">The session of the owner's <see cref="Hello"/> messages.</param>
    /// <param name="Round">An increasing number that the parts of one complete list share.</param>
    /// <param name="Connections">At most <see cref="MaxConnections"/> connections.</param>
    public sealed record ClientList(NodeName Sender, ulong Session, ulong Round, ValueArray<VipConnection> Connections)
        : GossipMessage(Sender)
    {
        /// <summary>The number of IPv6 connections that fit into one message.</summary>
        public const int MaxConnections = 50;

        internal override GossipKind Kind => GossipKind.ClientList;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteUInt64(Session);
            writer.WriteUInt64(Round);
            writer.WriteByte((byte)Connections.Length);
            foreach (var connection in Connections)
            {
                writer.WriteAddress(connection.Client);
                writer.WriteUInt16(connection.ClientPort);
                writer.WriteUInt16(connection.ServerPort);
            }
        }
    }

    /// <summary>Reports that the sender no longer receives the recipient's beacons.</summary>
    /// <param name="Sender">The node that misses the beacons.</param>
    /// <param name="Interface">The name of the recipient's interface that used to send them.</param>
    /// <param name="ReceivesOtherNodes">Whether the beacons of other nodes still arrive on that network.</param>
    public sealed record BeaconsMissing(NodeName Sender, string Interface, bool ReceivesOtherNodes)
        : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.BeaconsMissing;

        internal override void WriteBody(ref GossipWriter writer)
        {
            writer.WriteText(Interface);
            writer.WriteByte(Convert.ToByte(ReceivesOtherNodes));
        }
    }

    /// <summary>Responds to <see cref="BeaconsMissing"/> if the sender has stopped the beacons on purpose.</summary>
    /// <param name="Sender">The node that used to send the beacons.</param>
    /// <param name="Interface">The name of the sender's interface.</param>
    public sealed record BeaconsStopped(NodeName Sender, string Interface) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.BeaconsStopped;

        internal override void WriteBody(ref GossipWriter writer) => writer.WriteText(Interface);
    }

    /// <summary>
    /// Reports that the sender reaches other nodes at their node IPs, but reaches the recipient only in frames.
    /// </summary>
    public sealed record NodeIpUnreachable(NodeName Sender) : GossipMessage(Sender)
    {
        internal override GossipKind Kind => GossipKind.NodeIpUnreachable;

        internal override void WriteBody(ref GossipWriter writer)
        {
            // The header contains all of the information.
        }
    }
}

/// <summary>The part of a node that is suspected or reported dead. The values are part of the wire format.</summary>
public enum SuspicionSubject : byte
{
    /// <summary>The whole node: its kernel does not ack probes.</summary>
    Node = 0,

    /// <summary>Only the speaker process.</summary>
    Speaker = 1,
}

/// <summary>The message type on the wire. Never reuse a value for a different message.</summary>
internal enum GossipKind : byte
{
    SuspectQuery = 1,
    Refutation = 2,
    DeadReport = 3,
    Digest = 4,
    Pull = 5,
    ClaimUpdate = 6,
    Leaving = 7,
    Beacon = 8,
    BeaconsMissing = 9,
    NodeIpUnreachable = 10,
    InterfaceQuery = 16,
    InterfaceReport = 17,
    BeaconsStopped = 20,
    Hello = 21,
    ClientList = 22,
}
