using System.Diagnostics;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Checks the GitHub Actions workflows, which cannot run outside GitHub.</summary>
public sealed class WorkflowTests
{
    [Fact]
    public async Task Workflows_pass_actionlint()
    {
        var actionlint = TestTools.GetPath("actionlint");
        var workflows = Repository.FindFiles(".github/workflows", "*.yml").ToList();
        Assert.NotEmpty(workflows);

        var cancellation = TestContext.Current.CancellationToken;
        using var process = Process.Start(new ProcessStartInfo(actionlint, workflows)
        {
            WorkingDirectory = Repository.Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var output = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancellation), process.StandardError.ReadToEndAsync(cancellation));
        await process.WaitForExitAsync(cancellation);

        Assert.True(process.ExitCode == 0, string.Concat(output));
    }
}
