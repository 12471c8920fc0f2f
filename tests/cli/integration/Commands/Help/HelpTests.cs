using Clarion.CommandLine;
using Clarion.Components;
using Clarion.LabCli;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Help;

public sealed class HelpTests
{
    public static TheoryData<string> GetCommandNames() =>
        [.. CommandTree.CreateDefault().Subcommands.Where(subcommand => !subcommand.Hidden).Select(
            subcommand => subcommand.Name)];

    [Fact]
    public async Task The_main_help_lists_every_command_in_a_group()
    {
        var run = await CliRun.RunAsync("--help");

        var root = Assert.IsType<GroupedRootCommand>(CommandTree.CreateDefault());
        Assert.Equal(CommandText.GetVisibleSubcommands(root), root.Groups.SelectMany(group => group.Commands));
        Golden.Verify("clarion.help", run.ToString());
    }

    [Fact]
    public async Task Version_command_prints_the_version_of_the_executable() =>
        Assert.Equal(new CliRun(0, $"clarion {Logging.Version}\n", ""), await CliRun.RunAsync("version"));

    [Theory]
    [MemberData(nameof(GetCommandNames))]
    public async Task Every_command_has_help_with_an_example(string command)
    {
        var run = await CliRun.RunAsync([command, "--help"]);
        Assert.Equal(0, run.ExitCode);
        Assert.Contains($"clarion {command}", run.Output, StringComparison.Ordinal);
        Golden.Verify($"{command}.help", run.ToString());
    }

    [Theory]
    [InlineData("api-server")]
    [InlineData("lab")]
    public async Task The_commands_of_the_lab_executable_have_help(string command)
    {
        var output = new StringWriter();
        var terminal = new Terminal(TextReader.Null, output, output);
        var invocation = new Invocation(terminal, TimeProvider.System, Invocation.ExecutableName);

        var exitCode = await CommandLineApp.RunAsync(
            LabCommandLine.CreateRoot(invocation).Parse([command, "--help"]), invocation,
            TestContext.Current.CancellationToken);

        Golden.Verify($"{command}.help", $"{output}exit {exitCode}\n");
    }

    [Theory]
    [InlineData("api-server", "--port 6443")]
    [InlineData("lab", "crash n2 --name second")]
    public async Task Lab_commands_fail_and_point_to_the_lab_executable(string command, string arguments)
    {
        var run = await CliRun.RunAsync($"{command} {arguments}");

        var notice = $"clarion: Command \"{command}\" belongs to the separate executable clarion-lab. "
            + $"Run \"./clarion {command}\" in a clone of the Clarion repository.\n";
        Assert.Equal(new CliRun(2, "", notice), run);
    }

    [Fact]
    public async Task Help_uses_the_plugin_name_when_run_as_a_kubectl_plugin()
    {
        Assert.Equal("kubectl clarion", Invocation.GetProgramName("/usr/local/bin/kubectl-clarion"));
        Assert.Equal("clarion", Invocation.GetProgramName("/usr/bin/clarion"));
        var run = await CliRun.RunAsync(["validate", "--help"], programName: "kubectl clarion");
        Assert.Contains("kubectl clarion validate FILE... [OPTIONS]", run.Output, StringComparison.Ordinal);
        Assert.Contains("  kubectl clarion validate pools.yaml", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_arguments_exit_with_2_and_point_to_the_help() => Assert.Equal(
        new CliRun(2, "", "clarion: Invalid value \"xml\" for --output. Use table, json or yaml.\n"
            + "Run \"clarion validate --help\" for usage.\n"),
        await CliRun.RunAsync("validate x -o xml"));
}
