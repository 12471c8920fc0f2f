using Clarion.Lab.Processes;
using Clarion.Linux.Processes;

namespace Clarion.Lab.Networks;

/// <summary>
/// The network of a lab. One switch (a Linux bridge) connects the nodes, the control machine, a client and a router. A
/// remote client is behind the router. Every machine, including the switch, is a network namespace named
/// <c>clarion-lab-NAME-MACHINE</c>. The host's own network is not changed.
/// </summary>
public sealed class LabNetwork : IAsyncDisposable
{
    private const string SwitchName = "lan";

    // A killed process normally exits within milliseconds. This limit avoids looping forever on a process that is stuck
    // in the kernel.
    private const int MaxKillRounds = 200;

    /// <summary>
    /// The maximum number of removal attempts. Retries are needed because a second Ctrl-C also kills the command that
    /// is removing a namespace.
    /// </summary>
    private const int MaxRemovalAttempts = 5;

    private readonly string name;
    private readonly string prefix;
    private readonly Machine lanSwitch;
    private readonly List<Machine> extraClients = [];

    private LabNetwork(string name, int nodeCount)
    {
        this.name = name;
        prefix = GetNamespacePrefix(name);
        lanSwitch = new Machine(prefix + SwitchName);
        Control = CreateMachine("control");
        Router = CreateMachine("router");
        Client = CreateMachine("client");
        RemoteClient = CreateMachine("far");
        Nodes = [.. Enumerable.Range(1, nodeCount).Select(number => CreateMachine(GetNodeName(number)))];
    }

    /// <summary>The machine that runs the API server and the controller.</summary>
    public Machine Control { get; }

    public Machine Router { get; }

    /// <summary>The client on the LAN.</summary>
    public Machine Client { get; }

    /// <summary>The client behind the router.</summary>
    public Machine RemoteClient { get; }

    /// <summary>The nodes, starting with n1.</summary>
    public IReadOnlyList<Machine> Nodes { get; }

    private IEnumerable<Machine> Machines =>
        [lanSwitch, Router, Control, Client, RemoteClient, .. Nodes, .. extraClients];

    /// <summary>
    /// Returns the prefix of a lab's namespace names. It is unambiguous because lab names contain no dash.
    /// </summary>
    public static string GetNamespacePrefix(string name) => $"clarion-lab-{name}-";

    /// <summary>Returns the name of a node, such as n1 or n2.</summary>
    public static string GetNodeName(int number) => $"n{number}";

    /// <exception cref="LabException">A command or kernel setting failed.</exception>
    public static async Task<LabNetwork> BuildAsync(string name, int nodeCount)
    {
        var network = new LabNetwork(name, nodeCount);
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

    /// <summary>Kills all processes in a lab's namespaces and removes the namespaces.</summary>
    /// <returns>The number of namespaces found.</returns>
    public static async Task<int> RemoveNamespacesAsync(string name)
    {
        if (UserNamespace.IsRootless)
            ProcessMarker.KillAll(name);
        var namespaces = Namespaces.Find(GetNamespacePrefix(name));
        var remaining = namespaces;
        for (var attempts = 0; remaining.Count > 0 && attempts < MaxRemovalAttempts; attempts++)
        {
            await Task.WhenAll(remaining.Select(RemoveNamespaceAsync));
            remaining = Namespaces.Find(GetNamespacePrefix(name));
        }

        return namespaces.Count;
    }

    /// <summary>Adds clients to the LAN. It may be called only once.</summary>
    public async Task<IReadOnlyList<Machine>> AddClientsAsync(int count)
    {
        extraClients.AddRange(Enumerable.Range(1, count).Select(number => CreateMachine($"c{number}")));
        await Namespaces.AddAsync([.. extraClients.Select(machine => machine.NamespaceName)]);
        await Task.WhenAll(extraClients.Select(ApplyLinkDefaultsAsync));
        await lanSwitch.RunIpBatchAsync(
            extraClients.SelectMany((client, i) => GetCableCommands(client, $" address 02:00:00:00:01:{i:x2}")));
        await Task.WhenAll(
            extraClients.Select((client, i) => ConfigureLanHostAsync(client, $"10.0.1.{i}", $"fd00:10::1:{i}", [])));
        return extraClients;
    }

    /// <summary>Plugs in or unplugs a machine's cable by changing the state of its switch port.</summary>
    public Task SetCableAsync(Machine machine, bool isPluggedIn) =>
        lanSwitch.RunIpAsync($"link set {GetSwitchPort(machine)} {(isPluggedIn ? "up" : "down")}");

    /// <summary>Kills all processes in the namespaces and removes the namespaces.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var machine in Machines)
            machine.Dispose();
        await RemoveNamespacesAsync(name);
    }

    // Kill repeatedly, because a process may fork in the meantime. Remove the namespace only when it is empty, because
    // any remaining processes could not be found without the namespace's name.
    private static async Task RemoveNamespaceAsync(string name)
    {
        for (var rounds = 0; await Namespaces.GetProcessIdsAsync(name) is { Count: > 0 } processes; rounds++)
        {
            if (rounds == MaxKillRounds)
                return;
            foreach (var process in processes)
                ProcessSignal.Kill(process);
        }

        await Namespaces.DeleteAsync(name);
    }

