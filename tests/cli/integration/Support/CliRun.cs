using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Support;

/// <summary>The exit code and output of an in-process run of the CLI.</summary>
internal sealed record CliRun(int ExitCode, string Output, string Error)
{
    /// <summary>Runs the CLI with space-separated arguments.</summary>
    public static Task<CliRun> RunAsync(string line) => RunAsync(line.Split(' '));

    /// <summary>Runs the CLI with the given arguments and standard input.</summary>
    public static async Task<CliRun> RunAsync(
        string[] args, string input = "", string programName = Invocation.ExecutableName, TimeProvider? time = null)
    {
        var output = new StringWriter();
        var error = new StringWriter();
        var terminal = new Terminal(new StringReader(input), output, error);
        var invocation = new Invocation(terminal, time ?? TimeProvider.System, programName);
        var exitCode = await InvokeAsync(args, invocation, TestContext.Current.CancellationToken);
        return new CliRun(exitCode, output.ToString(), error.ToString());
    }

    public static Task<int> InvokeAsync(string[] args, Invocation invocation, CancellationToken cancellationToken) =>
        CommandLineApp.RunAsync(CommandTree.Create(invocation).Parse(args), invocation, cancellationToken);

    /// <summary>Formats the output and the exit code for a golden file.</summary>
    public override string ToString() => $"{Output}{Error}exit {ExitCode}\n";
}
