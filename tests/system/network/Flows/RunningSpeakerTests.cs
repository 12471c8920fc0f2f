using System.Text;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Inputs.Flows;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Lab.Networks;
using Clarion.Testing.Waiting;
using Clarion.Tests.Network.Lab;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Network.Flows;

/// <summary>Tests the path from real speakers' probes to the StableFlows condition of a Service.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed class RunningSpeakerTests(SharedLab lab) : IClassFixture<SharedLab>
{
    private static readonly ObjectKey ServiceKey = new("default", "web");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Condition_follows_the_path_probes_and_a_speaker_restart_keeps_the_rules()
    {
        var name = await lab.GetNameAsync();
        using var n2 = new Machine($"{LabNetwork.GetNamespacePrefix(name)}n2");
        Assert.True(Kubeconfig.TryLoad([$"/run/clarion-lab/{name}/kubeconfig"], null, out var configuration, out _));
        await using var client =
            KubernetesClient.Connect(configuration, TimeProvider.System, NullLoggerFactory.Instance);
        var patch = """{"metadata": {"annotations": {"clarion-lb.dev/stable-flows": "true"}}}""";
        await client.PatchAsync(Kinds.Service, ServiceKey, Patch.Merge(Encoding.UTF8.GetBytes(patch)), Cancellation);
        await WaitForConditionAsync(client, "True Stable: Flows are stable and carried by n1, n2.");

        await Tool.RunAsync(n2.WrapCommand(
            "nft", "table ip wall { chain c { type filter hook prerouting priority 0; udp length > 1400 drop; }; }"));
        await WaitForConditionAsync(
            client, "False MtuBlackHole: Packets of 1500 bytes forwarded from node n1 to node n2");
        await Tool.RunAsync(n2.WrapCommand("nft", "delete table ip wall"));
        await WaitForConditionAsync(client, "True Stable");

        // A chain that is deleted and created again gets a new handle.
        var listChain = n2.WrapCommand("sh", "-c", "nft --handle list table ip clarion | grep 'chain path-'");
        var chainBefore = await Tool.RunAsync(listChain);
        Assert.Equal(0, (await LabProgram.RunAsync(name, "restart", "n2")).ExitCode);
        await Eventually.WaitUntilAsync(
            "the new speaker has checked the node", LabProgram.StartupTimeout,
            token => File.ReadAllTextAsync($"/run/clarion-lab/{name}/speaker-n2.log", token),
            log => log.AsSpan().Count("Stable flows are enabled") == 2, Cancellation);
        Assert.Contains("Verified", chainBefore, StringComparison.Ordinal);
        Assert.Equal(chainBefore, await Tool.RunAsync(listChain));
        Assert.DoesNotContain(
            "--flow-interfaces", await File.ReadAllTextAsync($"/run/clarion-lab/{name}/speaker-n2.log", Cancellation),
            StringComparison.Ordinal);
    }

    private static Task<string> WaitForConditionAsync(KubernetesClient client, string expected) =>
        Eventually.WaitUntilAsync(
            $"the condition starts with \"{expected}\"", LabProgram.StartupTimeout,
            async token =>
            {
                (await client.GetAsync(Kinds.Service, ServiceKey, token)).TryGet(out var service, out _);
                var condition = FlowNodes.FindCondition(service?.Status.Conditions);
                return $"{condition?.Status} {condition?.Reason}: {condition?.Message}";
            },
            text => text.StartsWith(expected, StringComparison.Ordinal), Cancellation);
}
