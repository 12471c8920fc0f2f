using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Tests that only current messages with a valid key influence the agents.</summary>
public sealed class VipKeyTests(SharedControlPlane shared) : VipFaultTest(shared)
{
    [Fact]
    public async Task An_agent_with_a_wrong_key_reports_the_owner_as_a_conflict_until_the_key_is_corrected()
    {
        var outsider = Lan.Nodes[2];
        GetOthers(outsider).ForEach(node => Lan.StartAgent(node));
        var owner = await WaitForServiceAsync();

        await AssertNoMoveAsync(async () =>
        {
            Lan.StartAgent(outsider, keyFile: await WriteKeysAsync(outsider, ControlPlaneLan.CreateKey()));
            await WaitForProblemAsync(outsider, Lan.GetMac(owner));
            await ObserveAsync();
            await WriteKeysAsync(outsider, await File.ReadAllTextAsync(Lan.KeyFile, Cancellation));
            await WaitForRecoveryAsync();
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_running_agent_that_gets_a_wrong_key_causes_no_second_owner(bool isOwner)
    {
        var key = ControlPlaneLan.CreateKey();
        foreach (var node in Lan.Nodes)
            Lan.StartAgent(node, keyFile: await WriteKeysAsync(node, key));
        var owner = await WaitForRecoveryAsync();
        var outsider = isOwner ? owner : GetOthers(owner)[0];

        await AssertNoMoveAsync(async () =>
        {
            await WriteKeysAsync(outsider, ControlPlaneLan.CreateKey());
            await WaitForProblemAsync(owner, "unknown key");
            await ObserveAsync();
            await WriteKeysAsync(outsider, key);
            await WaitForRecoveryAsync();
        });
    }

    [Fact]
    public async Task Two_owners_with_different_keys_report_each_other_although_they_ignore_conflicts()
    {
        var nodes = Lan.Nodes[..2];
        foreach (var node in nodes)
        {
            var keyFile = await WriteKeysAsync(node, ControlPlaneLan.CreateKey());
            Lan.StartAgent(node, $"--address {Vip} --ignore-conflicts", keyFile);
        }

        await WaitForProblemAsync(nodes[0], Lan.GetMac(nodes[1]));
        await WaitForProblemAsync(nodes[1], Lan.GetMac(nodes[0]));
    }

    [Fact]
    public async Task A_key_rotation_and_a_damaged_key_file_move_nothing()
    {
        var oldKey = ControlPlaneLan.CreateKey();
        var newKey = ControlPlaneLan.CreateKey();
        foreach (var node in Lan.Nodes)
            Lan.StartAgent(node, keyFile: await WriteKeysAsync(node, oldKey));
        var owner = await WaitForRecoveryAsync();

        await AssertNoMoveAsync(async () =>
        {
            foreach (var keys in new[] { $"{oldKey}\n{newKey}", $"{newKey}\n{oldKey}", newKey })
            {
                foreach (var node in Lan.Nodes)
                {
                    var before = await WaitForStatusAsync(node, "its keys", _ => true);
                    await WriteKeysAsync(node, keys);
                    await WaitForStatusAsync(
                        node, "other keys", report => report["keyIds"]!.ToString() != before["keyIds"]!.ToString());
                }
            }

            await WaitForRecoveryAsync();
            await WaitForProblemAsync(owner, await WriteKeysAsync(owner, ""));
            await ObserveAsync();
        });

        await Lan.CrashAsync(owner);
        await WaitForServiceAsync(except: owner);
    }

    [Fact]
    public async Task Replayed_frames_neither_move_the_VIP_nor_keep_a_dead_owner_alive()
    {
        await using var recorder = Lan.Hub.StartHost("listen eth0 gossip");
        await recorder.WaitForLineAsync("ready");
        await StartAsync();
        foreach (var node in Lan.Nodes)
            await Lan.Agents[node].TerminateAsync();
        var owner = await StartAsync();
        var frames = recorder.DrainLines().ConvertAll(line => line["frame ".Length..]);
        Assert.NotEmpty(frames);

        await AssertNoMoveAsync(() => ReplayAsync(frames, ObserveAsync()));

        await AssertMovesAsync(1, () => ReplayAsync(frames, FailOverAsync()), crashed: owner);

        async Task FailOverAsync()
        {
            await Lan.CrashAsync(owner);
            await WaitForProblemAsync(await WaitForServiceAsync(except: owner), Lan.GetAddress(owner));
            await ObserveAsync();
        }
    }

    [Fact]
    public async Task Two_clusters_with_the_same_key_file_ignore_each_other()
    {
        const string OtherVip = "10.9.0.101";
        var neighbor = Lan.Nodes[2];
        Lan.StartAgent(neighbor, $"--address {OtherVip}");
        GetOthers(neighbor).ForEach(node => Lan.StartAgent(node));
        var owner = await WaitForServiceAsync();
        await Lan.WaitForKubectlAsync(OtherVip);
        await WaitForHealthyStatusAsync(owner, owner);
        await AssertStatusCommandAsync(owner, exitCode: 0);

        await Lan.CrashAsync(owner);

        Assert.NotEqual(neighbor, await WaitForServiceAsync(except: owner));
        Assert.Equal([neighbor], await Lan.GetOwnersAsync(OtherVip));
        await WaitForStatusAsync(neighbor, "one member", report => report["members"]!.AsArray().Count == 1);
    }

    /// <summary>Replaces the node's key file, and returns its path.</summary>
    private async Task<string> WriteKeysAsync(LabNode node, string keys)
    {
        var path = $"{Lan.Folder}/{node.Name}.key";
        await File.WriteAllTextAsync(path, keys, Cancellation);
        return path;
    }

    private async Task ReplayAsync(List<string> frames, Task until)
    {
        await using var sender = Lan.Hub.StartHost("send eth0");
        do
        {
            foreach (var frame in frames)
            {
                await sender.WriteLineAsync(frame);
                await sender.WaitForLineAsync("sent");
                await ObserveAsync(0.005);
            }
        }
        while (!until.IsCompleted);
        await until;
    }
}
