namespace Clarion.Checks.Probes;

/// <summary>
/// Sends TCP SYNs for a load balancer IP to one MAC address, and classifies the replies. Each SYN has a different
/// source port, so that the SYNs reach different endpoints and ECMP paths. No handshake is completed.
/// </summary>
/// <remarks>
/// The frames bypass the local kernel, where kube-proxy would intercept them. Received packets start at the IP header,
/// because a reply can arrive on a tunnel interface that has no Ethernet header.
/// </remarks>
public sealed class SynProbe : IProbe
{
    /// <summary>The interval between SYNs. It keeps the listen queue of an endpoint from overflowing.</summary>
    private static readonly TimeSpan SynInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// How long to wait after each transmission of a SYN. The total exceeds 3 s, after which a node or router that
    /// cannot resolve the IP returns Host Unreachable.
    /// </summary>
    private static readonly ImmutableArray<TimeSpan> Timeouts =
        [TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2)];

    private readonly MacAddress localMac;
    private readonly MacAddress nextHopMac;
    private readonly ushort firstSourcePort;
    private readonly List<SynState> attempts = [];

    /// <param name="firstSourcePort">The first of <see cref="TcpProbeRequest.SynCount"/> consecutive ports.</param>
    /// <param name="sequence">A random initial sequence number, which identifies the replies to this probe.</param>
    public SynProbe(
        TcpProbeRequest request,
        MacAddress localMac,
        MacAddress nextHopMac,
        ushort firstSourcePort,
        uint sequence,
        Instant now)
    {
        this.localMac = localMac;
        this.nextHopMac = nextHopMac;
        this.firstSourcePort = firstSourcePort;
        // The checksum is computed over an even number of bytes.
        var paddingBytes = Math.Max(0, request.PacketBytes - TcpSegment.GetOverhead(request.Address.Family)) & ~1;
        for (var i = 0; i < request.SynCount; i++)
        {
            var port = (ushort)request.Ports[i % request.Ports.Length];
            var syn = new TcpSegment(
                request.Source, (ushort)(firstSourcePort + i), request.Address, port, sequence, Acknowledgment: 0,
                TcpControlBits.Syn)
            {
                PaddingBytes = paddingBytes,
            };
            attempts.Add(new SynState(syn) { DueAt = now + (SynInterval * i) });
        }
    }

    private enum Outcome
    {
        NoReply,
        Accepted,
        Refused,
        Untranslated,
        IcmpError,
    }

    public bool IsComplete => attempts.TrueForAll(attempt => attempt.IsClosed);

    public void OnReceived(ReadOnlySpan<byte> packet)
    {
        if (!IpPacket.TryRead(packet, out var ip))
            return;
        if (TcpSegment.TryRead(ip, out var segment))
            OnSegment(segment);
        else if (IcmpError.TryRead(ip, out var error))
            OnIcmpError(error);
    }

    public int WriteDueFrame(Instant now, Span<byte> frame)
    {
        var attempt = attempts.Find(
            candidate => !candidate.IsClosed && (candidate.Outcome != Outcome.NoReply || candidate.DueAt <= now));
        if (attempt is null)
            return 0;
        if (attempt.Outcome == Outcome.NoReply && attempt.Transmissions < Timeouts.Length)
        {
            attempt.DueAt = now + Timeouts[attempt.Transmissions];
            attempt.Transmissions++;
            return attempt.Syn.WriteFrame(localMac, nextHopMac, frame);
        }

        // The RST frees the endpoint's half-open connection and the conntrack entries on the path. A RST from the
        // local kernel could take another path or be dropped as invalid.
        attempt.IsClosed = true;
        var reset = attempt.Syn with { Sequence = attempt.NextSequence, Flags = TcpControlBits.Rst, PaddingBytes = 0 };
        return reset.WriteFrame(localMac, nextHopMac, frame);
    }

    /// <summary>Returns the result for each port, in the order of the request.</summary>
    public IReadOnlyList<PortResult> GetResults() =>
        [.. attempts.GroupBy(attempt => attempt.Syn.DestinationPort).Select(port => Summarize(port.Key, [.. port]))];

    private static PortResult Summarize(int port, List<SynState> portAttempts)
    {
        int Count(Outcome outcome) => portAttempts.Count(attempt => attempt.Outcome == outcome);
        var error = portAttempts.Find(attempt => attempt.Outcome == Outcome.IcmpError);
        return new PortResult(port, Sent: portAttempts.Count, Count(Outcome.Accepted), Count(Outcome.Refused))
        {
            Retransmitted = portAttempts.Count(attempt => attempt is { Outcome: Outcome.Accepted, Transmissions: > 1 }),
            UntranslatedSource =
                portAttempts.Find(attempt => attempt.Outcome == Outcome.Untranslated)?.Replier.ToString(),
            Mss = portAttempts.Min(attempt => attempt.Mss),
            IcmpError = error?.IcmpKind,
            IcmpSender = error?.Replier.ToString(),
        };
    }

    private void OnSegment(TcpSegment reply)
    {
        // A masqueraded SYN that reaches a pod on this node causes a reply with the same acknowledgment number, but
        // that reply is addressed to the masquerading node.
        if (FindOpenAttempt(reply.Destination, reply.DestinationPort) is not { } attempt
            || !reply.Flags.HasFlag(TcpControlBits.Ack)
            || !attempt.IsAcknowledgedBy(reply))
            return;
        attempt.NextSequence = reply.Acknowledgment;
        attempt.Mss = reply.Mss;
        attempt.Replier = reply.Source;
        if (reply.Flags.HasFlag(TcpControlBits.Rst))
        {
            attempt.Outcome = Outcome.Refused;
        }
        else if (reply.Flags.HasFlag(TcpControlBits.Syn))
        {
            var isFromService =
                reply.Source == attempt.Syn.Destination && reply.SourcePort == attempt.Syn.DestinationPort;
            attempt.Outcome = isFromService ? Outcome.Accepted : Outcome.Untranslated;
        }
    }

    private void OnIcmpError(IcmpError error)
    {
        // Errors for an earlier probe can arrive seconds late, so the quoted sequence number must match.
        if (FindOpenAttempt(error.Quoted.Source, error.Quoted.SourcePort) is not { } attempt
            || error.Quoted.Sequence != attempt.Syn.Sequence)
            return;
        attempt.Outcome = Outcome.IcmpError;
        attempt.Replier = error.Sender;
        attempt.IcmpKind = error.Kind;
    }

    private SynState? FindOpenAttempt(IpAddress localAddress, ushort localPort)
    {
        var index = localPort - firstSourcePort;
        if (index < 0 || index >= attempts.Count)
            return null;
        var attempt = attempts[index];
        var isOpen = attempt is { Outcome: Outcome.NoReply, IsClosed: false, Transmissions: > 0 };
        return isOpen && attempt.Syn.Source == localAddress ? attempt : null;
    }

    /// <summary>The state of one SYN and its retransmissions.</summary>
    private sealed class SynState(TcpSegment syn)
    {
        public TcpSegment Syn => syn;

        /// <summary>The sequence number that the endpoint expects next.</summary>
        public uint NextSequence { get; set; } = syn.Sequence + 1;

        public int? Mss { get; set; }

        public int Transmissions { get; set; }

        /// <summary>When the SYN is sent next, or when it times out after the last transmission.</summary>
        public Instant DueAt { get; set; }

        public Outcome Outcome { get; set; }

        public IpAddress Replier { get; set; }

        public IcmpErrorKind? IcmpKind { get; set; }

        /// <summary>Whether the final RST has been sent.</summary>
        public bool IsClosed { get; set; }

        /// <summary>A reply may acknowledge only the SYN, or its padding too (RFC 9293, section 3.10.7).</summary>
        public bool IsAcknowledgedBy(TcpSegment reply) =>
            unchecked(reply.Acknowledgment - (syn.Sequence + 1)) <= syn.PaddingBytes;
    }
}
