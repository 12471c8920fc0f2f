using Clarion.Api.Vocabulary;
using Clarion.Testing.Routers;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>
/// A test fixture with a router at 10.9.0.1, configured as in docs/guides/bgp-routers.md, and a node at 10.9.0.2 whose
/// speaker peers with the router.
/// </summary>
internal sealed class RoutedNode : IAsyncDisposable
{
    /// <summary>A test-only option: the node listens and the router initiates the connection.</summary>
    public const string RouterInitiates = "connects";

    /// <summary>
    /// A test-only option: the router configures the node as a static neighbor instead of accepting any peer from its
    /// subnet.
    /// </summary>
    public const string StaticNeighbor = "listed";

    /// <summary>An option from the documented examples: the peer is behind an intermediate router.</summary>
    public const string Multihop = "multihop";

    /// <summary>A test-only option: the session runs over IPv6.</summary>
    public const string OverIpv6 = "over IPv6";

    /// <summary>A test-only option: the speaker has a gossip key, which <see cref="RollOutAsync"/> needs.</summary>
    public const string HandsOver = "hands over";

    private const string KeyCommand = "key gossip";

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(20);

    private readonly LabLan lan;

    private readonly (long Nodes, long Router) asns;

    private readonly string configuration;

    private readonly string routerAddress;

    private readonly Dictionary<string, string> annotations = [];

    private RoutedNode(LabLan lan, Router router, string routerAddress, string configuration, (long, long) asns)
    {
        this.lan = lan;
        this.routerAddress = routerAddress;
        this.configuration = configuration;
        this.asns = asns;
        Router = router;
        Speaker = lan.Client.StartHost("bgp");
    }

    public Router Router { get; }

    public LabLan Lan => lan;

    public NamespacedProcess Speaker { get; private set; }

    /// <summary>Creates the network, starts the router and the speaker, and configures the BGP peer.</summary>
    /// <param name="daemon">The routing daemon, as named in the examples in docs/guides/bgp-routers.md.</param>
    /// <param name="options">A keyword for each optional part of the example to enable.</param>
    /// <param name="spec">Additional BGPPeer spec fields, as a JSON fragment that starts with a comma.</param>
    /// <param name="asns">The AS numbers to use instead of those in the example.</param>
    public static async Task<RoutedNode> StartAsync(
        string daemon, string[] options, string spec = "", (long Nodes, long Router)? asns = null)
    {
        var (nodeAsn, routerAsn) = asns ?? (64500, 64501);
        var lan = await LabLan.CreateAsync();
        await lan.Node.RunIpAsync("link set lo up");
        var routerNamespace = lan.Node.Name;
        var routerAddress = options.Contains(OverIpv6) ? "2001:db8::1" : "10.9.0.1";
        if (options.Contains(Multihop))
        {
            routerNamespace = await AddRemoteRouterHostAsync(lan);
            routerAddress = "10.8.0.2";
        }

        Router router = daemon switch
        {
            "frr" => new FrrRouter(routerNamespace),
            "bird" => new DaemonRouter(routerNamespace, BgpDaemon.Bird),
            "gobgp" => new DaemonRouter(routerNamespace, BgpDaemon.GoBgp),
            "openbgpd" => new DaemonRouter(routerNamespace, BgpDaemon.OpenBgpd),
            _ => new DaemonRouter(routerNamespace, BgpDaemon.ExaBgp),
        };
        var configuration = Router.ReadExample(daemon, options).Replace("10.0.0.", "10.9.0.", StringComparison.Ordinal)
            .Replace("64500", $"{nodeAsn}", StringComparison.Ordinal)
            .Replace("64501", $"{routerAsn}", StringComparison.Ordinal);
        configuration = configuration.Replace(
            "-address 10.9.0.1", $"-address {routerAddress}", StringComparison.Ordinal);
        if (options.Contains(RouterInitiates) || options.Contains(StaticNeighbor))
            configuration = WithStaticNeighbor(configuration);
        if (options.Contains(OverIpv6))
        {
            configuration = configuration.Replace("10.9.0.0/24", "2001:db8::/64", StringComparison.Ordinal)
                .Replace("10.9.0.2", "2001:db8::2", StringComparison.Ordinal);
        }

        var node = new RoutedNode(lan, router, routerAddress, configuration, (nodeAsn, routerAsn));
        if (options.Contains(HandsOver))
            await node.Speaker.WriteLineAsync(KeyCommand);
        if (options.Contains(RouterInitiates))
        {
            // Start the listener first, because some routers wait minutes before they retry a connection.
            await node.Speaker.WriteLineAsync("listen 179");
            await node.ConfigurePeerAsync(spec);
            await node.WaitForStatusAsync("");
            await node.StartRouterAsync();
            return node;
        }

        await node.StartRouterAsync();
        await node.ConfigurePeerAsync(spec);
        return node;
    }

