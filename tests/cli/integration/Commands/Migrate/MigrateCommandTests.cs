using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Migrate;

public sealed class MigrateCommandTests
{
    [Theory]
    [InlineData("everything", ExitCode.Success)]
    [InlineData("invalid", ExitCode.ProblemFound)]
    [InlineData("products", ExitCode.ProblemFound)]
    public async Task Migrate_command_prints_the_converted_objects_and_the_report(string name, int exitCode)
    {
        var path = Examples.GetPath($"{name}.yaml");
        var run = await CliRun.RunAsync(["migrate", path]);
        Golden.Verify($"{name}.yaml", run.ToString().Replace(path, $"{name}.yaml", StringComparison.Ordinal));
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Theory]
    [InlineData("everything.yaml", 13)]
    [InlineData("products.yaml", 14)]
    public async Task Migrate_output_passes_validation(string name, int count)
    {
        var migrated = await CliRun.RunAsync(["migrate", Examples.GetPath(name)]);
        var validated = await CliRun.RunAsync(["validate", "-"], migrated.Output);
        Assert.Equal(ExitCode.Success, validated.ExitCode);
        Assert.Contains($"{count} objects, 0 errors, ", validated.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Migrate_command_searches_a_directory_and_fails_for_invalid_YAML()
    {
        var folder = Directory.CreateTempSubdirectory("clarion-migrate-");
        try
        {
            var nested = folder.CreateSubdirectory("nested").FullName;
            File.Copy(Examples.GetPath("everything.yaml"), Path.Combine(nested, "config.yml"));
            await File.WriteAllTextAsync(
                Path.Combine(nested, "broken.yaml"), "a: [", TestContext.Current.CancellationToken);

            var run = await CliRun.RunAsync(["migrate", folder.FullName]);

            Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
            Assert.Contains("broken.yaml:", run.Error, StringComparison.Ordinal);
            Assert.Contains("kind: IPAddressPool", run.Output, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
