using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Primitives;
using Clarion.Tests.Unit.Bgp;

namespace Clarion.Tests.Simulation.Bgp;

/// <summary>
/// Simulates a BGP session between a speaker and a router, including the routes that the router holds from that
/// speaker.
/// </summary>
internal sealed class VirtualSession(PeerSettings speaker, PeerSettings router)
{
    private readonly SimulatedBgpLink link = new(speaker, router);
    private IReadOnlyDictionary<Prefix, RouteAttributes>? submittedRoutes;
    private HashSet<Prefix> staleRoutes = [];
    private Instant? staleUntil;
    private PeerState previousState = PeerState.Idle;

    /// <summary>The routes that the speaker should advertise.</summary>
    public IReadOnlyDictionary<Prefix, RouteAttributes> DesiredRoutes { get; set; } =
        new Dictionary<Prefix, RouteAttributes>();

    public bool IsLinkDown { get => link.IsLinkDown; set => link.IsLinkDown = value; }

    public PeerState State => link.Left.State;

    /// <summary>The prefixes that the router forwards to this speaker, including stale routes.</summary>
    public HashSet<Prefix> RouterTable { get; private set; } = [];

    public void Run(double seconds)
    {
        for (var step = 0.0; step < seconds; step += 0.1)
        {
            link.Run(0.1);
            SubmitRoutes();
            UpdateTable();
        }
    }

    /// <summary>Stops the speaker and starts a new one after <c>downSeconds</c>.</summary>
    public void RestartSpeaker(double downSeconds)
    {
        link.SendInput(link.Left, new PeerInput.Stop(null));
        UpdateTable();
        link.Run(downSeconds);
        UpdateTable();
        link.Left = new PeerStateMachine(speaker, isRestarting: true, seed: 7, link.Now);
        submittedRoutes = null;
    }

    /// <summary>Reboots the router, which loses its session and all routes.</summary>
    public void RestartRouter()
    {
        link.SendInput(link.Right, new PeerInput.Stop(null));
        link.Right = new PeerStateMachine(router, isRestarting: true, seed: 8, link.Now);
        staleRoutes = [];
        staleUntil = null;
        UpdateTable();
    }

    private void SubmitRoutes()
    {
        if (link.Left.State != PeerState.Established)
        {
            submittedRoutes = null;
        }
        else if (!ReferenceEquals(submittedRoutes, DesiredRoutes))
        {
            submittedRoutes = DesiredRoutes;
            link.SendInput(link.Left, new PeerInput.SetRoutes(submittedRoutes));
        }
    }

    /// <summary>Updates <see cref="RouterTable"/> as a graceful restart helper does (RFC 4724, section 4.2).</summary>
    private void UpdateTable()
    {
        var state = link.Right.State;
        if (previousState == PeerState.Established && state != PeerState.Established)
        {
            var restartTime = link.Right.LastCloseReason is { Notification: null } ? speaker.GracefulRestartTime : null;
            staleRoutes = restartTime is null ? [] : RouterTable;
            staleUntil = link.Now + restartTime;
        }

        previousState = state;
        var currentRoutes = link.Right.ReceivedRoutes is { } received ? received.Routes.Keys.ToHashSet() : [];
        if (link.Right.ReceivedRoutes?.CompletedFamilies.Contains(IpFamily.IPv4) == true || staleUntil <= link.Now)
        {
            staleRoutes = [];
            staleUntil = null;
        }
        RouterTable = [.. currentRoutes, .. staleRoutes];
    }
}
