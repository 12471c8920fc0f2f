using Clarion.Lab.Networks;
using Clarion.Linux.Processes;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests that a lab leaves no namespaces, processes or files behind, regardless of how it exits.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed class LeftoverTests
{
    [Fact]
    public async Task Lab_removes_leftovers_of_a_killed_lab_with_the_same_name_while_another_lab_runs()
    {
        var firstName = await LabProgram.CreateNameAsync();
        var secondName = await LabProgram.CreateNameAsync();
        await using var secondLab = await LabProgram.StartAsync(secondName);
        await LabProgram.StartAndKillAsync(firstName);

        Assert.NotEqual("", await LabProgram.FindLeftoversAsync(firstName));
        await using var restartedLab = await LabProgram.StartAsync(firstName);
        Assert.StartsWith(
            "removed 7 namespaces left behind by an earlier lab with this name\n", restartedLab.Output,
            StringComparison.Ordinal);

        foreach (var (name, runningLab) in new[] { (firstName, restartedLab), (secondName, secondLab) })
        {
            await LabProgram.WaitForOwnerAsync(LabProgram.CreateCommand(name, "status"));
            var down = await LabProgram.RunAsync(name, "down");
            Assert.Equal(($"Lab \"{name}\" stopped.\n", ""), (down.Output, down.Error));
            Assert.Equal(0, (await runningLab.WaitAsync(TestContext.Current.CancellationToken)).ExitCode);
            Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
        }
    }

    [Fact]
    public async Task Down_removes_the_leftovers_of_a_killed_lab()
    {
        var name = await LabProgram.CreateNameAsync();
        await LabProgram.StartAndKillAsync(name);

        Assert.Equal($"Lab \"{name}\" stopped.\n", (await LabProgram.RunAsync(name, "down")).Output);

        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
        Assert.Equal($"Lab \"{name}\" does not exist.\n", (await LabProgram.RunAsync(name, "down")).Output);
    }

    [Fact]
    public async Task Cleanup_process_removes_everything_after_SIGKILL()
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = await LabProgram.StartAsync(name);

        ProcessSignal.Kill(lab.Id);

        await lab.WaitAsync(TestContext.Current.CancellationToken);
        await Eventually.WaitUntilAsync(
            "nothing is left", LabProgram.StartupTimeout, _ => LabProgram.FindLeftoversAsync(name),
            leftovers => leftovers.Length == 0,
            TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Lab_starts_immediately_after_a_lab_with_the_same_name_is_killed()
    {
        var name = await LabProgram.CreateNameAsync();
        await using (var killed = await LabProgram.StartAsync(name))
        {
            ProcessSignal.Kill(killed.Id);
            await killed.WaitAsync(TestContext.Current.CancellationToken);
        }

        await using var restartedLab = await LabProgram.StartAsync(name);

        await LabProgram.WaitForOwnerAsync(LabProgram.CreateCommand(name, "status"));
        await LabProgram.RunAsync(name, "down");
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    [Theory]
    [InlineData("TERM")]
    [InlineData("HUP")]
    [InlineData("INT")]
    public async Task Lab_cleans_up_and_exits_on_a_signal(string signal)
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = await LabProgram.StartAsync(name);

        await Tool.RunAsync(["kill", "-s", signal, $"{lab.Id}"]);

        var result = await lab.WaitAsync(TestContext.Current.CancellationToken);
        Assert.EndsWith(
            "  ok    cleanup complete: no namespaces, processes or files left\n", result.Output,
            StringComparison.Ordinal);
        Assert.Equal(0, result.ExitCode);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Lab_fails_without_creating_anything_when_the_record_directory_cannot_be_created()
    {
        var name = await LabProgram.CreateNameAsync();

        var result = await LabProgram.RunAsync(name, "--once", "--record", "/proc/nowhere");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.StartsWith(
            "clarion: Cannot create the --record directory /proc/nowhere: ", result.Error, StringComparison.Ordinal);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }
}
