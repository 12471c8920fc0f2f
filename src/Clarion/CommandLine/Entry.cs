using Clarion.Gateway.Proxy;
using Clarion.Verbs;
using Clarion.Verbs.Bgp;
using Clarion.Verbs.Diag;
using Clarion.Verbs.Explain;
using Clarion.Verbs.Gateways;
using Clarion.Verbs.Layer2;
using Clarion.Verbs.Page;
using Clarion.Verbs.Plan;
using Clarion.Verbs.Validate;

namespace Clarion.CommandLine;

/// <summary>The command line as a whole.</summary>
internal static class Entry
{
    // The kubelet kills 10 s after SIGTERM (terminationGracePeriodSeconds); a role needs far less to end.
    private static readonly TimeSpan TerminationTimeout = TimeSpan.FromSeconds(8);

    /// <summary>EPIPE, as an IOException has it.</summary>
    private const int BrokenPipe = 32;

    public static RootCommand Root() => Root(Invocation.OfThisProcess());

    /// <summary>Parses and runs; the result is an <see cref="ExitCode"/>.</summary>
    /// <param name="args">Without the program's name.</param>
    /// <param name="cancellationToken">Ends it, as an interrupt does.</param>
    public static Task<int> RunAsync(string[] args, Invocation invocation, CancellationToken cancellationToken) =>
        RunAsync(Root(invocation), args, invocation, cancellationToken);

    /// <summary>Parses the arguments for the given command tree and runs the selected command.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(
        RootCommand root, string[] args, Invocation invocation, CancellationToken cancellationToken)
    {
        var parsed = root.Parse(args);
        if (parsed.Errors.Count == 0 || parsed.Action is HelpPage)
            return await InvokeAsync(parsed, invocation, cancellationToken);
        foreach (var error in parsed.Errors)
            invocation.Fail(error.Message, ExitCode.WrongUsage);
        var verb = CommandText.PathOf(parsed.CommandResult.Command, invocation.ProgramName);
        await invocation.Terminal.Error.WriteLineAsync($"See '{verb} --help'.");
        return ExitCode.WrongUsage;
    }

    private static RootCommand Root(Invocation invocation)
    {
        var root = new RootCommand("Clarion, a network load balancer for bare-metal Kubernetes clusters.")
        {
            StatusVerb.Create(invocation),
            new PageVerb(invocation),
            PoolsVerb.Create(invocation),
            ServicesVerb.Create(invocation),
            NodesVerb.Create(invocation),
            WarningsVerb.Create(invocation),
            ExplainVerb.Create(invocation),
            Layer2Verb.Create(invocation),
            BgpVerb.Create(invocation),
            GatewayVerb.Create(invocation),
            DrainVerb.Create(invocation),
            DrainVerb.CreateUndrain(invocation),
            PlanVerb.Create(invocation),
            new ValidateVerb(invocation),
            new MigrateVerb(invocation),
            new DiagVerb(invocation),
            CompletionVerb.Create(invocation),
            CompletionVerb.CreateAnswering(invocation),
            ManualPage.CreateVerb(invocation),
            ReadyVerb.Create(invocation),
            new ControllerVerb(),
            new SpeakerVerb(),
            new GatewayControllerVerb(),
            new GatewayProxyVerb(),
            LabNotice.CreateVerb("hub", invocation),
            LabNotice.CreateVerb("lab", invocation),
        };
        HelpPage.AttachTo(root, invocation);
        return root;
    }

    private static async Task<int> InvokeAsync(
        ParseResult parsed, Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = parsed.CommandResult.Command is GatewayProxyVerb
                ? GatewayProxy.TerminationTimeout : TerminationTimeout,
            Output = invocation.Terminal.Output,
            Error = invocation.Terminal.Error,
        };
        try
        {
            return await parsed.InvokeAsync(configuration, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return ExitCode.Interrupted;
        }
        catch (IOException problem) when (problem.HResult == BrokenPipe)
        {
            return ExitCode.Fine; // `| head`: whoever read has enough
        }
        catch (IOException problem)
        {
            return invocation.Fail($"cannot write the output: {problem.Message}", ExitCode.ProblemFound);
        }
        catch (Exception mistake)
        {
            await invocation.Terminal.Error.WriteLineAsync($"{Invocation.OwnName}: bug in Clarion: {mistake}");
            return ExitCode.ProblemFound;
        }
    }
}
