using System.Diagnostics;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks that the published tables and charts match bench/results.json.</summary>
public sealed class BenchmarkPageTests
{
    [Fact]
    [Trait("needs", "python")]
    public async Task Tables_and_charts_match_the_results_file()
    {
        var python = TestTools.GetProgram("python3");
        var cancellation = TestContext.Current.CancellationToken;
        var startInfo = new ProcessStartInfo(python, [Repository.GetPath("bench/render"), "--check"])
        {
            RedirectStandardError = true,
        };
        using var process = Process.Start(startInfo)!;
        var errors = await process.StandardError.ReadToEndAsync(cancellation);
        await process.WaitForExitAsync(cancellation);

        Assert.True(process.ExitCode == 0, errors);
    }
}
