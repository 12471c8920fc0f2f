using Clarion.Api.Vocabulary;
using Clarion.Testing.Routers;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>
/// A router at 10.9.0.1 with the configuration of docs/bgp.md, and a node at 10.9.0.2 that speaks to it.
/// </summary>
internal sealed class RoutedNode : IAsyncDisposable
{
    /// <summary>An option that no example has: the router connects to the node, which listens.</summary>
    public const string Connects = "connects";

    /// <summary>An option that no example has: the router knows the node by its address, not by its subnet.</summary>
    public const string Listed = "listed";

    /// <summary>An option of the examples: another router stands between.</summary>
    public const string Multihop = "multihop";

    /// <summary>An option that no example has: the session runs over IPv6.</summary>
    public const string OverIpv6 = "over IPv6";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly LabLan lan;

    private readonly (long Nodes, long Router) asns;

    private readonly string configuration;

    private readonly string address;

    private readonly Dictionary<string, string> annotations = [];

    private RoutedNode(LabLan lan, Router router, string address, string configuration, (long, long) asns) =>
        (this.lan, Router, this.address, this.configuration, Speaker, this.asns) =
            (lan, router, address, configuration, lan.Client.Host("bgp"), asns);

    public Router Router { get; }

    public LabLan Lan => lan;

    public LabHost Speaker { get; private set; }

    /// <param name="daemon">The router's program, as docs/bgp.md calls its example.</param>
    /// <param name="options">A word of each option of the example that is wanted.</param>
    /// <param name="spec">Fields of the BGPPeer beyond address and AS numbers, as JSON.</param>
    /// <param name="asns">Other AS numbers than those of the example.</param>
    public static async Task<RoutedNode> StartAsync(
        string daemon, string[] options, string spec = "", (long Nodes, long Router)? asns = null)
    {
        var (nodes, own) = asns ?? (64500, 64501);
        var lan = await LabLan.CreateAsync();
        await lan.Node.IpAsync("link set lo up");
        var isFar = options.Contains(Multihop);
        var (name, address) = isFar ? (await AddFarAsync(lan), "10.8.0.2")
            : (lan.Node.Name, options.Contains(OverIpv6) ? "2001:db8::1" : "10.9.0.1");
        Router router = daemon switch
        {
            "frr" => new FrrRouter(name),
            "bird" => new DaemonRouter(name, BgpDaemon.Bird),
            "gobgp" => new DaemonRouter(name, BgpDaemon.GoBgp),
            "openbgpd" => new DaemonRouter(name, BgpDaemon.OpenBgpd),
            _ => new DaemonRouter(name, BgpDaemon.ExaBgp),
        };
        var configuration = Router.Example(daemon, options).Replace("10.0.0.", "10.9.0.", StringComparison.Ordinal)
            .Replace("64500", $"{nodes}", StringComparison.Ordinal)
            .Replace("64501", $"{own}", StringComparison.Ordinal);
        configuration = configuration.Replace("-address 10.9.0.1", $"-address {address}", StringComparison.Ordinal);
        if (options.Contains(Connects) || options.Contains(Listed))
            configuration = Connecting(configuration);
        if (options.Contains(OverIpv6))
        {
            configuration = configuration.Replace("10.9.0.0/24", "2001:db8::/64", StringComparison.Ordinal)
                .Replace("10.9.0.2", "2001:db8::2", StringComparison.Ordinal);
        }

        var node = new RoutedNode(lan, router, address, configuration, (nodes, own));
        if (options.Contains(Connects))
        {
            // Some wait for minutes before they try once more.
            await node.Speaker.SayAsync("listen 179");
            await node.ConnectAsync(spec);
            await node.IsAsync("");
            await node.StartRouterAsync();
            return node;
        }

        await node.StartRouterAsync();
        await node.ConnectAsync(spec);
        return node;
    }

    /// <summary>Makes a machine behind the router's, which then only passes packets on.</summary>
    private static async Task<string> AddFarAsync(LabLan lan)
    {
        var far = await lan.AddAsync("far");
        await far.IpAsync("link set lo up");
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:00:03", far, "eth0", "02:00:00:00:00:04");
        await lan.Node.IpAsync("address add 10.8.0.1/24 dev eth1");
        await lan.Node.ShellAsync("echo 1 > /proc/sys/net/ipv4/ip_forward");
        await far.IpAsync("address add 10.8.0.2/24 dev eth0");
        await far.IpAsync("route add 10.9.0.0/24 via 10.8.0.1");
        await lan.Client.IpAsync("route add 10.8.0.0/24 via 10.9.0.1");
        return far.Name;
    }

