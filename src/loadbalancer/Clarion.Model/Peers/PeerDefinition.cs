using System.Text;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Peers;

/// <summary>A validated BGPPeer: a router that the nodes establish BGP sessions with.</summary>
/// <param name="Name">The name of the object, which BGPAdvertisements refer to.</param>
/// <param name="LocalAsn">The AS number that the nodes present to this peer.</param>
public sealed record PeerDefinition(string Name, Asn LocalAsn)
{
    public const int DefaultPort = 179;

    /// <summary>The restart time for <c>enableGracefulRestart: true</c>, as in MetalLB.</summary>
    private static readonly TimeSpan RestartTime = TimeSpan.FromSeconds(120);

    /// <summary>Gets the peer's AS number, or null to accept any number that <see cref="IsInternal"/> allows.</summary>
    public Asn? PeerAsn { get; init; }

    /// <summary>
    /// Gets whether <c>spec.dynamicASN</c> requires an iBGP peer (true) or an eBGP peer (false). Null if
    /// <see cref="PeerAsn"/> is set.
    /// </summary>
    public bool? IsInternal { get; init; }

    /// <summary>
    /// Gets the peer's address. It has the default value if the peer is discovered through <see cref="Interface"/>.
    /// </summary>
    public IpAddress Address { get; init; }

    /// <summary>
    /// Gets the interface used to discover the peer, or null if the peer has a configured address. Discovery uses IPv6
    /// router advertisements (BGP unnumbered) unless <see cref="IsGateway"/> is set.
    /// </summary>
    public string? Interface { get; init; }

    /// <summary>
    /// Gets whether the peer is the default gateway of <see cref="Interface"/>. Nodes in different subnets then peer
    /// with different routers.
    /// </summary>
    public bool IsGateway { get; init; }

    public int Port { get; init; } = DefaultPort;

    /// <summary>Gets the local address of the session, or null to let the routing table choose it.</summary>
    public IpAddress? SourceAddress { get; init; }

    /// <summary>
    /// Gets the interface that provides the source address instead of <see cref="SourceAddress"/>, or null.
    /// </summary>
    public string? SourceInterface { get; init; }

    /// <summary>Gets the hold time: 0, or 3 to 65535 whole seconds. Null if it is not configured.</summary>
    public TimeSpan? HoldTime { get; init; }

    /// <summary>Gets the keepalive interval, or null to use a third of the hold time.</summary>
    public TimeSpan? KeepaliveTime { get; init; }

    /// <summary>Gets the ConnectRetry interval, from 1 to 65535 whole seconds. Null if it is not configured.</summary>
    public TimeSpan? ConnectTime { get; init; }

    /// <summary>Gets the local BGP Identifier as an IPv4 address, or null if each node chooses its own.</summary>
    public IpAddress? RouterId { get; init; }

    /// <summary>
    /// Gets the selectors for the nodes that connect to the peer. A node must match at least one. Empty selects all
    /// nodes.
    /// </summary>
    public ImmutableArray<Selector> NodeSelectors { get; init; } = [];

    /// <summary>
    /// Gets the TCP MD5 password (RFC 2385). Null if there is no password or the password is in
    /// <see cref="PasswordSecret"/>.
    /// </summary>
    public Password? Password { get; init; }

    /// <summary>Gets the name of the Secret that contains the password under the key <c>password</c>.</summary>
    public string? PasswordSecret { get; init; }

    /// <summary>Gets the BFD settings, or null if the session does not use BFD.</summary>
    public BfdParameters? Bfd { get; init; }

    /// <summary>Gets the name of the BFDProfile that <see cref="Bfd"/> is resolved from.</summary>
    public string? BfdProfile { get; init; }

    /// <summary>Gets <c>spec.enableGracefulRestart</c>.</summary>
    public bool EnableGracefulRestart { get; init; }

    /// <summary>
    /// Gets how long the peer is asked to keep the routes while a speaker restarts (RFC 4724), or null if graceful
    /// restart is off.
    /// </summary>
    public TimeSpan? GracefulRestartTime => EnableGracefulRestart ? RestartTime : null;

