using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Views;
using Clarion.Bgp.Messages;
using Clarion.Model.Communities;
using Clarion.Model.Peers;
using Clarion.Model.Tracking;
using Clarion.Placement.Bgp;
using Clarion.Primitives;
using Clarion.Speaker.Bfd;
using Clarion.Speaker.Bgp;
using Clarion.Speaker.Bgp.Handover;
using Microsoft.Extensions.Logging;

namespace Clarion.LabHost;

/// <summary>
/// Runs one BGP session without Kubernetes, controlled through standard input. Closing the input shuts the session
/// down. Log entries are printed as <c>log MESSAGE</c>.
/// </summary>
/// <remarks>
/// <code>
/// Input                      Effect or response
/// annotate NAME VALUE        Sets a BGPPeer annotation. Send it before "peer".
/// listen PORT                Accepts incoming connections. Send it before "peer".
/// internal IP ...            Sets the Node's InternalIPs. Send it before "peer".
/// snapshot true|false        Marks routes as coming from a saved snapshot. Send it before "routes".
/// key KEY                    Enables the handover. "peer" then waits for the previous speaker. Send it before "peer".
/// peer SPEC                  Starts or restarts the session from a BGPPeer spec in JSON.
/// follow SPEC                Applies an edit of the BGPPeer, and restarts the session only if the edit needs that.
/// communities COMMUNITY ...  Adds communities. Send it before "routes".
/// worse MED PREPEND-COUNT    Sets the MED and AS path prepending. Send it before "routes".
/// weight WEIGHT              Sets the ECMP weight. Send it before "routes".
/// routes PREFIX ...          Replaces the advertised routes. It may precede "peer".
/// many COUNT                 Advertises COUNT generated routes.
/// restart                    Exits after a handover, or else without a NOTIFICATION.
/// status                     status STATE ROUTES BFD PROBLEM
/// asked                      asked COUNT (the number of ROUTE-REFRESH messages received)
/// view                       view JSON
/// refuse PREFIX ...          Rejects packets to unserved ports and prints "refused". Needs no session.
/// looping                    looping PROBLEM (checks as if a minute had passed). Needs no session.
/// </code>
/// </remarks>
internal static class BgpCommand
{
    private static RoutePolicy policy = new();
    private static Dictionary<Prefix, RoutePolicy> routes = [];
    private static DesiredSession? desired;
    private static PeerSession? session;
    private static PeerListener? listener;
    private static SessionOwnership? ownership;
    private static Node? node;
    private static bool isFromSnapshot;
    private static readonly RoutingLoopDetector loopDetector = new();
    private static ImmutableDictionary<string, string> annotations = ImmutableDictionary<string, string>.Empty;

    public static async Task<int> RunAsync()
    {
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(new LineLoggerProvider()));
        var logger = loggers.CreateLogger("bgp");
        using var stopSource = new CancellationTokenSource();
        var bfd = new BfdThread(TimeProvider.System, logger);
        var bfdTask = bfd.RunAsync(stopSource.Token);
        var isRestarting = false;
        while (!isRestarting && await Console.In.ReadLineAsync(CancellationToken.None) is { } line)
        {
            var tokens = line.Split(' ', 2);
            isRestarting = line == "restart";
            if (tokens[0] == "follow" && !CanReuseSession(ParsePeer(tokens[1])))
                tokens[0] = "peer";
            if (tokens[0] == "peer" && session is not null)
                await session.StopAsync(null);
            if (tokens[0] == "peer")
                await StartSessionAsync(ParsePeer(tokens[1]), bfd, logger);
            else
                HandleCommand(tokens[0], tokens.Length > 1 ? tokens[1] : "", bfd, logger);
        }

