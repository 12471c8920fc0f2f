using System.Text.Json.Serialization;
using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>BGPPeer describes a BGP router that the nodes establish sessions with.</summary>
[CustomResource("v1beta2", "BGPPeer", "bgppeers")]
[PrinterColumn(1, "Address", "string", ".spec.peerAddress")]
[PrinterColumn(2, "ASN", "string", ".spec.peerASN")]
[PrinterColumn(3, "BFD Profile", "string", ".spec.bfdProfile")]
[PrinterColumn(4, "Multi Hops", "string", ".spec.ebgpMultiHop")]
public sealed record BgpPeer : ApiObject
{
    /// <summary>The addresses, AS numbers and timers of the BGP session.</summary>
    public BgpPeerSpec Spec { get; init => field = value ?? new(); } = new();

    /// <summary>The validation status of the peer.</summary>
    public ConfigurationStatus? Status { get; init; }
}

/// <summary>The addresses, AS numbers and timers of a BGP session.</summary>
[Rule(1, "(has(self.peerASN) && self.peerASN != 0) != (has(self.dynamicASN) && self.dynamicASN != '')",
    "exactly one of peerASN and dynamicASN must be set")]
[Rule(2, "(has(self.peerAddress) && self.peerAddress != '') != (has(self.interface) && self.interface != '')",
    "exactly one of peerAddress and interface must be set")]
[Rule(3, "!has(self.password) || self.password == '' || !has(self.passwordSecret)"
    + " || !has(self.passwordSecret.name) || self.passwordSecret.name == ''",
    "password and passwordSecret cannot both be set")]
[Rule(4, "!has(self.ebgpMultiHop) || !self.ebgpMultiHop || !((has(self.peerASN) && self.peerASN == self.myASN)"
    + " || (has(self.dynamicASN) && self.dynamicASN == 'internal'))",
    "ebgpMultiHop cannot be set for a peer in the same AS")]
[Rule(5, CelPatterns.KeepaliveWithinHold, CelPatterns.KeepaliveMessage)]
public sealed record BgpPeerSpec : BgpSessionSpec
{
    /// <summary>The AS number of the peer. Mutually exclusive with dynamicASN.</summary>
    [JsonPropertyName("peerASN")]
    public uint? PeerAsn { get; init; }

    /// <summary>The AS number to present to this peer instead of myASN.</summary>
    [Between(1, uint.MaxValue)]
    [JsonPropertyName("localASN")]
    public uint? LocalAsn { get; init; }

    /// <summary>
    /// Detects the peer's AS number instead of requiring a fixed one. The value internal accepts only myASN, and
    /// external accepts any other AS number. Mutually exclusive with peerASN.
    /// </summary>
    [OneOf("internal", "external")]
    [JsonPropertyName("dynamicASN")]
    public string? DynamicAsn { get; init; }

    /// <summary>The IP address of the peer. Mutually exclusive with interface.</summary>
    [Rule(1, CelPatterns.AddressOrEmpty, CelPatterns.AddressMessage)]
    public string? PeerAddress { get; init; }

    /// <summary>
    /// The node interface that connects to the peer, for unnumbered BGP over IPv6 link-local addresses. Mutually
    /// exclusive with peerAddress.
    /// </summary>
    public string? Interface { get; init; }

    /// <summary>The TCP port of the peer.</summary>
    [Between(1, 16384)]
    [Default(179)]
    public int? PeerPort { get; init; }

    /// <summary>
    /// The timeout of a connection attempt and the longest pause between attempts, in whole seconds from 1s to 65535s.
    /// By default, the timeout is 5s and the pause grows to 60s.
    /// </summary>
    [Rule(1, "self" + CelPatterns.IsDuration + " && duration(self).getSeconds() >= 1"
        + " && duration(self).getSeconds() <= 65535 && duration(self).getMilliseconds() % 1000 == 0",
        "must be whole seconds from 1s to 65535s")]
    public string? ConnectTime { get; init; }

    /// <summary>
    /// A Secret of type kubernetes.io/basic-auth that holds the TCP MD5 password under the key password. Mutually
    /// exclusive with the password field.
    /// </summary>
    public SecretReference? PasswordSecret { get; init; }

    /// <summary>
    /// BGP graceful restart (RFC 4724) asks the peer to keep the routes for 120s after the session has closed, for
    /// example because a speaker crashed. Rollouts do not need it. This field is immutable.
    /// </summary>
    [Rule(1, CelPatterns.Immutable, CelPatterns.ImmutableMessage)]
    public bool? EnableGracefulRestart { get; init; }

    /// <summary>The VRF device on the node through which the peer is reached.</summary>
    public string? Vrf { get; init; }

    /// <summary>Has no effect and is accepted only for compatibility. See dualStackAddressFamily.</summary>
    [Default(false)]
    [JsonPropertyName("disableMP")]
    public bool? DisableMp { get; init; }

    /// <summary>
    /// Exchanges both IPv4 and IPv6 routes over the session, regardless of the session's own IP family.
    /// </summary>
    [Default(false)]
    public bool? DualStackAddressFamily { get; init; }
}

/// <summary>The fields that both API versions of BGPPeer share.</summary>
public abstract record BgpSessionSpec
{
    /// <summary>The local AS number of the nodes.</summary>
    [Required]
    [Between(1, uint.MaxValue)]
    [JsonPropertyName("myASN")]
    public uint MyAsn { get; init; }

    /// <summary>The source address of the session. By default, the node's routing table selects it.</summary>
    [Rule(1, CelPatterns.AddressOrEmpty, CelPatterns.AddressMessage)]
    public string? SourceAddress { get; init; }

    /// <summary>
    /// The BGP hold time. Defaults to 90s. With 0s, the session never times out. A change restarts the session.
    /// </summary>
    [Rule(1, CelPatterns.HoldTime, CelPatterns.HoldTimeMessage)]
    public string? HoldTime { get; init; }

    /// <summary>The BGP keepalive interval, for example 30s. Defaults to one third of the hold time.</summary>
    [Rule(1, "self" + CelPatterns.IsDuration, CelPatterns.DurationMessage)]
    public string? KeepaliveTime { get; init; }

    /// <summary>
    /// The BGP router ID of the nodes, written as an IPv4 address. Defaults to the node's IPv4 address.
    /// </summary>
    [Rule(1, CelPatterns.AddressOrEmpty, CelPatterns.AddressMessage)]
    [JsonPropertyName("routerID")]
    public string? RouterId { get; init; }

    /// <summary>
    /// Label selectors for the nodes that connect to the peer. A node is selected if it matches any selector. Defaults
    /// to all nodes.
    /// </summary>
    public IReadOnlyList<LabelSelector>? NodeSelectors { get; init; }

    /// <summary>The TCP MD5 password (RFC 2385). It is visible to anyone who can read this object.</summary>
    public string? Password { get; init; }

    /// <summary>The name of the BFDProfile to use for this peer. If unset, BFD is disabled.</summary>
    public string? BfdProfile { get; init; }

    /// <summary>Allows an eBGP peer that is more than one hop away.</summary>
    public bool? EbgpMultiHop { get; init; }
}

/// <summary>A reference to a Secret in the speakers' namespace.</summary>
[Atomic]
public sealed record SecretReference
{
    /// <summary>The name of the Secret.</summary>
    public string? Name { get; init; }

    /// <summary>The namespace of the Secret. Only Secrets in the speakers' namespace are read.</summary>
    public string? Namespace { get; init; }
}
