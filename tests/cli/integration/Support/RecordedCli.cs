using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Support;

/// <summary>Runs an inspection command against recorded objects at a fixed time.</summary>
internal static class RecordedCli
{
    /// <summary>A typical terminal width, in columns. Longer lines wrap.</summary>
    private const int TerminalWidth = 120;

    /// <summary>Runs the CLI with space-separated arguments.</summary>
    /// <param name="api">The API server with the recorded objects.</param>
    /// <param name="commandLine">The arguments, without the executable name.</param>
    /// <param name="isTerminal">Whether to simulate a terminal, with colors and a fixed width.</param>
    /// <param name="input">The standard input.</param>
    public static async Task<CliRun> RunAsync(
        RecordedApiServer api, string commandLine, bool isTerminal = false, string input = "", ManualTime? time = null)
    {
        var output = new StringWriter();
        var error = new StringWriter();
        var terminal = new Terminal(new StringReader(input), output, error)
        {
            IsTerminal = isTerminal,
            HasColors = isTerminal,
            Width = isTerminal ? TerminalWidth : null,
        };
        var exitCode = await CliRun.InvokeAsync(
            [.. commandLine.Split(' '), "--kubeconfig", api.KubeconfigPath],
            new Invocation(terminal, time ?? new ManualTime(), Invocation.ExecutableName),
            TestContext.Current.CancellationToken);
        return new CliRun(exitCode, output.ToString(), error.ToString());
    }
}
