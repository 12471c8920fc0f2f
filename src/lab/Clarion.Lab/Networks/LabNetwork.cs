using Clarion.Lab.Processes;
using Clarion.Linux.Processes;

namespace Clarion.Lab.Networks;

/// <summary>
/// The network of a lab: one switch (a bridge), on it the nodes, the machine of the API server, a client and a router,
/// and a client behind the router. Everything, also the switch, is in namespaces named
/// <c>clarion-lab-NAME-MACHINE</c>; nothing of the machine's own network is touched.
/// </summary>
public sealed class LabNetwork : IAsyncDisposable
{
    private const string SwitchName = "lan";

    // A process ends within milliseconds of being killed; one that the kernel holds for longer is not waited for.
    private const int KillRoundsMax = 200;

    /// <summary>Whoever ends the lab by Ctrl-C, and again, ends what is just removing a namespace too.</summary>
    private const int SweepsMax = 5;

    private readonly string name;
    private readonly string prefix;
    private readonly Machine lan;
    private readonly List<Machine> moreClients = [];

    private LabNetwork(string name, int nodes)
    {
        (this.name, prefix) = (name, PrefixOf(name));
        lan = new(prefix + SwitchName);
        (Control, Router, Client, Far) = (Add("control"), Add("router"), Add("client"), Add("far"));
        Nodes = [.. Enumerable.Range(1, nodes).Select(number => Add(NodeName(number)))];
    }

    /// <summary>The machine of the API server and the controller.</summary>
    public Machine Control { get; }

    public Machine Router { get; }

    /// <summary>On the LAN.</summary>
    public Machine Client { get; }

    /// <summary>Behind the router.</summary>
    public Machine Far { get; }

    /// <summary>Node 1 is the first.</summary>
    public IReadOnlyList<Machine> Nodes { get; }

    private IEnumerable<Machine> Machines => [lan, Router, Control, Client, Far, .. Nodes, .. moreClients];

    /// <summary>What the namespaces of a lab begin with; no name of a lab has a dash.</summary>
    public static string PrefixOf(string name) => $"clarion-lab-{name}-";

    /// <summary>A node's name: n1, n2...</summary>
    public static string NodeName(int number) => $"n{number}";

