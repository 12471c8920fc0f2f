using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Validate;

public sealed class ValidateCommandTests
{
    [Theory]
    [InlineData("good", "table")]
    [InlineData("invalid", "table")]
    [InlineData("invalid", "json")]
    [InlineData("invalid", "yaml")]
    [InlineData("legacy", "table")]
    [InlineData("without-effect", "table")]
    public async Task Validate_command_reports_the_location_cause_and_fix_of_each_finding(string name, string format)
    {
        var text = await File.ReadAllTextAsync(
            Examples.GetPath($"{name}.yaml"), TestContext.Current.CancellationToken);
        Golden.Verify($"{name}.{format}", (await CliRun.RunAsync(["validate", "-", "-o", format], text)).ToString());
    }

    [Fact]
    public async Task Validate_command_reads_standard_input()
    {
        var run = await CliRun.RunAsync(["validate", "-"], "apiVersion: metallb.io/v1beta1\nkind: Pool\n");
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains("-:2", run.Output, StringComparison.Ordinal);
        Assert.Contains("unknown kind \"Pool\" in metallb.io", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_command_checks_objects_across_files()
    {
        var run = await CliRun.RunAsync(
            ["validate", Examples.GetPath("good.yaml"), Examples.GetPath("good.yaml"), "-o", "json"]);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains("IPAddressPool/first is already defined in", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_command_reports_a_usage_error_for_an_unreadable_file()
    {
        var run = await CliRun.RunAsync(["validate", "/nowhere/x.yaml"]);
        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.StartsWith("clarion: Cannot read /nowhere/x.yaml: ", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_command_reports_a_usage_error_for_a_directory_or_an_empty_file_name()
    {
        var folder = Path.GetDirectoryName(Examples.GetPath("good.yaml"))!;
        Assert.Equal(
            new CliRun(
                ExitCode.UsageError, "", $"clarion: {folder} is a directory. Specify the files in it instead.\n"),
            await CliRun.RunAsync(["validate", folder]));
        Assert.Equal(
            new CliRun(
                ExitCode.UsageError, "", "clarion: The file name is empty. Specify a file, or - for standard input.\n"),
            await CliRun.RunAsync(["validate", ""]));
    }
}
