using System.Diagnostics;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks that the published tables and charts match bench/results.json.</summary>
public sealed class BenchmarkPageTests
{
    [Fact]
    [Trait("needs", "python")]
    public async Task Tables_and_charts_match_the_results_file()
    {
        var directories = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        var hasPython = directories.Any(directory => File.Exists(Path.Combine(directory, "python3")));
        Assert.SkipUnless(hasPython, "python3 is not installed.");

        var cancellation = TestContext.Current.CancellationToken;
        var startInfo = new ProcessStartInfo("python3", [Repository.GetPath("bench/render"), "--check"])
        {
            RedirectStandardError = true,
        };
        using var process = Process.Start(startInfo)!;
        var errors = await process.StandardError.ReadToEndAsync(cancellation);
        await process.WaitForExitAsync(cancellation);

        Assert.True(process.ExitCode == 0, errors);
    }
}
