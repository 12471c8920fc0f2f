using System.Text.Json.Nodes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>The base class of the tests that inject faults into three nodes with <c>clarion vip</c>.</summary>
[Collection(nameof(VipFaultTestGroup))]
public abstract class VipFaultTest(SharedControlPlane shared) : IAsyncLifetime
{
    private protected const string Vip = ControlPlaneLan.Vip;
    private protected const string Vip6 = ControlPlaneLan.Vip6;

    /// <summary>Longer than every timer that can move the VIP, including the 10 s until a node is stable.</summary>
    private protected const int AllTimersSeconds = 12;

    private protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private protected ControlPlaneLan Lan => shared.Lan;

    public async ValueTask InitializeAsync() => await shared.PrepareAsync();

    public ValueTask DisposeAsync()
    {
        foreach (var (node, agent) in Lan.Agents)
            TestContext.Current.TestOutputHelper?.WriteLine($"{node.Name}:\n{string.Join('\n', agent.GetLines())}");
        Lan.Agents.Clear();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Lets a state last, so that a wrong reaction has time to occur.</summary>
    internal static Task ObserveAsync(double seconds = AllTimersSeconds) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System, Cancellation);

    /// <summary>Adds an nftables rule for IP packets.</summary>
    internal static Task FilterAsync(LabNode machine, string hook, string rule) => machine.RunShellAsync(
        $"nft 'table inet fault {{ chain {hook} {{ type filter hook {hook} priority 0; {rule}; }}; }}'");

    private protected static Task RemoveFiltersAsync(LabNode machine) => machine.RunShellAsync("nft flush ruleset");

    private protected static Task CutOffFromEtcdAsync(LabNode node) => FilterAsync(node, "input", "iif etcd drop");

    /// <summary>Polls the report behind <c>clarion vip status</c>, which is cheaper than the command.</summary>
    internal static Task<JsonNode> WaitForStatusAsync(
        LabNode node, string description, Func<JsonNode, bool> isExpected) => Eventually.WaitUntilAsync(
            $"the status on {node.Name} shows {description}", TimeSpan.FromMinutes(1),
            async _ => JsonNode.Parse((await node.RunAsync("curl -s --noproxy * 127.0.0.1:7948/status")).Output)!,
            isExpected, Cancellation);

    /// <summary>Waits for a problem with all given words, and asserts that <c>clarion vip status</c> fails.</summary>
    internal static async Task WaitForProblemAsync(LabNode node, params string[] words)
    {
        await WaitForStatusAsync(
            node, $"a problem with {string.Join(" and ", words)}",
            report => GetProblems(report)
                .Exists(problem => words.All(word => problem.Contains(word, StringComparison.Ordinal))));
        await AssertStatusCommandAsync(node, exitCode: 1);
    }

    internal static async Task AssertStatusCommandAsync(LabNode node, int exitCode)
    {
        var (code, output) = await node.RunAsync($"{SourceTree.Program} vip status");
        Assert.True(code == exitCode, $"The exit code on {node.Name} is {code}:\n{output}");
    }

    private protected Task WaitForHealthyStatusAsync(LabNode node, LabNode owner) => WaitForStatusAsync(
        node, $"the owner {owner.Name} and no problem",
        report => (string?)report["owner"] == Lan.GetAddress(owner) && GetProblems(report).Count == 0);

    private protected List<LabNode> GetOthers(LabNode node) => Lan.Nodes.FindAll(other => other != node);

    /// <summary>Starts an agent on each node, and returns the owner.</summary>
    private protected async Task<LabNode> StartAsync(string options = ControlPlaneLan.DualStack)
    {
        Lan.Nodes.ForEach(node => Lan.StartAgent(node, options));
        return await WaitForRecoveryAsync();
    }

    /// <summary>Waits until one node has both addresses and serves kubectl, and returns that node.</summary>
    private protected async Task<LabNode> WaitForServiceAsync(LabNode? except = null)
    {
        var owner = await Lan.WaitForOwnerAsync(except);
        Assert.Equal(owner.Name, (await Lan.WaitForOwnerAsync(except, Vip6)).Name);
        await Lan.WaitForKubectlAsync(Vip, "get --raw /api/v1/namespaces/default");
        await Lan.WaitForKubectlAsync($"[{Vip6}]", "get --raw /api/v1/namespaces/default");

        // Nodes forward packets, so kubectl would also work through the previous owner.
        await Lan.Hub.WaitForNeighborAsync(Vip, Lan.GetMac(owner));
        await Lan.Hub.WaitForNeighborAsync(Vip6, Lan.GetMac(owner));
        return owner;
    }

    /// <summary>Waits for the service, and until all agents report its owner and no problem.</summary>
    private protected async Task<LabNode> WaitForRecoveryAsync()
    {
        var owner = await WaitForServiceAsync();
        foreach (var node in Lan.Nodes)
            await WaitForHealthyStatusAsync(node, owner);
        Assert.Equal([owner], await Lan.GetOwnersAsync());
        return owner;
    }

    /// <summary>Asserts that the owner keeps the VIP during an action, and that no other node adds it.</summary>
    private protected async Task AssertNoMoveAsync(Func<Task> action)
    {
        var history = await OwnerHistory.RecordAsync(Lan.Nodes, action);
        Assert.Equal(0, history.Moves);
        Assert.False(history.HadNoOwner, "The owner lost the VIP.");
    }

    /// <summary>Asserts the number of moves during an action, and that there are never two owners.</summary>
    /// <param name="crashed">A node to ignore, because the test cuts its link before it removes its address.</param>
    private protected async Task AssertMovesAsync(int count, Func<Task> action, LabNode? crashed = null)
    {
        var history = await OwnerHistory.RecordAsync(Lan.Nodes.FindAll(node => node != crashed), action);
        Assert.False(history.HadTwoOwners, "Two nodes had the VIP at the same time.");
        Assert.Equal(count, history.Moves);
    }

    private static List<string> GetProblems(JsonNode report) =>
        [.. report["problems"]!.AsArray().Select(problem => problem!.ToString())];
}
