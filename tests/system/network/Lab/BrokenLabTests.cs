using Clarion.Lab.Networks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests what the user sees when a lab process fails or the lab is busy.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed class BrokenLabTests
{
    [Fact]
    public async Task Lab_reports_a_crashed_controller_and_still_accepts_status_and_down()
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = await LabProgram.StartAsync(name);

        await KillAsync(name, "controller");

        await WaitForStatusAsync(name, "controller exited unexpectedly with 137. Last lines of its log:\n{");
        var addTask = LabProgram.RunAsync(name, "add");
        Assert.Equal(0, (await LabProgram.RunAsync(name, "status")).ExitCode);
        Assert.Equal(
            "clarion: Service web-1 has no IP after 10 s. To see why, run 'clarion explain default/web-1' with "
            + "the lab's KUBECONFIG\n", (await addTask).Error);
        Assert.Equal($"Lab \"{name}\" stopped.\n", (await LabProgram.RunAsync(name, "down")).Output);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Restore_restarts_a_killed_speaker()
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = await LabProgram.StartAsync(name);
        await KillAsync(name, "speaker --node-name n2");
        await WaitForStatusAsync(name, "n2  10.0.0.12  ready             speaker -      web ready");

        await LabProgram.RunAsync(name, "restore");

        await WaitForStatusAsync(name, "n2  10.0.0.12  ready             speaker ready  web ready");
        await LabProgram.RunAsync(name, "down");
    }

    [Fact]
    public async Task Lab_accepts_status_and_down_but_rejects_crash_during_the_tour()
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = LabProgram.CreateCommand(name, "--once").Start();
        await WaitForStatusAsync(name, "Service web ");

        var crash = await LabProgram.RunAsync(name, "crash", "n1");

        Assert.Equal(1, crash.ExitCode);
        Assert.StartsWith("clarion: The tour is still running: ", crash.Error, StringComparison.Ordinal);
        await LabProgram.RunAsync(name, "down");
        var result = await lab.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("  interrupted\n", result.Output, StringComparison.Ordinal);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Down_stops_a_lab_that_is_still_starting()
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = LabProgram.CreateCommand(name, "--stay").Start();
        await WaitForStatusAsync(name, "  now: ");

        Assert.Equal($"Lab \"{name}\" stopped.\n", (await LabProgram.RunAsync(name, "down")).Output);

        Assert.Equal(0, (await lab.WaitAsync(TestContext.Current.CancellationToken)).Error.Length);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    private static Task<string> WaitForStatusAsync(string name, string text) => Eventually.WaitUntilAsync(
        $"the status contains '{text}'", LabProgram.StartupTimeout,
        async _ => (await LabProgram.RunAsync(name, "status")).Output,
        status => status.Contains(text, StringComparison.Ordinal), TestContext.Current.CancellationToken);

    private static Task<string> KillAsync(string name, string process) =>
        Tool.RunAsync(["pkill", "-KILL", "-f", $"clarion {process} .*clarion-lab/{name}/"]);
}
