using System.Security.Cryptography;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane;

/// <summary>
/// Runs control-plane nodes with real API servers. A further machine is their switch, gateway, etcd and client.
/// </summary>
internal sealed class ControlPlaneLan : IAsyncDisposable
{
    public const string Vip = "10.9.0.100";
    public const string Vip6 = "2001:db8::100";

    private const string EtcdUrl = "http://10.9.0.254:2379";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-vip-");
    private readonly List<NamespacedProcess> processes = [];
    private LabLan? lan;

    public LabNode Hub => lan!.Client;

    public List<LabNode> Nodes { get; } = [];

    public Dictionary<LabNode, NamespacedProcess> ApiServers { get; } = [];

    public Dictionary<LabNode, NamespacedProcess> Agents { get; } = [];

    public string KeyFile => $"{folder}/vip.key";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async Task ConnectAsync(int nodeCount)
    {
        lan = await LabLan.CreateUnconnectedAsync();
        await Hub.RunShellAsync("ip link add eth0 up address 02:00:00:00:00:fe type bridge && ip link set lo up");
        await Hub.AssignAddressesAsync(254);
        await File.WriteAllTextAsync(KeyFile, Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)), Cancellation);
        for (var number = 1; number <= nodeCount; number++)
        {
            var node = await lan.AddMachineAsync($"cp{number}");
            await node.ConnectAsync(
                "eth0", $"02:00:00:00:00:0{number}", Hub, $"p{number}", $"02:00:00:00:01:0{number}");
            await Hub.RunIpAsync($"link set p{number} master eth0");
            await node.AssignAddressesAsync(number);
            await node.RunShellAsync("ip link set lo up && ip route add default via 10.9.0.254");
            Nodes.Add(node);
        }
    }

    /// <summary>Connects the nodes, and starts their API servers one after another.</summary>
    public async Task StartAsync(int nodeCount)
    {
        Assert.SkipUnless(TestTools.TryFindKubernetes(out var tools), TestTools.KubernetesSkipReason);
        await ConnectAsync(nodeCount);
        using var key = RSA.Create(2048);
        await File.WriteAllTextAsync($"{folder}/sa.key", key.ExportRSAPrivateKeyPem(), Cancellation);
        await File.WriteAllTextAsync($"{folder}/tokens.csv", "admin,admin,1,system:masters\n", Cancellation);
        Start(Hub, $"{tools}/etcd --data-dir {folder}/etcd --unsafe-no-fsync --listen-client-urls {EtcdUrl} "
            + $"--advertise-client-urls {EtcdUrl}");
        foreach (var node in Nodes)
        {
            ApiServers[node] = Start(node, $"{tools}/kube-apiserver --etcd-servers={EtcdUrl} --cert-dir={folder} "
                + $"--authorization-mode=RBAC --token-auth-file={folder}/tokens.csv --service-account-issuer=test "
                + $"--service-account-key-file={folder}/sa.key --service-account-signing-key-file={folder}/sa.key");
            await WaitForKubectlAsync($"10.9.0.{Nodes.IndexOf(node) + 1}", "get --raw /readyz");
        }
    }

    public NamespacedProcess StartAgent(LabNode node, string options = $"--address {Vip} --address {Vip6}")
    {
        Agents[node] = Start(node, $"{SourceTree.Program} vip --key-file {KeyFile} {options}");
        return Agents[node];
    }

    /// <summary>Starts all agents, and waits until each has discovered all others.</summary>
    public async Task StartAgentsAsync()
    {
        Nodes.ForEach(node => StartAgent(node));
        foreach (var (index, node) in Nodes.Index())
        {
            var others = Enumerable.Range(1, Nodes.Count).Except([index + 1]).Select(number => $"10.9.0.{number}");
            await WaitForLogAsync(node, $"Other agents: {string.Join(", ", others)}");
        }
    }

    /// <summary>Cuts the link first, so that nothing informs the peers or the clients.</summary>
    public async Task PowerOffAsync(LabNode node)
    {
        await node.RunIpAsync("link set eth0 down");
        await KillAsync(Agents[node]);
        await KillAsync(ApiServers[node]);
        await node.RunIpAsync("address flush dev lo");
    }

    public async Task KillAsync(NamespacedProcess process)
    {
        processes.Remove(process);
        await process.DisposeAsync();
    }

    public async Task<List<LabNode>> GetOwnersAsync(string address = Vip)
    {
        var owners = new List<LabNode>();
        foreach (var node in Nodes)
        {
            if ((await node.RunIpAsync("address show dev lo")).Contains($" {address}/", StringComparison.Ordinal))
                owners.Add(node);
        }

        return owners;
    }

    public async Task<LabNode> WaitForOwnerAsync(LabNode? except = null, string address = Vip)
    {
        var owners = await Eventually.WaitUntilAsync(
            "the VIP has one new owner", Timeout, _ => GetOwnersAsync(address),
            found => found is [var owner] && owner != except, Cancellation);
        return owners[0];
    }

    public Task WaitForLogAsync(LabNode node, string text) => Eventually.WaitUntilAsync(
        $"the agent logs \"{text}\"", Timeout, _ => Task.FromResult(Agents[node].CountLines(text) > 0), Cancellation);

    public Task WaitForKubectlAsync(string host, string arguments = "get namespace default") =>
        Eventually.WaitUntilAsync(
            $"kubectl {arguments} succeeds through {host}", Timeout,
            _ => Hub.RunAsync($"{TestTools.Folder}/kubectl --kubeconfig /dev/null --server https://{host}:6443 "
                + $"--token admin --insecure-skip-tls-verify --cache-dir {folder} --request-timeout 5s {arguments}"),
            result => result.Code == 0, Cancellation);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in processes)
            await process.DisposeAsync();
        if (lan is not null)
            await lan.DisposeAsync();
        folder.Delete(recursive: true);
    }

    private NamespacedProcess Start(LabNode node, string command)
    {
        processes.Add(node.Start(command));
        return processes[^1];
    }
}
