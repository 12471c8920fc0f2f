using System.Net;
using System.Net.Sockets;
using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Lab.Networks;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Primitives;

namespace Clarion.Tests.Network.Flows;

/// <summary>
/// A network of three nodes behind a router. The nodes have the nftables rules for stable flows but run neither
/// speakers nor kube-proxy.
/// </summary>
internal sealed class FlowNetwork(LabNetwork network, IpFamily family) : IAsyncDisposable
{
    public const ushort PodPort = 8080;

    private static readonly int[] NodeNumbers = [1, 2, 3];

    private readonly List<Socket> sockets = [];
    private bool isSplit;

    public LabNetwork Network => network;

    public IpAddress Address => SelectAddress("192.168.10.1", "2001:db8:10::1");

    /// <summary>
    /// The flag that makes an IPv6 address usable at once. Without it, the address is briefly tentative even if
    /// duplicate address detection is disabled, and binding to it fails.
    /// </summary>
    private string NoDad => Address.Family == IpFamily.IPv6 ? " nodad" : "";

    /// <summary>Creates a Service with TCP port 80 and UDP port 53 on one load balancer IP.</summary>
    /// <param name="pods">
    /// One character per node for the state of its pod: <c>r</c> for ready, <c>t</c> for terminating, or <c>-</c> for
    /// no pod.
    /// </param>
    /// <param name="addressOffset">The offset of the load balancer IP from <see cref="Address"/>.</param>
    public FlowService CreateService(string pods, int addressOffset = 0)
    {
        var address = Address with { Value = Address.Value + (uint)addressOffset };
        var endpoints = NodeNumbers.Where(number => pods[number - 1] != '-')
            .Select(number =>
                new FlowEndpoint(GetNodeName(number), GetPodAddress(number), PodPort, pods[number - 1] == 'r'))
            .ToList();
        return new FlowService(
            "a", "b",
            [new FlowPort(address, IpProtocol.Tcp, 80, endpoints),
                new FlowPort(address, IpProtocol.Udp, 53, endpoints)]);
    }

    public Task ApplyAsync(params FlowService[] services) =>
        Task.WhenAll(NodeNumbers.Select(number => ApplyAsync(number, services)));

    public async Task ApplyAsync(int number, params FlowService[] services)
    {
        var nodes = NodeNumbers.Select(nodeNumber => new FlowNode(
            GetNodeName(nodeNumber), [GetNodeAddress(nodeNumber)], new NodeFlowReport(FlowReason.Stable))).ToList();
        var plans = services.Select(service => FlowPlan.Create(service, nodes)).ToList();
        var subnet = Prefix.Create(GetNodeAddress(number), Address.BitCount - 8);
        var errno = await network.Nodes[number - 1].RunAsync(() => FlowDataPlane.Apply(
            new NodeFlowNetwork(
                GetNodeName(number), GetNodeAddress(number), subnet, [.. NodeNumbers.Select(GetNodeAddress)],
                [InterfaceIndexes.Find("br0") ?? InterfaceIndexes.Find("eth0")!.Value])
            {
                Bridge = InterfaceIndexes.Find("br0") is { } index ? new(index, LabAddresses.NodeMac(number)) : null,
            },
            plans, 0));
        if (errno != Errno.None)
            throw new IOException($"failed to apply the flow rules on node {number}: {errno}");
    }

    /// <summary>
    /// Moves node 2 to a separate subnet of the router and enables strict reverse path filtering on all nodes.
    /// </summary>
    public async Task SplitSubnetsAsync()
    {
        isSplit = true;
        var node = network.Nodes[1];
        var gateway = SelectAddress("10.2.0.1", "fd00:2::1");
        var prefixLength = Address.BitCount - 8;
        await node.RunIpAsync("link delete eth0");
        await network.Router.RunIpBatchAsync([
            $"link add eth2 up type veth peer name eth0 netns {node.NamespaceName}",
            $"address add {gateway}/{prefixLength} dev eth2{NoDad}",
        ]);
        await node.RunIpBatchAsync(
            ["link set eth0 up", $"address add {GetNodeAddress(2)}/{prefixLength} dev eth0{NoDad}",
                $"route add default via {gateway}"]);
        await Task.WhenAll(network.Nodes.Select(machine => machine.SetSysctlsAsync(("ipv4/conf/all/rp_filter", "1"))));
    }