    /// <summary>
    /// Adds a host behind the first hop to run the BGP router on, and returns the host's namespace name. The first hop
    /// then only forwards packets.
    /// </summary>
    private static async Task<string> AddRemoteRouterHostAsync(LabLan lan)
    {
        var remote = await lan.AddMachineAsync("far");
        await remote.RunIpAsync("link set lo up");
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:00:03", remote, "eth0", "02:00:00:00:00:04");
        await lan.Node.RunIpAsync("address add 10.8.0.1/24 dev eth1");
        await lan.Node.RunShellAsync("echo 1 > /proc/sys/net/ipv4/ip_forward");
        await remote.RunIpAsync("address add 10.8.0.2/24 dev eth0");
        await remote.RunIpAsync("route add 10.9.0.0/24 via 10.8.0.1");
        await lan.Client.RunIpAsync("route add 10.8.0.0/24 via 10.9.0.1");
        return remote.Name;
    }

    /// <summary>
    /// Rewrites an example configuration so that the node is a static neighbor that the router connects to.
    /// </summary>
    private static string WithStaticNeighbor(string example)
    {
        (string Old, string New)[] replacements =
        [
            (" neighbor NODES passive\n", ""), ("  passive;\n", ""), ("bgp listen range ", "neighbor "),
            ("neighbor range ", "neighbor "), ("dynamic-neighbors", "neighbors"), ("prefix =", "neighbor-address ="),
            ("10.9.0.0/24", "10.9.0.2"),
        ];
        return replacements.Aggregate(
            example, (text, replacement) => text.Replace(replacement.Old, replacement.New, StringComparison.Ordinal));
    }

    /// <summary>Starts the router, or restarts it if it is running.</summary>
    public Task StartRouterAsync() => Router.StartAsync(configuration, TestContext.Current.CancellationToken);

    /// <summary>The node that the speaker runs on.</summary>
    public LabNode Node => lan.Client;

    public LabNode RouterNode => lan.Node;

    /// <summary>
    /// Sets a Clarion annotation on the BGPPeer. It takes effect on the next call to <see cref="ConfigurePeerAsync"/>.
    /// </summary>
    public void Annotate(string name, string value) => annotations[name] = value;

    /// <summary>Sends the BGPPeer to the speaker, which starts a new session and ends any existing one.</summary>
    public async Task ConfigurePeerAsync(string spec)
    {
        foreach (var (name, value) in annotations)
            await Speaker.WriteLineAsync($"annotate {Annotations.ClarionPrefix}{name} {value}");
        await Speaker.WriteLineAsync(CreatePeerCommand(spec));
    }

    /// <summary>Edits the BGPPeer. The session restarts only if the edit needs that.</summary>
    public Task EditPeerAsync(string spec) => Speaker.WriteLineAsync($"follow {CreatePeerSpec(spec)}");

    /// <summary>Waits until the speaker's view of the session, in JSON, contains the given text.</summary>
    public async Task WaitForViewAsync(string text)
    {
        var view = "";
        await Wait.UntilAsync(
            async () =>
            {
                await Speaker.WriteLineAsync("view");
                view = await Speaker.WaitForLineAsync("view ");
                return view.Contains(text, StringComparison.Ordinal);
            },
            () => Task.FromResult($"expected {text} in {view}"));
    }

    private string CreatePeerCommand(string spec) => $"peer {CreatePeerSpec(spec)}";

    private string CreatePeerSpec(string spec) => $$"""{"myASN": {{asns.Nodes}}, "peerASN": {{asns.Router}}, """
        + (spec.Contains("interface", StringComparison.Ordinal) ? "" : $""" "peerAddress": "{routerAddress}", """)
        + $$""" "connectTime": "1s"{{spec}}}""";

