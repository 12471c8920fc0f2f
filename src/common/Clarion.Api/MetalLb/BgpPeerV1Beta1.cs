using System.Text.Json.Serialization;
using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>
/// BGPPeer describes a BGP router that the nodes establish sessions with. This version, metallb.io/v1beta1, is
/// deprecated.
/// </summary>
[CustomResource("v1beta1", "BGPPeer", "bgppeers",
    DeprecationWarning = "metallb.io/v1beta1 BGPPeer is deprecated; use metallb.io/v1beta2")]
[PrinterColumn(1, "Address", "string", ".spec.peerAddress")]
[PrinterColumn(2, "ASN", "string", ".spec.peerASN")]
[PrinterColumn(3, "BFD Profile", "string", ".spec.bfdProfile")]
[PrinterColumn(4, "Multi Hops", "string", ".spec.ebgpMultiHop")]
public sealed record BgpPeerV1Beta1 : ApiObject
{
    /// <summary>
    /// The addresses, AS numbers and timers of the BGP session. Fields that exist only in v1beta2 are preserved.
    /// </summary>
    [PreserveUnknownFields]
    public BgpPeerV1Beta1Spec Spec { get; init => field = value ?? new(); } = new();

    /// <summary>The validation status of the peer.</summary>
    public ConfigurationStatus? Status { get; init; }
}

/// <summary>The BGPPeer fields that exist in metallb.io/v1beta1.</summary>
[Rule(1, CelPatterns.KeepaliveWithinHold, CelPatterns.KeepaliveMessage)]
public sealed record BgpPeerV1Beta1Spec : BgpSessionSpec
{
    /// <summary>The AS number of the peer.</summary>
    [Required]
    [Between(1, uint.MaxValue)]
    [JsonPropertyName("peerASN")]
    public uint PeerAsn { get; init; }

    /// <summary>The IP address of the peer.</summary>
    [Required]
    [Rule(1, "isIP(self)", CelPatterns.AddressMessage)]
    public string PeerAddress { get; init => field = value ?? ""; } = "";

    /// <summary>The TCP port of the peer. Defaults to 179.</summary>
    [Between(0, 16384)]
    public int? PeerPort { get; init; }
}
