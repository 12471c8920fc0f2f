using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>
/// BFDProfile configures BFD sessions (RFC 5880), which detect path failures between a node and a BGP peer.
/// </summary>
[CustomResource("v1beta1", "BFDProfile", "bfdprofiles")]
[PrinterColumn(1, "Passive Mode", "boolean", ".spec.passiveMode")]
[PrinterColumn(2, "Transmit Interval", "integer", ".spec.transmitInterval")]
[PrinterColumn(3, "Receive Interval", "integer", ".spec.receiveInterval")]
[PrinterColumn(4, "Multiplier", "integer", ".spec.detectMultiplier")]
public sealed record BfdProfile : ApiObject
{
    /// <summary>The intervals and modes of the BFD sessions.</summary>
    public BfdProfileSpec Spec { get; init => field = value ?? new(); } = new();

    /// <summary>The validation status of the profile.</summary>
    public ConfigurationStatus? Status { get; init; }
}

/// <summary>The intervals and modes of BFD sessions.</summary>
public sealed record BfdProfileSpec
{
    /// <summary>
    /// The minimum interval at which the node can receive BFD control packets, in milliseconds. Defaults to 300.
    /// </summary>
    [Between(10, 60_000)]
    public int? ReceiveInterval { get; init; }

    /// <summary>
    /// The minimum interval at which the node sends BFD control packets, in milliseconds. Defaults to 300.
    /// </summary>
    [Between(10, 60_000)]
    public int? TransmitInterval { get; init; }

    /// <summary>
    /// The number of consecutive lost packets after which the session is declared down. Defaults to 3.
    /// </summary>
    [Between(2, 255)]
    public int? DetectMultiplier { get; init; }

    /// <summary>The echo interval in milliseconds. Defaults to 50.</summary>
    [Between(10, 60_000)]
    public int? EchoInterval { get; init; }

    /// <summary>Enables BFD echo mode. Supported for IPv4 only.</summary>
    public bool? EchoMode { get; init; }

    /// <summary>Enables passive mode, in which the node waits for the peer to start the session.</summary>
    public bool? PassiveMode { get; init; }

    /// <summary>The minimum TTL of incoming packets in multi-hop sessions. Defaults to 254.</summary>
    [Between(1, 254)]
    public int? MinimumTtl { get; init; }
}
