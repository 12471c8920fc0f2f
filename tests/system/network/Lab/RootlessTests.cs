using Clarion.Lab.Networks;
using Clarion.Linux.Processes;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests the lab as a non-root user. <see cref="TourTests"/> covers the rootless tour.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed class RootlessTests
{
    private const string DenyNamespaces = "echo 'unshare: Operation not permitted' >&2; exit 1";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_terminal_controls_the_lab_and_uses_its_kubeconfig()
    {
        var name = await LabProgram.CreateNameAsync();
        using var user = await UnprivilegedUser.CreateAsync();
        await using var lab = await LabProgram.StartAsync(user.CreateLabCommand(name, "--stay", "--nodes", "2"));
        var kubeconfig = $"{user.Home}/.clarion/labs/{name}/kubeconfig";

        Assert.Contains($"export KUBECONFIG={kubeconfig}\n", lab.Output, StringComparison.Ordinal);
        await LabProgram.WaitForOwnerAsync(user.CreateLabCommand(name, "status"));
        Assert.Equal(
            "n2 is powered off", await user.CreateLabCommand(name, "crash", "n2").RunOrThrowAsync(Cancellation));
        var services = await user.CreateCommand(user.ClarionExecutable, "services", "--kubeconfig", kubeconfig)
            .RunAsync(Cancellation);
        Assert.Contains("10.0.8.1", services.Output, StringComparison.Ordinal);

        Assert.Equal(
            $"Lab \"{name}\" stopped.", await user.CreateLabCommand(name, "down").RunOrThrowAsync(Cancellation));
        Assert.Equal(0, (await lab.WaitAsync(Cancellation)).ExitCode);
        Assert.Equal("", await user.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Down_stops_remaining_processes_when_the_lab_and_its_cleanup_process_were_killed()
    {
        var name = await LabProgram.CreateNameAsync();
        using var user = await UnprivilegedUser.CreateAsync();
        await using var lab = await LabProgram.StartAsync(user.CreateLabCommand(name, "--stay", "--nodes", "2"));
        await Tool.RunAsync(["pkill", "-KILL", "--parent", $"{lab.Id}", "-f", $"lab sweep --name {name}$"]);
        ProcessSignal.Kill(lab.Id);
        await lab.WaitAsync(Cancellation);
        Assert.Contains("speaker", await user.FindLeftoversAsync(name), StringComparison.Ordinal);

        Assert.Equal(
            $"Lab \"{name}\" stopped.", await user.CreateLabCommand(name, "down").RunOrThrowAsync(Cancellation));

        await Eventually.WaitUntilAsync(
            "nothing is left", LabProgram.StartupTimeout, _ => user.FindLeftoversAsync(name),
            leftovers => leftovers.Length == 0,
            Cancellation);
    }

    [Fact]
    public async Task Without_user_namespaces_and_without_a_terminal_the_lab_prints_the_sudo_command()
    {
        using var user = await UnprivilegedUser.CreateAsync(needsUserNamespaces: false);
        await user.ReplaceCommandAsync("unshare", DenyNamespaces);

        var result = await user.CreateLabCommand("first", "--once").RunAsync(Cancellation);

        Assert.Equal(2, result.ExitCode);
        Assert.Equal(
            "clarion: The lab needs root, because it cannot create its network in a user namespace "
            + "(unshare: Operation not permitted). Run: sudo ./clarion lab --once --name first\n",
            result.Error);
    }

    [Theory]
    [InlineData("y\n", true)]
    [InlineData("\n", false)]
    public async Task Without_user_namespaces_the_lab_uses_sudo_only_if_the_user_agrees(string reply, bool usesSudo)
    {
        using var user = await UnprivilegedUser.CreateAsync(needsUserNamespaces: false);
        await user.ReplaceCommandAsync("unshare", DenyNamespaces);
        await user.ReplaceCommandAsync("sudo", "echo \"sudo was called: $*\"");
        var terminalCommand = user.CreateCommand(
            "SHELL=/bin/sh", "script", "-qec", $"{user.LabExecutable} lab --once", "/dev/null");

        var result = await (terminalCommand with { Input = reply }).RunAsync(Cancellation);

        var expectedSudoCall =
            $"sudo was called: env DOTNET_ROOT={user.Home}/dotnet CLARION_EXECUTABLE={user.ClarionExecutable} "
            + $"{user.LabExecutable} lab --once";
        Assert.Contains("Run the lab with sudo? [y/N]", result.Output, StringComparison.Ordinal);
        Assert.Equal(usesSudo, result.Output.Contains(expectedSudoCall, StringComparison.Ordinal));
        Assert.Equal(usesSudo ? 0 : 2, result.ExitCode);
    }
}
