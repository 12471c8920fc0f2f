using System.Text.RegularExpressions;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests that every command in docs/getting-started/lab.md behaves as documented.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed partial class DocumentTests
{
    /// <summary>
    /// The commands that start a lab. <see cref="TourTests"/> and the other tests in this folder cover them.
    /// </summary>
    private static readonly string[] StartCommands =
    [
        "./clarion lab", "./clarion lab --once", "./clarion lab --once --record DIR", "./clarion lab --stay",
        "./clarion lab --stay --name second --nodes 5",
    ];

    /// <summary>The commands that control a running lab, each with text that its output must contain.</summary>
    private static readonly Dictionary<string, string> ControlCommands = new()
    {
        ["./clarion lab status"] = "Service web 10.0.",
        ["./clarion lab crash n2"] = "n2 is powered off\n",
        ["./clarion lab restore n2"] = "n2 is restored\n",
        ["./clarion lab cut n1"] = "n1 is unplugged\n",
        ["./clarion lab restart n3"] = "the speaker on n3 was restarted\n",
        ["./clarion lab drain n3"] = "n3 is drained: its application has stopped, ",
        ["./clarion lab restore"] = "all nodes are restored\n",
        ["./clarion lab add"] = "Service web-1 has 10.0.",
        ["./clarion lab down"] = " stopped.\n",
    };

    [Fact]
    public void Every_documented_command_is_covered_by_a_test() =>
        Assert.Equal(
            StartCommands.Concat(ControlCommands.Keys).Order(StringComparer.Ordinal),
            CommandLineRegex().Matches(File.ReadAllText(Path.Combine(SourceTree.Root, "docs/getting-started/lab.md")))
                .Select(match => match.Groups[1].Value.Trim()).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public async Task Control_commands_behave_as_documented()
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = await LabProgram.StartAsync(LabProgram.CreateCommand(name, "--stay"));
        // The --name option is also accepted before the command.
        Assert.Contains(
            "Service web 10.0.",
            (await new Command(SourceTree.LabProgram, "lab", "--name", name, "status")
                .RunAsync(TestContext.Current.CancellationToken)).Output, StringComparison.Ordinal);
        foreach (var (command, expectedOutput) in ControlCommands)
        {
            var result = await LabProgram.RunAsync(name, command.Split(' ')[2..]);
            Assert.Contains(expectedOutput, result.Output, StringComparison.Ordinal);
            Assert.Equal("", result.Error);
            Assert.Equal(0, result.ExitCode);
        }

        Assert.Equal(0, (await lab.WaitAsync(TestContext.Current.CancellationToken)).ExitCode);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Status_command_lists_all_nodes_of_a_named_five_node_lab()
    {
        var name = await LabProgram.CreateNameAsync();
        await using var lab = LabProgram.CreateCommand(name, "--stay", "--nodes", "5").Start();
        await Eventually.WaitUntilAsync(
            "the fifth node is ready", LabProgram.StartupTimeout,
            async _ => (await LabProgram.RunAsync(name, "status")).Output,
            status => status.Contains(
                "n5  10.0.0.15  ready             speaker ready  web ready", StringComparison.Ordinal),
            TestContext.Current.CancellationToken);

        await LabProgram.RunAsync(name, "down");

        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Control_command_fails_when_the_lab_is_not_running()
    {
        var name = await LabProgram.CreateNameAsync();

        var result = await LabProgram.RunAsync(name, "crash", "n1");

        Assert.Equal(3, result.ExitCode);
        Assert.Equal(
            $"clarion: Lab \"{name}\" is not running. Start it with \"clarion lab --name {name}\", or "
            + "select another lab with --name.\n",
            result.Error);
    }

    [GeneratedRegex(@"^(\./clarion lab.*?)(?:   .*)?$", RegexOptions.Multiline)]
    private static partial Regex CommandLineRegex();
}
