using System.Text.Json.Serialization;

namespace Clarion.Checks.Probes;

/// <summary>A speaker's response to a <see cref="ProbeRequest"/>.</summary>
public sealed record ProbeResponse
{
    /// <summary>Why the probe was not sent, as a lowercase clause, or null if it was sent.</summary>
    public string? Error { get; init; }

    /// <summary>The hosts that replied to a <see cref="NeighborProbeRequest"/>.</summary>
    public IReadOnlyList<NeighborReply> Neighbors { get; init => field = value ?? []; } = [];

    /// <summary>The result for each port of a <see cref="TcpProbeRequest"/>.</summary>
    public IReadOnlyList<PortResult> Ports { get; init => field = value ?? []; } = [];

    /// <summary>The size in bytes of the padded SYNs, which the interface's MTU limits, or 0 without padding.</summary>
    public int PacketBytes { get; init; }

    /// <summary>The result for each of the <see cref="TcpProbeRequest.EchoTargets"/>.</summary>
    public IReadOnlyList<EchoResult> Echoes { get; init => field = value ?? []; } = [];

    /// <summary>Creates the response for a probe that was not sent.</summary>
    public static ProbeResponse FromError(string error) => new() { Error = error };
}

/// <summary>A host that replied to an ARP request or Neighbor Solicitation.</summary>
/// <param name="Mac">The MAC address, in lowercase with colons.</param>
/// <param name="Gateway">The address of the node's gateway that has the same MAC address, or null.</param>
public sealed record NeighborReply(string Mac, string? Gateway = null);

/// <summary>The replies to the SYNs for one port.</summary>
/// <param name="Sent">The number of SYNs, not counting retransmissions.</param>
/// <param name="Accepted">The number of SYNs for which the load balancer IP returned a SYN-ACK.</param>
/// <param name="Refused">The number of SYNs that were answered with a RST.</param>
public sealed record PortResult(int Port, int Sent, int Accepted, int Refused)
{
    /// <summary>The number of accepted SYNs whose SYN-ACK arrived only after a retransmission.</summary>
    public int Retransmitted { get; init; }

    /// <summary>
    /// The lowest maximum segment size in the SYN-ACKs, in bytes. It is null if no SYN-ACK had that option, or if the
    /// speaker's version cannot send padded SYNs.
    /// </summary>
    public int? Mss { get; init; }

    /// <summary>The source of a SYN-ACK that did not come from the load balancer IP and port, or null.</summary>
    public string? UntranslatedSource { get; init; }

    /// <summary>The first ICMP error, or null. Errors are not counted, because their senders limit the rate.</summary>
    public IcmpErrorKind? IcmpError { get; init; }

    /// <summary>The address that sent <see cref="IcmpError"/>.</summary>
    public string? IcmpSender { get; init; }
}

/// <summary>The replies of a node to small and full-size ICMP echo requests.</summary>
/// <param name="Address">The node's address.</param>
/// <param name="PacketBytes">The size of the full-size IP packets, which the route's MTU limits.</param>
/// <param name="SmallReplies">The number of small requests that got a reply.</param>
/// <param name="HasFullSizeReply">Whether a full-size request got a reply or an ICMP Packet Too Big error.</param>
public sealed record EchoResult(string Address, int PacketBytes, int SmallReplies, bool HasFullSizeReply)
{
    /// <summary>The number of small replies that rules out a rate limit as the cause of the loss.</summary>
    private const int MinSmallReplies = 2;

    /// <summary>The socket error that ended the exchange, or null.</summary>
    public string? Error { get; init; }

    /// <summary>Returns whether only the full-size packets are lost.</summary>
    public bool IsBlackHole() => !HasFullSizeReply && SmallReplies >= MinSmallReplies && Error is null;
}

/// <summary>Source-generated JSON serialization for probe responses.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(ProbeResponse))]
public sealed partial class ProbeJson : JsonSerializerContext;
