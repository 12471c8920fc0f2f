using Clarion.Lab.Networks;

namespace Clarion.Tests.Network.Topology;

/// <summary>
/// A test LAN of two machines that are directly connected through eth0: a node with 10.9.0.1 and 2001:db8::1, and a
/// client with 10.9.0.2 and 2001:db8::2.
/// </summary>
internal sealed class LabLan : IAsyncDisposable
{
    public const string NodeMac = "02:00:00:00:00:01";
    public const string ClientMac = "02:00:00:00:00:02";

    private readonly List<LabNode> nodes = [];
    private readonly string prefix = LabNamespaces.CreatePrefix();

    private LabLan()
    {
    }

    public LabNode Node { get; private set; } = null!;

    public LabNode Client { get; private set; } = null!;

    /// <summary>Creates the two machines, connects them and assigns their addresses.</summary>
    public static async Task<LabLan> CreateAsync()
    {
        var lan = new LabLan();
        lan.Node = await lan.AddMachineAsync("node");
        lan.Client = await lan.AddMachineAsync("client");
        await lan.Node.ConnectAsync("eth0", NodeMac, lan.Client, "eth0", ClientMac);
        await lan.Node.AssignAddressesAsync(1);
        await lan.Client.AssignAddressesAsync(2);
        return lan;
    }

    /// <summary>Creates the two machines without connecting them.</summary>
    public static async Task<LabLan> CreateUnconnectedAsync()
    {
        var lan = new LabLan();
        lan.Node = await lan.AddMachineAsync("node");
        lan.Client = await lan.AddMachineAsync("client");
        return lan;
    }

    public async Task<LabNode> AddMachineAsync(string name)
    {
        RequireRoot();
        var node = new LabNode(new Machine(prefix + name));
        await LabNamespaces.AddAsync(node.Name);
        nodes.Add(node);
        return node;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await Namespaces.DeleteAsync(node.Name);
    }

    private static void RequireRoot()
    {
        if (!Environment.IsPrivilegedProcess)
            Assert.Skip("Requires root to create network namespaces.");
    }
}
