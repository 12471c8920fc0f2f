using Clarion.Output;
using Clarion.Testing.Processes;

namespace Clarion.Tests.Integration.Commands.Help;

public sealed class CompletionCommandTests
{
    [Theory]
    [InlineData("valid", "validate")]
    [InlineData("validate --out", "--output")]
    [InlineData("validate -o ", "table json yaml")]
    [InlineData("validate --output j", "json")]
    [InlineData("completion ", "bash fish kubectl zsh")]
    [InlineData("validate --kube", "")]
    [InlineData("migrate --kubeconfig x --con", "--context")]
    [InlineData("logs --top ", "agent backend client host path status user")]
    [InlineData("unknown ", "")]
    public async Task Completion_suggests_commands_options_and_values(string line, string candidates)
    {
        var run = await CliRun.RunAsync(["__complete", "--", .. line.Split(' ')]);
        Assert.Equal(0, run.ExitCode);
        var suggestions = run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(
            item => item.Split('\t')[0]);
        Assert.Equal(candidates.Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(), suggestions.Order());
    }

    [Theory]
    [InlineData("bash")]
    [InlineData("zsh")]
    [InlineData("fish")]
    [InlineData("kubectl")]
    public async Task Completion_prints_a_script_for_each_shell(string shell)
    {
        var run = await CliRun.RunAsync(["completion", shell]);
        Golden.Verify($"clarion.{shell}", run.ToString());
    }

    [Fact]
    public async Task Completion_reports_a_usage_error_for_an_unsupported_shell()
    {
        var run = await CliRun.RunAsync("completion csh");
        Assert.Equal(2, run.ExitCode);
        Assert.StartsWith("clarion: Unsupported shell \"csh\".", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [NeedsTools]
    public async Task Completion_script_works_in_bash()
    {
        var script = (await CliRun.RunAsync(["completion", "bash"])).Output;
        var shell = new Command("bash", ["-c", script + """
            clarion() { [ "$*" = "__complete -- validate --out" ] && printf -- '--output\tForm of the answer.\n'; }
            COMP_WORDS=(clarion validate --out) COMP_CWORD=2
            _clarion
            echo "${COMPREPLY[@]}"
            """]);
        Assert.Equal("--output", await shell.RunOrThrowAsync(TestContext.Current.CancellationToken));
    }
}
