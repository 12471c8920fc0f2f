using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Clarion.Lab.Networks;
using Clarion.Linux.Links;

namespace Clarion.Tests.Network.Topology;

/// <summary>A machine in a test network, implemented as a network namespace.</summary>
internal sealed class LabNode(Machine machine)
{
    public string Name => machine.NamespaceName;

    /// <summary>Runs <c>ip</c> in the namespace and returns its output.</summary>
    public Task<string> RunIpAsync(string arguments) => machine.RunIpAsync(arguments);

    /// <summary>Runs a command in the namespace and returns its exit code and output, even if it fails.</summary>
    public Task<(int Code, string Output)> RunAsync(string command) =>
        Tool.TryRunAsync(machine.WrapCommand(command.Split(' ')));

    /// <summary>Runs a Bash command line in the namespace and asserts that it succeeds.</summary>
    public async Task RunShellAsync(string line)
    {
        var (exitCode, output) = await Tool.TryRunAsync(machine.WrapCommand("bash", "-c", line));
        Assert.True(exitCode == 0, $"'{line}' exited with {exitCode}: {output}");
    }

    /// <summary>Connects this machine to another with a veth pair and brings both ends up.</summary>
    public async Task ConnectAsync(string localName, string localMac, LabNode peer, string peerName, string peerMac)
    {
        await Tool.RunAsync($"ip link add {localName} netns {Name} address {localMac} type veth "
            + $"peer name {peerName} netns {peer.Name} address {peerMac}");
        await RunIpAsync($"link set {localName} up");
        await peer.RunIpAsync($"link set {peerName} up");
    }

    /// <summary>Assigns eth0 the IPv4 and IPv6 addresses that end in the given number.</summary>
    public async Task AssignAddressesAsync(int number)
    {
        await RunIpAsync($"address add 10.9.0.{number}/24 dev eth0");
        await RunIpAsync($"address add 2001:db8::{number}/64 dev eth0 nodad");
    }

    /// <summary>Returns whether any interface has the address, without the cost of starting a process.</summary>
    public Task<bool> HasAddressAsync(string address) =>
        machine.RunAsync(() => KernelAddressTable.Read().Any(entry => entry.Address.ToString() == address));

    /// <summary>Opens a TCP socket in the namespace, in the family of the given address.</summary>
    public Task<Socket> OpenSocketAsync(IPAddress address) =>
        machine.CreateSocketAsync(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);

    /// <summary>Starts the test host in the namespace.</summary>
    /// <param name="arguments">The test host's command and its arguments.</param>
    /// <param name="wrapper">A wrapper command, for example one that drops capabilities.</param>
    public NamespacedProcess StartHost(string arguments, string wrapper = "env") =>
        Start($"{wrapper} {NamespacedProcess.HostExecutable} {arguments}");

    /// <summary>Starts a long-running command in the namespace.</summary>
    public NamespacedProcess Start(string command)
    {
        var commandLine = machine.WrapCommand(command.Split(' '));
        return new NamespacedProcess(Process.Start(new ProcessStartInfo(commandLine[0], commandLine.Skip(1))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!);
    }

    /// <summary>
    /// Returns the <c>ip neigh</c> entry for an address on eth0, or an empty string if there is none.
    /// </summary>
    public async Task<string> GetNeighborEntryAsync(string address) =>
        (await RunIpAsync($"neigh show {address} dev eth0")).Trim();

    /// <summary>Waits until the neighbor entry for an address contains the given text.</summary>
    public Task WaitForNeighborAsync(string address, string expected) => Wait.UntilAsync(
        async () => (await GetNeighborEntryAsync(address)).Contains(expected, StringComparison.Ordinal),
        async () =>
            $"expected '{expected}' in the neighbor entry for {address}: '{await GetNeighborEntryAsync(address)}'");

    /// <summary>Makes eth0 drop announcements and keep its neighbor entries for minutes, or undoes that.</summary>
    public Task SetIgnoresAnnouncementsAsync(bool isIgnoring)
    {
        var flag = isIgnoring ? 1 : 0;
        var lifetime = $"neigh.eth0.base_reachable_time_ms={(isIgnoring ? 600_000 : 30_000)}";
        return RunShellAsync($"sysctl -q net.ipv4.conf.eth0.drop_gratuitous_arp={flag} net.ipv4.{lifetime} "
            + $"net.ipv6.conf.eth0.drop_unsolicited_na={flag} net.ipv6.{lifetime}");
    }

    /// <summary>Makes the kernel resolve an address by sending a UDP datagram to it.</summary>
    public Task TriggerResolutionAsync(string address) => RunShellAsync($"echo > /dev/udp/{address}/9");
}