    /// <summary>The example with the node as a neighbor of its own, which the router connects to.</summary>
    private static string Connecting(string example) => new[]
    {
        (" neighbor NODES passive\n", ""), ("  passive;\n", ""), ("bgp listen range ", "neighbor "),
        ("neighbor range ", "neighbor "), ("dynamic-neighbors", "neighbors"), ("prefix =", "neighbor-address ="),
        ("10.9.0.0/24", "10.9.0.2"),
    }.Aggregate(example, (text, change) => text.Replace(change.Item1, change.Item2, StringComparison.Ordinal));

    /// <summary>Starts the router, or ends it and starts it anew.</summary>
    public Task StartRouterAsync() => Router.StartAsync(configuration, TestContext.Current.CancellationToken);

    /// <summary>The node that the speaker runs on.</summary>
    public LabNode Node => lan.Client;

    public LabNode RouterNode => lan.Node;

    /// <summary>Adds an annotation of Clarion's to the BGPPeer, from the next speaker on.</summary>
    public void Annotate(string name, string value) => annotations[name] = value;

    public async Task ConnectAsync(string spec)
    {
        foreach (var (name, value) in annotations)
            await Speaker.SayAsync($"annotate {Annotations.ClarionPrefix}{name} {value}");
        await Speaker.SayAsync(PeerOf(spec));
    }

    private string PeerOf(string spec) => $$"""peer {"myASN": {{asns.Nodes}}, "peerASN": {{asns.Router}}, """
        + (spec.Contains("interface", StringComparison.Ordinal) ? "" : $""" "peerAddress": "{address}", """)
        + $$""" "connectTime": "1s"{{spec}}}""";

    /// <summary>A second node, as the router sees it: at 10.9.0.3.</summary>
    public async Task<LabHost> AddNodeAsync()
    {
        await lan.Client.IpAsync("address add 10.9.0.3/24 dev eth0");
        var second = lan.Client.Host("bgp");
        await second.SayAsync(PeerOf(""", "sourceAddress": "10.9.0.3" """));
        return second;
    }

    /// <summary>Has the node forward packets, as those of a cluster do.</summary>
    public Task ForwardAsync() => lan.Client.ShellAsync("sysctl -w net.ipv4.ip_forward=1");

    /// <summary>Has BFD packets of the router arrive as if they came from farther away.</summary>
    public Task SetTimeToLiveAsync(byte hops) => lan.Node.ShellAsync(
        "nft add table ip far; nft add chain ip far out '{ type filter hook output priority 0; }'; "
        + $"nft add rule ip far out udp dport 4784 ip ttl set {hops}");

    /// <summary>Waits until the speaker's status begins so; the whole.</summary>
    public Task<string> IsAsync(string status) => IsAsync(Speaker, status);

    /// <inheritdoc cref="IsAsync(string)"/>
    public static async Task<string> IsAsync(LabHost speaker, string status)
    {
        var end = TimeProvider.System.GetUtcNow() + Patience;
        while (true)
        {
            await speaker.SayAsync("status");
            var said = (await speaker.HearAsync("status "))["status ".Length..];
            if (said.StartsWith(status, StringComparison.Ordinal))
                return said;
            Assert.True(TimeProvider.System.GetUtcNow() < end, $"not '{status}' but '{said}'");
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Waits until the router shows all of these, or none of them.</summary>
    public async Task ShowsAsync(bool areThere, params string[] parts)
    {
        var shown = "";
        await Wait.UntilAsync(
            async () =>
            {
                shown = await Router.ShowRoutesAsync(TestContext.Current.CancellationToken);
                return parts.All(part => shown.Contains(part, StringComparison.Ordinal) == areThere);
            },
            () => Task.FromResult($"{string.Join(", ", parts)} expected: {areThere}; the router shows:\n{shown}"));
    }

    /// <summary>Another speaker takes the place of this one.</summary>
    public async Task ReplaceSpeakerAsync(string spec)
    {
        await Speaker.DisposeAsync();
        Speaker = lan.Client.Host("bgp");
        await ConnectAsync(spec);
    }

    public async ValueTask DisposeAsync()
    {
        await Speaker.DisposeAsync();
        await Router.DisposeAsync();
        await lan.DisposeAsync();
    }
}
