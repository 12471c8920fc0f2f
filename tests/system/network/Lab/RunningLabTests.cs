namespace Clarion.Tests.Network.Lab;

/// <summary>Tests commands that must leave a running lab unchanged.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed class RunningLabTests(SharedLab lab) : IClassFixture<SharedLab>
{
    [Fact]
    public async Task The_lab_finds_its_tools_although_the_PATH_lacks_the_sbin_folders() =>
        await AssertRunningAsync(await lab.GetNameAsync());

    [Theory]
    [InlineData("crash")]
    [InlineData("restore")]
    public async Task A_command_for_an_unknown_node_fails_and_lists_the_nodes(string command)
    {
        var result = await LabProgram.RunAsync(await lab.GetNameAsync(), command, "n9");

        Assert.Equal(
            (1, "clarion: Node \"n9\" not found. Use one of: n1, n2.\n"), (result.ExitCode, result.Error));
    }

    [Fact]
    public async Task A_second_lab_with_the_same_name_is_rejected()
    {
        var name = await lab.GetNameAsync();

        var result = await LabProgram.RunAsync(name, "--once");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Equal(
            $"clarion: Lab \"{name}\" is already running. Use another --name, or stop it: "
            + $"clarion lab down --name {name}\n", result.Error);
    }

    [Fact]
    public async Task The_cleanup_command_leaves_a_running_lab_alone()
    {
        var name = await lab.GetNameAsync();

        Assert.Equal(0, (await LabProgram.RunAsync(name, "sweep")).ExitCode);

        await AssertRunningAsync(name);
    }

    private static async Task AssertRunningAsync(string name) =>
        await LabProgram.WaitForOwnerAsync(LabProgram.CreateCommand(name, "status"));
}
