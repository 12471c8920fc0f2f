using System.Diagnostics;
using System.Text;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests the lab's keyboard controls on a terminal.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed class KeyTests
{
    [Fact]
    public async Task Keys_control_the_lab_and_q_stops_it()
    {
        var name = await LabProgram.CreateNameAsync();
        using var script = StartOnTerminal($"lab --stay --nodes 2 --name {name}");
        var output = new StringBuilder();
        var readTask = ReadAsync(script.StandardOutput, output);

        await WaitForOutputAsync(output, "c power off");
        await TypeAsync(script, "2c");
        await WaitForOutputAsync(output, "crash n2: n2 is powered off");
        await WaitForOutputAsync(output, "n2  10.0.0.12  powered off ");
        await TypeAsync(script, "2u");
        await WaitForOutputAsync(output, "restore: all nodes are restored");
        await TypeAsync(script, "1r");
        await WaitForOutputAsync(output, "restart n1: the speaker on n1 was restarted");
        await TypeAsync(script, "a");
        await WaitForOutputAsync(output, "add: Service web-1 has 10.0.");
        await TypeAsync(script, "q");
        await WaitForOutputAsync(output, "cleanup complete");

        await script.WaitForExitAsync(TestContext.Current.CancellationToken);
        await readTask;
        Assert.Equal(0, script.ExitCode);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Tour_shows_live_status_on_a_terminal_and_q_stops_it()
    {
        var name = await LabProgram.CreateNameAsync();
        using var script = StartOnTerminal($"lab --name {name}");
        var output = new StringBuilder();
        var readTask = ReadAsync(script.StandardOutput, output);

        await WaitForOutputAsync(output, "now: first response ...");
        await WaitForOutputAsync(output, "now: node unplugged, with BGP ...");
        await TypeAsync(script, "cq");
        await WaitForOutputAsync(output, "cleanup complete");

        await script.WaitForExitAsync(TestContext.Current.CancellationToken);
        await readTask;
        Assert.Equal(1, script.ExitCode);
        Assert.DoesNotContain("crash", GetText(output), StringComparison.Ordinal);
        Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
    }

    /// <summary>Starts the lab on a pseudoterminal by using <c>script</c>.</summary>
    private static Process StartOnTerminal(string arguments) => Process.Start(
        new ProcessStartInfo("script", ["-qec", $"'{SourceTree.LabProgram}' {arguments}", "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["TERM"] = "xterm" },
        })!;

    private static async Task TypeAsync(Process script, string keys)
    {
        await script.StandardInput.WriteAsync(keys);
        await script.StandardInput.FlushAsync();
    }

    private static async Task ReadAsync(StreamReader reader, StringBuilder output)
    {
        var buffer = new char[1024];
        while (await reader.ReadAsync(buffer) is var count and > 0)
        {
            lock (output)
                output.Append(buffer, 0, count);
        }
    }

    private static Task<string> WaitForOutputAsync(StringBuilder output, string text) => Eventually.WaitUntilAsync(
        $"the output contains '{text}'", LabProgram.StartupTimeout, _ => Task.FromResult(GetText(output)),
        outputText => outputText.Contains(text, StringComparison.Ordinal), TestContext.Current.CancellationToken);

    private static string GetText(StringBuilder output)
    {
        lock (output)
            return output.ToString();
    }
}