    /// <summary>Starts a second speaker at 10.9.0.3, which the router treats as another node.</summary>
    public async Task<NamespacedProcess> AddNodeAsync()
    {
        await lan.Client.RunIpAsync("address add 10.9.0.3/24 dev eth0");
        var secondSpeaker = lan.Client.StartHost("bgp");
        await secondSpeaker.WriteLineAsync(CreatePeerCommand(""", "sourceAddress": "10.9.0.3" """));
        return secondSpeaker;
    }

    /// <summary>Enables IP forwarding on the node, as on a Kubernetes node.</summary>
    public Task EnableForwardingAsync() => lan.Client.RunShellAsync("sysctl -w net.ipv4.ip_forward=1");

    /// <summary>Rewrites the TTL of the router's multihop BFD packets to simulate a more distant peer.</summary>
    public Task SetBfdTtlAsync(byte ttl) => lan.Node.RunShellAsync(
        "nft add table ip far; nft add chain ip far out '{ type filter hook output priority 0; }'; "
        + $"nft add rule ip far out udp dport 4784 ip ttl set {ttl}");

    /// <summary>Waits until the session status starts with the given text, and returns the complete status.</summary>
    public Task<string> WaitForStatusAsync(string status) => WaitForStatusAsync(Speaker, status);

    /// <inheritdoc cref="WaitForStatusAsync(string)"/>
    public static async Task<string> WaitForStatusAsync(NamespacedProcess speaker, string status)
    {
        var deadline = TimeProvider.System.GetUtcNow() + StatusTimeout;
        while (true)
        {
            await speaker.WriteLineAsync("status");
            var actual = (await speaker.WaitForLineAsync("status "))["status ".Length..];
            if (actual.StartsWith(status, StringComparison.Ordinal))
                return actual;
            Assert.True(TimeProvider.System.GetUtcNow() < deadline, $"expected status '{status}' but got '{actual}'");
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>
    /// Waits until the router's route listing contains all of the given strings or, if <paramref name="arePresent"/> is
    /// false, none of them.
    /// </summary>
    public async Task WaitForRoutesAsync(bool arePresent, params string[] fragments)
    {
        var routes = "";
        await Wait.UntilAsync(
            async () =>
            {
                routes = await Router.ShowRoutesAsync(TestContext.Current.CancellationToken);
                return fragments.All(part => routes.Contains(part, StringComparison.Ordinal) == arePresent);
            },
            () => Task.FromResult(
                $"expected {(arePresent ? "all" : "none")} of {string.Join(", ", fragments)} in:\n{routes}"));
    }

    public async Task<bool> HasRouteAsync(string route) =>
        (await Router.ShowRoutesAsync(TestContext.Current.CancellationToken)).Contains(route, StringComparison.Ordinal);

    /// <summary>Reads the router's table continuously while an action runs, and once afterward.</summary>
    public async Task AssertRouteStaysAsync(string route, Func<Task> action)
    {
        var running = action();
        var hasStayed = true;
        while (!running.IsCompleted)
            hasStayed &= await HasRouteAsync(route);
        await running;
        Assert.True(hasStayed && await HasRouteAsync(route), "the router dropped the route");
    }

    /// <summary>Kills the speaker and starts a new one with the given BGPPeer fields.</summary>
    /// <param name="commands">The commands to send before the BGPPeer.</param>
    public async Task ReplaceSpeakerAsync(string spec, params string[] commands)
    {
        await Speaker.DisposeAsync();
        Speaker = lan.Client.StartHost("bgp");
        foreach (var command in commands)
            await Speaker.WriteLineAsync(command);
        await ConfigurePeerAsync(spec);
    }

    /// <summary>Starts a new speaker, and then stops the current one, as in a rollout.</summary>
    /// <param name="commands">The commands to send to the new speaker before the BGPPeer.</param>
    public async Task RollOutAsync(string spec, params string[] commands)
    {
        await using var previous = Speaker;
        Speaker = lan.Client.StartHost("bgp");
        foreach (var command in commands.Prepend(KeyCommand))
            await Speaker.WriteLineAsync(command);
        await ConfigurePeerAsync(spec);
        await Speaker.WaitForLineAsync("log Waiting for another speaker");
        await previous.WriteLineAsync("restart");
        await previous.WaitForLineAsync("log Handed 1 BGP session");
        await previous.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Speaker.DisposeAsync();
        await Router.DisposeAsync();
        await lan.DisposeAsync();
    }
}
