using System.CommandLine;
using Clarion.CommandLine;
using Clarion.Commands;
using Clarion.Output;
using Clarion.Testing.Clocks;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Commands;

/// <summary>Tests the behavior that all inspection commands share: output streams, exit codes and watch mode.</summary>
public sealed class QueryCommandTests : IDisposable
{
    private readonly string kubeconfig = Path.GetTempFileName();
    private readonly StringWriter output = new();
    private readonly StringWriter error = new();
    private readonly ManualTime time = new();
    private readonly Queue<CommandOutcome> results = [];
    private readonly CancellationTokenSource interruptSource = new();

    public QueryCommandTests() => File.WriteAllText(kubeconfig, $$$"""
        {"current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c"}}],
         "clusters": [{"name": "c", "cluster": {"server": "https://127.0.0.1:{{{FreePorts.Closed}}}"}}]}
        """);

    [Theory]
    [InlineData(false, ExitCode.Success)]
    [InlineData(true, ExitCode.ProblemFound)]
    public async Task Command_writes_to_standard_output_and_exits_with_1_when_it_finds_a_problem(
        bool hasProblem, int exitCode)
    {
        results.Enqueue(CommandOutcome.FromDocument(CreateDocument("hello"), hasProblem));
        Assert.Equal(exitCode, await RunAsync());
        Assert.Equal(("hello\n", ""), (output.ToString(), error.ToString()));
    }

    [Fact]
    public async Task Command_writes_failures_to_standard_error()
    {
        results.Enqueue(CommandOutcome.Failed("The server is unreachable.", ExitCode.Unreachable));
        Assert.Equal(ExitCode.Unreachable, await RunAsync());
        Assert.Equal(("", "clarion: The server is unreachable.\n"), (output.ToString(), error.ToString()));
    }

    [Fact]
    public async Task Command_reports_a_usage_error_for_an_unknown_kubeconfig_context()
    {
        Assert.Equal(ExitCode.UsageError, await RunAsync("--context", "other"));
        Assert.Equal(
            $"clarion: kubeconfig {kubeconfig} has no entry \"other\" under contexts\n", error.ToString());
    }

    [Fact]
    public async Task Command_exits_with_3_when_the_API_server_is_unreachable()
    {
        var runTask = CliRun.RunAsync(["pools", "--kubeconfig", kubeconfig], time: time);
        await time.AdvanceUntilAsync(runTask, TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        var run = await runTask;
        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Equal("", run.Output);
        Assert.StartsWith("clarion: Cannot list ", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_keeps_polling_reports_a_repeated_failure_once_and_exits_with_0_when_interrupted()
    {
        results.Enqueue(CommandOutcome.FromDocument(CreateDocument("one"), false));
        results.Enqueue(CommandOutcome.Failed("unreachable", ExitCode.Unreachable));
        results.Enqueue(CommandOutcome.Failed("unreachable", ExitCode.Unreachable));
        results.Enqueue(CommandOutcome.FromDocument(CreateDocument("two"), true));
        var runTask = RunAsync("-w");
        await time.AdvanceUntilAsync(runTask, QueryCommand.PollInterval * 4, TestContext.Current.CancellationToken);
        Assert.Equal(ExitCode.Success, await runTask);
        Assert.Equal(("one\ntwo\n", "clarion: unreachable\n"), (output.ToString(), error.ToString()));
    }

    public void Dispose()
    {
        File.Delete(kubeconfig);
        output.Dispose();
        error.Dispose();
        interruptSource.Dispose();
    }

    private static Document CreateDocument(string text) => new(new TextSection("lines", [text]));

    private async Task<int> RunAsync(params string[] options)
    {
        var invocation = new Invocation(new Terminal(TextReader.Null, output, error), time, Invocation.ExecutableName);
        var root = new RootCommand
        {
            new QueryCommand(
                invocation, ("query", "Runs a test query.", ["clarion query"]),
                (_, _, _) => Task.FromResult(DequeueResult()))
            {
                RequiresInstallation = false,
            },
        };
        var parsed = root.Parse(["query", "--kubeconfig", kubeconfig, "--clarion-namespace", "any", .. options]);
        return await parsed.InvokeAsync(null, interruptSource.Token);
    }

    /// <summary>Returns the next result, and simulates an interrupt after the last one.</summary>
    private CommandOutcome DequeueResult()
    {
        var result = results.Dequeue();
        if (results.Count == 0)
            interruptSource.Cancel();
        return result;
    }
}