    /// <summary>
    /// Moves the address of node 3 to a bridge that passes frames through netfilter, as is usual on Kubernetes nodes.
    /// </summary>
    public Task MoveToBridgeAsync() => network.Nodes[2].RunIpBatchAsync([
        $"link add br0 address {LabAddresses.NodeMac(3)} up type bridge nf_call_iptables 1 nf_call_ip6tables 1",
        "address flush eth0", "link set eth0 master br0",
        $"address add {GetNodeAddress(3)}/{Address.BitCount - 8} dev br0{NoDad}",
        $"route replace default via {SelectAddress(LabAddresses.Router, LabAddresses.Router6)}",
    ]);

    /// <summary>Moves the pod of node 2 behind a route with a low MTU, as on an overlay network.</summary>
    /// <returns>The machine that has the pod's address.</returns>
    public async Task<Machine> MovePodBehindLinkAsync(int mtu)
    {
        var pod = network.Control;
        var address = GetPodAddress(2);
        var gateway = SelectAddress("10.3.0.1", "fd00:3::1");
        await network.Nodes[1].RunIpBatchAsync([
            $"address delete {address}/{address.BitCount} dev lo",
            $"link add cni0 up mtu {mtu} type veth peer name pod mtu {mtu} netns {pod.NamespaceName}",
            $"address add {gateway} dev cni0{NoDad}", $"route add {address} dev cni0",
        ]);
        await pod.RunIpBatchAsync([
            "link delete eth0", "link set pod up", $"address add {address} dev pod{NoDad}",
            $"route add {gateway} dev pod", $"route add default via {gateway}",
        ]);
        return pod;
    }

    /// <summary>Makes the router send all traffic for the load balancer IP to the given node.</summary>
    public Task SetIngressNodeAsync(int number) =>
        network.Router.RunIpAsync($"route replace {Address} via {GetNodeAddress(number)}");

    /// <summary>Returns the sum of a named nftables counter over all nodes.</summary>
    public async Task<long> SumCounterAsync(string counter) => (await Task.WhenAll(
        network.Nodes.Select(node => node.RunAsync(() => NfTables.ReadCounter(family, counter))))).Sum();

    public async Task<Socket> OpenPodSocketAsync(int number, SocketType type, Machine? machine = null)
    {
        var socket = await OpenAsync(machine ?? network.Nodes[number - 1], type);
        socket.Bind(new IPEndPoint(GetPodAddress(number).ToIPAddress(), PodPort));
        return socket;
    }

    /// <summary>Connects to the Service from the client behind the router.</summary>
    public async Task<Socket> ConnectAsync(SocketType type, CancellationToken cancellation)
    {
        var socket = await OpenAsync(network.RemoteClient, type);
        await socket.ConnectAsync(Address.ToIPAddress(), type == SocketType.Stream ? 80 : 53, cancellation);
        return socket;
    }

    /// <summary>Returns whichever of the two addresses belongs to the IP family under test.</summary>
    public IpAddress SelectAddress(string v4, string v6) => IpAddress.ParseOrThrow(family == IpFamily.IPv4 ? v4 : v6);

    public ValueTask DisposeAsync()
    {
        sockets.ForEach(socket => socket.Dispose());
        return network.DisposeAsync();
    }

    private async Task<Socket> OpenAsync(Machine machine, SocketType type)
    {
        sockets.Add(
            await machine.CreateSocketAsync(Address.ToIPAddress().AddressFamily, type, ProtocolType.Unspecified));
        return sockets[^1];
    }

    private static NodeName GetNodeName(int number) => new(LabNetwork.GetNodeName(number));

    public IpAddress GetNodeAddress(int number) => isSplit && number == 2
        ? SelectAddress("10.2.0.2", "fd00:2::2") : SelectAddress(LabAddresses.Node(number), LabAddresses.Node6(number));

    public IpAddress GetPodAddress(int number) => SelectAddress(LabAddresses.Pod(number), LabAddresses.Pod6(number));
}