        if (isRestarting && ownership is not null)
            await ownership.HandOverAsync(DetachAsync);
        if (session is not null)
            await session.StopAsync(isRestarting ? null : new Notification(NotificationCode.AdministrativeShutdown));
        await stopSource.CancelAsync();
        await bfdTask;
        return 0;
    }

    private static void HandleCommand(string command, string arguments, BfdThread bfd, ILogger logger)
    {
        var tokens = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        switch (command)
        {
            case "listen":
                listener = new PeerListener(int.Parse(arguments, null), null, TimeProvider.System, logger);
                break;
            case "internal":
                node = CreateNode(tokens);
                break;
            case "snapshot":
                isFromSnapshot = bool.Parse(arguments);
                break;
            case "annotate":
                annotations = annotations.SetItem(tokens[0], tokens[1]);
                break;
            case "follow":
                desired = desired! with { Peer = ParsePeer(arguments) };
                session!.Loop.SetDesired(desired);
                break;
            case "key":
                var scope = new HandoverScope("lab", new NodeName("node"), () => [Encoding.UTF8.GetBytes(arguments)]);
                ownership = new SessionOwnership(scope, bfd, () => { }, TimeProvider.System, logger);
                break;
            case "communities":
                foreach (var token in tokens)
                {
                    if (CommunitySet.TryParse(token, out var community))
                        policy = policy with { Communities = policy.Communities.Union(community) };
                }

                break;
            case "worse":
                policy = policy with { Med = uint.Parse(tokens[0], null), AsPathPrepend = int.Parse(tokens[1], null) };
                break;
            case "weight":
                policy = policy with { Weight = int.Parse(arguments, null) };
                break;
            case "routes":
                Advertise(ParsePrefixes(tokens));
                break;
            case "refuse":
                new UnservedPortFilter(logger).Apply(ParsePrefixes(tokens), Instant.Now(TimeProvider.System));
                Console.WriteLine("refused");
                break;
            case "looping":
                loopDetector.Poll(loopDetector.NextPoll);
                Console.WriteLine($"looping {loopDetector.Warning}");
                break;
            case "many":
                Advertise(Enumerable.Range(0, int.Parse(arguments, null)).Select(number =>
                    Prefix.Create(new IpAddress(IpFamily.IPv4, (UInt128)(0xcb000000 + number)), 32)));
                break;
            case "status":
                var status = session!.Loop.Status;
                Console.WriteLine(
                    $"status {status.State} {status.AdvertisedRouteCount} {status.Bfd} {status.LastError}");
                break;
            case "view":
                var view = BgpViewBuilder.Build([session!.Loop.Status]).Sessions[0];
                Console.WriteLine($"view {JsonSerializer.Serialize(view, ViewJson.Default.BgpSessionView)}");
                break;
            case "asked":
                Console.WriteLine($"asked {session!.Loop.Status.Messages!.GetReceived(MessageType.RouteRefresh)}");
                break;
        }
    }

    private static bool CanReuseSession(PeerDefinition peer) =>
        (desired! with { Peer = peer }).CanReuseSession(desired);

    private static async Task<IReadOnlyList<DetachedSession>> DetachAsync()
    {
        var detached = await session!.DetachAsync();
        session = null;
        return detached is null ? [] : [detached];
    }

    private static async Task StartSessionAsync(PeerDefinition peer, BfdThread bfd, ILogger logger)
    {
        desired = new DesiredSession(peer, (uint?)peer.RouterId?.Value ?? 0x0a090002, routes)
        {
            IsFromSnapshot = isFromSnapshot,
        };
        while (ownership is not null && !await ownership.TryAcquireAsync())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System);
            await ownership.InheritAsync(inheritance =>
            {
                StartLoop(inheritance.Take(desired), bfd, logger);
                return Task.CompletedTask;
            });
            if (ownership.IsOwner)
                return;
        }

        StartLoop(inherited: null, bfd, logger);
    }

    private static void StartLoop(InheritedSession? inherited, BfdThread bfd, ILogger logger)
    {
        var loop = new PeerLoop(desired!, bfd, TimeProvider.System, logger)
        {
            Inherited = inherited,
            Listener = listener,
            ReadAddresses = () => LocalAddressReader.Read(node),
        };
        session = new PeerSession(
            loop, true, session is null ? TimeSpan.Zero : PeerSession.ReplacementDelay, TimeProvider.System, logger);
    }

    private static Node CreateNode(string[] internalIps) => new()
    {
        Status = new NodeStatus(
            Addresses: [.. internalIps.Select(ip => new NodeAddress { Type = NodeAddress.InternalIP, Address = ip })]),
    };

    private static IEnumerable<Prefix> ParsePrefixes(string[] tokens) =>
        tokens.Select(token => Prefix.TryParse(token, out var prefix) ? prefix : default);

    private static void Advertise(IEnumerable<Prefix> prefixes)
    {
        routes = prefixes.ToDictionary(prefix => prefix, _ => policy);
        if (desired is null)
            return;
        desired = desired with { Routes = routes, IsFromSnapshot = isFromSnapshot };
        session!.Loop.SetDesired(desired);
    }

    private static PeerDefinition ParsePeer(string spec)
    {
        var configuration = new ConfigurationTracker().Update(new ConfigurationInput()
        {
            BgpPeers =
            [
                new Api.MetalLb.BgpPeer()
                {
                    Metadata = new Api.Meta.ObjectMeta() { Name = "router", Annotations = annotations },
                    Spec = JsonSerializer.Deserialize(spec, ApiJson.Default.BgpPeerSpec)!,
                },
            ],
            BfdProfiles =
            [
                new Api.MetalLb.BfdProfile() { Metadata = new Api.Meta.ObjectMeta() { Name = "standard" } },
                new Api.MetalLb.BfdProfile()
                {
                    Metadata = new Api.Meta.ObjectMeta() { Name = "echo" },
                    Spec = new Api.MetalLb.BfdProfileSpec() { EchoMode = true },
                },
                new Api.MetalLb.BfdProfile()
                {
                    Metadata = new Api.Meta.ObjectMeta() { Name = "far" },
                    Spec = new Api.MetalLb.BfdProfileSpec() { MinimumTtl = 250 },
                },
                // Both detection times are six seconds, so the session survives a stall on a busy machine.
                new Api.MetalLb.BfdProfile()
                {
                    Metadata = new Api.Meta.ObjectMeta() { Name = "slow" },
                    Spec = new Api.MetalLb.BfdProfileSpec() { DetectMultiplier = 20, ReceiveInterval = 2_000 },
                },
            ],
        });
        if (!configuration.Errors.IsEmpty)
            throw new ArgumentException(configuration.Errors[0].ToString());
        return configuration.Peers[0];
    }
}