    /// <summary>Applies the settings that new links inherit, so it must run before any link is created.</summary>
    private static async Task ApplyLinkDefaultsAsync(Machine machine)
    {
        await machine.SetSysctlsAsync(
            ("ipv6/conf/default/accept_dad", "0"), ("ipv6/conf/all/accept_dad", "0"),
            ("ipv4/conf/default/rp_filter", "0"), ("ipv4/conf/all/rp_filter", "0"));
        await machine.RunIpAsync("link set lo up");
    }

    private static Task ConfigureLanHostAsync(
        Machine machine, string address, string address6, IEnumerable<string> routes) =>
        machine.RunIpBatchAsync([
            .. GetLanInterfaceCommands(address, address6),
            .. GetDefaultRouteCommands(LabAddresses.Router, LabAddresses.Router6), .. routes,
        ]);

    private static string[] GetLanInterfaceCommands(string address, string address6) =>
        GetInterfaceCommands("eth0", address + LabAddresses.LanPrefixSuffix, address6 + LabAddresses.Lan6PrefixSuffix);

    private static string[] GetInterfaceCommands(string name, string address, string address6) =>
    [
        $"address add {address} dev {name}", $"address add {address6} dev {name} nodad", $"link set {name} up",
    ];

    private static string[] GetDefaultRouteCommands(string router, string router6) =>
        [$"route add default via {router}", $"route add default via {router6}"];

    private static async Task SetUpNodeAsync(Machine machine, int number, int nodeCount)
    {
        await machine.SetSysctlsAsync(("ipv4/ip_forward", "1"), ("ipv6/conf/all/forwarding", "1"));
        await ConfigureLanHostAsync(machine, LabAddresses.Node(number), LabAddresses.Node6(number),
        [
            $"address add {LabAddresses.Pod(number)}/32 dev lo",
            $"address add {LabAddresses.Pod6(number)}/128 dev lo nodad",
            .. GetPodRouteCommands(nodeCount, number),
        ]);
    }

    private static IEnumerable<string> GetPodRouteCommands(int nodeCount, int excludedNode) =>
        Enumerable.Range(1, nodeCount).Where(number => number != excludedNode).SelectMany(number => (string[])[
            $"route add {LabAddresses.PodNetwork(number)} via {LabAddresses.Node(number)}",
            $"route add {LabAddresses.PodNetwork6(number)} via {LabAddresses.Node6(number)}",
        ]);

    private Machine CreateMachine(string machineName) => new(prefix + machineName);

    /// <summary>Returns the name of a machine's switch port.</summary>
    private string GetSwitchPort(Machine machine) => machine.NamespaceName[prefix.Length..];

    private async Task BuildAsync()
    {
        await Namespaces.AddAsync([.. Machines.Select(machine => machine.NamespaceName)]);
        await Task.WhenAll(Machines.Select(ApplyLinkDefaultsAsync));
        await CreateLinksAsync();
        await Task.WhenAll([
            SetUpRouterAsync(),
            ConfigureLanHostAsync(
                Control, LabAddresses.Control, LabAddresses.Control6, GetPodRouteCommands(Nodes.Count, 0)),
            ConfigureLanHostAsync(Client, LabAddresses.Client, LabAddresses.Client6, []),
            RemoteClient.RunIpBatchAsync([
                .. GetInterfaceCommands("eth0", $"{LabAddresses.RemoteClient}/24", $"{LabAddresses.RemoteClient6}/64"),
                .. GetDefaultRouteCommands(LabAddresses.RemoteRouter, LabAddresses.RemoteRouter6),
            ]),
            .. Nodes.Select((machine, i) => SetUpNodeAsync(machine, i + 1, Nodes.Count)),
        ]);
    }

    private async Task SetUpRouterAsync()
    {
        await Router.SetSysctlsAsync(("ipv4/ip_forward", "1"), ("ipv6/conf/all/forwarding", "1"));
        await Router.RunIpBatchAsync([
            .. GetLanInterfaceCommands(LabAddresses.Router, LabAddresses.Router6),
            .. GetInterfaceCommands("eth1", $"{LabAddresses.RemoteRouter}/24", $"{LabAddresses.RemoteRouter6}/64"),
        ]);
    }

    private async Task CreateLinksAsync()
    {
        await lanSwitch.RunIpBatchAsync([
            "link add bridge type bridge forward_delay 0 mcast_snooping 0",
            "link set bridge up",
            .. ((Machine[])[Router, Control, Client]).SelectMany(machine => GetCableCommands(machine, "")),
            .. Nodes.SelectMany((machine, i) => GetCableCommands(machine, $" address {LabAddresses.NodeMac(i + 1)}")),
        ]);
        await Router.RunIpAsync($"link add eth1 type veth peer name eth0 netns {RemoteClient.NamespaceName}");
    }

    private string[] GetCableCommands(Machine machine, string options)
    {
        var port = GetSwitchPort(machine);
        return
        [
            $"link add {port} type veth peer name eth0 netns {machine.NamespaceName}{options}",
            $"link set {port} master bridge up",
        ];
    }
}
