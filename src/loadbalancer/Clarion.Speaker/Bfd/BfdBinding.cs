using Clarion.Api.Reports;
using Clarion.Bfd;
using Clarion.Bgp.Session;
using Clarion.Linux.Links;
using Clarion.Model.Peers;
using Clarion.Speaker.Bgp;

namespace Clarion.Speaker.Bfd;

/// <summary>
/// Runs a BFD session alongside one BGP session, as configured by the peer's BFDProfile. The BGP session's loop owns
/// this object.
/// </summary>
internal sealed class BfdBinding(BfdThread thread)
{
    /// <summary>
    /// How long BFD may take to come up before that is reported. The handshake takes up to three seconds, because a
    /// session that is down sends one packet per second (RFC 5880, section 6.8.3).
    /// </summary>
    private static readonly TimeSpan StartupGracePeriod = TimeSpan.FromSeconds(8);

    private Instant lastUpOrStart;
    private (BfdParameters Parameters, SessionAddresses Addresses)? current;
    private BfdSessionHandle? handle;

    /// <summary>The BFD session state, or null if BFD is not running.</summary>
    public BfdState? State => handle?.State;

    public BfdStatistics Statistics { get; } = new();

    /// <summary>See <see cref="BfdSessionHandle.HasFailed"/>.</summary>
    public bool HasFailed => handle is { HasFailed: true };

    /// <summary>Starts, changes or stops the BFD session to match the profile and the BGP session.</summary>
    /// <param name="peer">The peer and its BFD configuration.</param>
    /// <param name="session">The parameters of the BGP session, or null if none is established.</param>
    /// <param name="sessionAddresses">The local and peer addresses of the BGP session.</param>
    /// <param name="onStateChanged">Called on the BFD thread when the BFD state changes. It must not block.</param>
    public void Update(
        PeerDefinition peer, SessionParameters? session, SessionAddresses? sessionAddresses, Action onStateChanged,
        Instant now)
    {
        if (State == BfdState.Up)
            lastUpOrStart = now;
        (BfdParameters Parameters, SessionAddresses Addresses)? next = null;
        if (session is not null && peer.Bfd is { } configured && sessionAddresses is not null)
            next = (configured, sessionAddresses);
        if (next == current)
            return;
        if (next?.Addresses != current?.Addresses)
            Stop();
        current = next;
        if (next is not var (parameters, addresses))
            return;
        lastUpOrStart = now;
        // Change a running session in place. Replacing it would make most routers drop the BGP session.
        if (handle is not null)
        {
            handle.Reconfigure(CreateTarget(peer, parameters, addresses, handle.Target.IsMultihop));
            return;
        }

        // Routers treat iBGP peers as potentially multihop, and eBGP peers as directly connected.
        var isMultihop = peer.IsMultihop || (session!.IsInternal && !KernelAddressTable.IsOnLink(addresses.Peer));
        handle = thread.StartSession(CreateTarget(peer, parameters, addresses, isMultihop), Statistics, onStateChanged);
    }

    /// <summary>
    /// Continues the previous speaker's session. If the peer has no BFDProfile any more, the next
    /// <see cref="Update"/> shuts the session down in an orderly way.
    /// </summary>
    public void Resume(
        BfdTransfer inherited, PeerDefinition peer, SessionAddresses addresses, Action onStateChanged, Instant now)
    {
        var parameters = peer.Bfd ?? new BfdParameters();
        current = (parameters, addresses);
        lastUpOrStart = now;
        handle = thread.StartSession(
            CreateTarget(peer, parameters, addresses, inherited.IsMultihop), Statistics, onStateChanged, inherited);
    }

    /// <summary>Returns the running session, if there is one. The caller must dispose it.</summary>
    public BfdSessionHandle? Detach()
    {
        var detached = handle;
        handle = null;
        current = null;
        return detached;
    }

    /// <summary>Returns the BFD settings that are not in effect on an established BGP session.</summary>
    public IEnumerable<SessionProblem> GetProblems(PeerDefinition peer, Instant now)
    {
        if (peer is { BfdProfile: { } profile, Bfd: null })
        {
            yield return new SessionProblem(BgpProblemKind.BfdNotUp,
                $"BFD is not running, because BFDProfile \"{profile}\" is missing or invalid", "Create or correct it.");
        }

        if (handle is null)
            yield break;
        if (handle.State != BfdState.Up && now - lastUpOrStart >= StartupGracePeriod)
        {
            yield return new SessionProblem(BgpProblemKind.BfdNotUp,
                "BFD is configured and has not come up, so failover takes the full hold time", GetFix(handle));
        }

        // The configuration check covers the peers that are known in advance not to support echo mode.
        var isEchoDropped = current?.Parameters.EchoInterval > handle.Target.Settings.EchoInterval;
        var isKnownInAdvance = !peer.IsGateway && (peer.IsMultihop || peer.Address.Family != IpFamily.IPv4);
        if (isEchoDropped && !isKnownInAdvance)
        {
            yield return new SessionProblem(BgpProblemKind.SettingWithoutEffect,
                $"echoMode has no effect, because {handle.Target.Peer} is not a directly connected IPv4 peer",
                "Use a BFDProfile without echoMode.");
        }
    }

    public void Stop() => Detach()?.Dispose();

    private static BfdTarget CreateTarget(
        PeerDefinition peer, BfdParameters parameters, SessionAddresses addresses, bool isMultihop)
    {
        var maxHops = isMultihop ? byte.MaxValue - parameters.MinimumTtl : 0;
        // Multihop BFD must not use echo (RFC 5883, section 3). Echo is also off for IPv6, because the kernel does not
        // loop back packets with link-local addresses.
        var supportsEcho = !isMultihop && addresses.Peer.Family != IpFamily.IPv6;
        var settings = new BfdSettings
        {
            TransmitInterval = parameters.TransmitInterval,
            ReceiveInterval = parameters.ReceiveInterval,
            DetectMultiplier = parameters.DetectMultiplier,
            IsPassive = parameters.IsPassive,
            EchoInterval = supportsEcho ? parameters.EchoInterval : TimeSpan.Zero,
        };
        return new BfdTarget(addresses.Local, addresses.Peer, peer.Interface, peer.Vrf, (byte)maxHops, settings);
    }

    private static string GetFix(BfdSessionHandle session)
    {
        var port = session.Target.ReceiveEndpoint.Port;
        if (session.SocketFailure is { } failure)
            return $"Make UDP port {port} of {session.Target.Local} available to the speaker ({failure}).";
        var mode = session.Target.IsMultihop ? "multihop" : "single-hop";
        var passiveHint = session.Target.Settings.IsPassive ? " without passive mode" : "";
        return $"Enable {mode} BFD{passiveHint} for this neighbor on the router, and allow UDP port {port} in both "
            + "directions.";
    }
}
