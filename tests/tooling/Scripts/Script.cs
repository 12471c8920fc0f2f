using System.Diagnostics;

namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Runs the scripts of the checkout under test.</summary>
internal static class Script
{
    /// <summary>Runs a script and returns the lines of its output. Fails the test if the script fails.</summary>
    /// <param name="path">The path of the script, relative to the repository root.</param>
    public static async Task<string[]> RunAsync(string path, params string[] arguments)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var startInfo = new ProcessStartInfo(Repository.GetPath(path), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(startInfo)!;
        var errors = process.StandardError.ReadToEndAsync(cancellation);
        var output = await process.StandardOutput.ReadToEndAsync(cancellation);
        await process.WaitForExitAsync(cancellation);

        Assert.True(process.ExitCode == 0, await errors);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