    /// <exception cref="LabException">The machine refused something.</exception>
    public static async Task<LabNetwork> BuildAsync(string name, int nodes)
    {
        var network = new LabNetwork(name, nodes);
        try
        {
            await network.BuildAsync();
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends what runs in a lab's namespaces and removes them.</summary>
    /// <returns>How many namespaces there were.</returns>
    public static async Task<int> SweepAsync(string name)
    {
        if (UserNamespace.IsRootless)
            ProcessMarker.KillAll(name);
        var found = Namespaces.Find(PrefixOf(name));
        var left = found;
        for (var sweeps = 0; left.Count > 0 && sweeps < SweepsMax; sweeps++)
        {
            await Task.WhenAll(left.Select(SweepNamespaceAsync));
            left = Namespaces.Find(PrefixOf(name));
        }

        return found.Count;
    }

    /// <summary>Puts more clients on the LAN, once.</summary>
    public async Task<IReadOnlyList<Machine>> AddClientsAsync(int count)
    {
        moreClients.AddRange(Enumerable.Range(1, count).Select(number => Add($"c{number}")));
        await Namespaces.AddAsync([.. moreClients.Select(machine => machine.NamespaceName)]);
        await Task.WhenAll(moreClients.Select(PrepareAsync));
        await lan.IpBatchAsync(moreClients.SelectMany((each, i) => Cable(each, $" address 02:00:00:00:01:{i:x2}")));
        await Task.WhenAll(moreClients.Select((each, i) => SetUpAsync(each, $"10.0.1.{i}", $"fd00:10::1:{i}", [])));
        return moreClients;
    }

    /// <summary>Pulls a machine's cable out of the switch, or puts it back.</summary>
    public Task SetCableAsync(Machine machine, bool isIn) =>
        lan.IpAsync($"link set {PortOf(machine)} {(isIn ? "up" : "down")}");

    /// <summary>Ends what runs in the namespaces and removes them.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var machine in Machines)
            machine.Dispose();
        await SweepAsync(name);
    }

    // Removes it once nothing runs in it any more: what forks while it is killed is killed too. Without its name,
    // what still runs in it would not be found again.
    private static async Task SweepNamespaceAsync(string name)
    {
        for (var rounds = 0; await Namespaces.ProcessesAsync(name) is { Count: > 0 } processes; rounds++)
        {
            if (rounds == KillRoundsMax)
                return;
            foreach (var process in processes)
                ProcessSignal.Kill(process);
        }

        await Namespaces.DeleteAsync(name);
    }

    /// <summary>Before there are links: what they are to begin with.</summary>
    private static async Task PrepareAsync(Machine machine)
    {
        await machine.SetAsync(
            ("ipv6/conf/default/accept_dad", "0"), ("ipv6/conf/all/accept_dad", "0"),
            ("ipv4/conf/default/rp_filter", "0"), ("ipv4/conf/all/rp_filter", "0"));
        await machine.IpAsync("link set lo up");
    }

    private static Task SetUpAsync(Machine machine, string address, string address6, IEnumerable<string> routes) =>
        machine.IpBatchAsync([
            .. LanCard(address, address6), .. DefaultRoutes(LabAddresses.Router, LabAddresses.Router6), .. routes,
        ]);

    private static string[] LanCard(string address, string address6) =>
        Card("eth0", address + LabAddresses.LanBits, address6 + LabAddresses.Lan6Bits);

    private static string[] Card(string name, string address, string address6) =>
    [
        $"address add {address} dev {name}", $"address add {address6} dev {name} nodad", $"link set {name} up",
    ];

    private static string[] DefaultRoutes(string router, string router6) =>
        [$"route add default via {router}", $"route add default via {router6}"];

    private static async Task SetUpNodeAsync(Machine machine, int number, int nodes)
    {
        await machine.SetAsync(("ipv4/ip_forward", "1"), ("ipv6/conf/all/forwarding", "1"));
        await SetUpAsync(machine, LabAddresses.Node(number), LabAddresses.Node6(number),
        [
            $"address add {LabAddresses.Pod(number)}/32 dev lo",
            $"address add {LabAddresses.Pod6(number)}/128 dev lo nodad",
            .. PodRoutes(nodes, number),
        ]);
    }

    private static IEnumerable<string> PodRoutes(int nodes, int own) =>
        Enumerable.Range(1, nodes).Where(number => number != own).SelectMany(number => (string[])[
            $"route add {LabAddresses.PodNetwork(number)} via {LabAddresses.Node(number)}",
            $"route add {LabAddresses.PodNetwork6(number)} via {LabAddresses.Node6(number)}",
        ]);

    private Machine Add(string role) => new(prefix + role);

    /// <summary>Where its cable is in the switch.</summary>
    private string PortOf(Machine machine) => machine.NamespaceName[prefix.Length..];

    private async Task BuildAsync()
    {
        await Namespaces.AddAsync([.. Machines.Select(machine => machine.NamespaceName)]);
        await Task.WhenAll(Machines.Select(PrepareAsync));
        await ConnectAsync();
        await Task.WhenAll([
            SetUpRouterAsync(),
            SetUpAsync(Control, LabAddresses.Control, LabAddresses.Control6, PodRoutes(Nodes.Count, 0)),
            SetUpAsync(Client, LabAddresses.Client, LabAddresses.Client6, []),
            Far.IpBatchAsync([
                .. Card("eth0", $"{LabAddresses.Far}/24", $"{LabAddresses.Far6}/64"),
                .. DefaultRoutes(LabAddresses.FarRouter, LabAddresses.FarRouter6),
            ]),
            .. Nodes.Select((machine, i) => SetUpNodeAsync(machine, i + 1, Nodes.Count)),
        ]);
    }

    private async Task SetUpRouterAsync()
    {
        await Router.SetAsync(("ipv4/ip_forward", "1"), ("ipv6/conf/all/forwarding", "1"));
        await Router.IpBatchAsync([
            .. LanCard(LabAddresses.Router, LabAddresses.Router6),
            .. Card("eth1", $"{LabAddresses.FarRouter}/24", $"{LabAddresses.FarRouter6}/64"),
        ]);
    }

    private async Task ConnectAsync()
    {
        await lan.IpBatchAsync([
            "link add bridge type bridge forward_delay 0 mcast_snooping 0",
            "link set bridge up",
            .. ((Machine[])[Router, Control, Client]).SelectMany(machine => Cable(machine, "")),
            .. Nodes.SelectMany((machine, i) => Cable(machine, $" address {LabAddresses.NodeMac(i + 1)}")),
        ]);
        await Router.IpAsync($"link add eth1 type veth peer name eth0 netns {Far.NamespaceName}");
    }

    private string[] Cable(Machine machine, string options)
    {
        var port = PortOf(machine);
        return
        [
            $"link add {port} type veth peer name eth0 netns {machine.NamespaceName}{options}",
            $"link set {port} master bridge up",
        ];
    }
}