    /// <summary>Gets whether the peer may be more than one hop away (<c>spec.ebgpMultiHop</c>).</summary>
    public bool IsMultihop { get; init; }

    /// <summary>Gets whether packets that have crossed a router are dropped (GTSM, RFC 5082).</summary>
    public bool HasTtlSecurity { get; init; }

    /// <summary>Gets the VRF device that the session uses, or null for the main routing table.</summary>
    public string? Vrf { get; init; }

    /// <summary>
    /// Gets whether both IPv4 and IPv6 routes are advertised, regardless of the session's address family.
    /// </summary>
    public bool IsDualStack { get; init; }

    /// <summary>Gets the configured next hop, or null if each node chooses its own.</summary>
    public NextHopOverride? NextHop { get; init; }

    /// <summary>
    /// Gets the Node annotations that replace settings of this peer. Until <see cref="ResolveForNode"/> has been
    /// applied, those settings are placeholders.
    /// </summary>
    public NodeSettingSources NodeSources { get; init; } = NodeSettingSources.None;

    /// <summary>Gets whether the session is iBGP (true) or eBGP (false), or null if that depends on the node.</summary>
    public bool? IsInternalSession
    {
        get
        {
            if (IsInternal is not null)
                return IsInternal;
            return NodeSources is { LocalAsn: null, PeerAsn: null } ? PeerAsn == LocalAsn : null;
        }
    }

    /// <summary>Applies the settings that come from a Node's annotations.</summary>
    /// <param name="error">The reason for a null result. Its detail is a lowercase clause.</param>
    /// <returns>The node's version of the peer, or null if an annotation is missing or invalid.</returns>
    public PeerDefinition? ResolveForNode(LabelSet nodeAnnotations, out Diagnostic? error)
    {
        error = null;
        return NodeSources == NodeSettingSources.None ? this : NodeSources.Apply(this, nodeAnnotations, out error);
    }

    /// <summary>Returns whether routes of an address family are advertised to the peer.</summary>
    public bool CarriesFamily(IpFamily family) => IsDualStack || family == Address.Family;

    /// <summary>
    /// Gets the interface or VRF that the session is bound to, or null to let the routing table choose.
    /// </summary>
    public string? Device => Interface ?? Vrf;

    /// <summary>Gets the values that identify the session's TCP connection.</summary>
    public PeerConnectionKey ConnectionKey => new(Address, Port, Device, SourceAddress, SourceInterface);

    /// <summary>
    /// Returns whether this peer and <c>other</c> can use the same session. The caller compares the hold time, which
    /// has a default.
    /// </summary>
    public bool CanReuseSession(PeerDefinition other) =>
        WithLiveSettings(other) with { HoldTime = other.HoldTime } == other;

    /// <summary>Returns a copy with those settings of <c>other</c> that can change in an established session.</summary>
    public PeerDefinition WithLiveSettings(PeerDefinition other) => this with
    {
        Name = other.Name,
        NodeSelectors = other.NodeSelectors,
        KeepaliveTime = other.KeepaliveTime,
        ConnectTime = other.ConnectTime,
        Bfd = other.Bfd,
        BfdProfile = other.BfdProfile,
        Password = other.Password,
        PasswordSecret = other.PasswordSecret,
        NextHop = other.NextHop,
    };

    public bool SelectsNode(LabelSet labels) => Selector.MatchesAnyOrEmpty(NodeSelectors, labels);
}

/// <summary>The values that distinguish the BGP sessions of one node. Null members are not configured.</summary>
public readonly record struct PeerConnectionKey(
    IpAddress Address, int Port, string? Device, IpAddress? Source, string? SourceInterface);

/// <summary>A TCP MD5 password that is redacted when it is formatted, so that it never appears in logs.</summary>
public sealed record Password(string Value)
{
    /// <summary>Returns whether TCP MD5 accepts a password, which must be 1 to 80 bytes in UTF-8.</summary>
    public static bool IsValid(string value) => Encoding.UTF8.GetByteCount(value) is > 0 and <= 80;

    public override string ToString() => "***";
}
