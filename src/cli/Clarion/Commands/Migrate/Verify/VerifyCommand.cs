using System.CommandLine.Parsing;
using Clarion.Migration.Verification;

namespace Clarion.Commands.Migrate.Verify;

/// <summary>Implements <c>clarion migrate verify</c>, which compares the responses of two proxies.</summary>
internal sealed class VerifyCommand : DocumentedCommand
{
    private const string SameProxyError = "--old and --new lead to the same address and port. Specify two different "
        + "proxies. If they share an IP, set both ports of each, as in 192.0.2.1:8080,8443.";

    private readonly Invocation invocation;
    private readonly VerifySettings settings = new();
    private readonly ClusterConnectionSettings cluster = new();

    public VerifyCommand(Invocation invocation)
        : base(
            "verify",
            "Send the same requests to the old proxy and to Clarion, and compare the responses.",
            "clarion migrate verify --dry-run",
            "clarion migrate verify --old 192.168.1.240 --new 192.168.1.241",
            "clarion migrate verify --host shop.example --exclude-path /cron --yes")
    {
        this.invocation = invocation;
        Details =
        [
            "Derives requests from every Ingress, HTTPRoute and Traefik IngressRoute, and sends them after you "
            + "confirm the plan. The requests reach your applications. The command uses only GET and HEAD, sends no "
            + "credentials, follows no redirects, and stops at the first 429 response.",
            "The exit code is the first of these that applies: 3 if a proxy is unreachable, 1 if Clarion serves a "
            + "request that the old proxy refuses, 5 if a request stops working, 4 if the comparison is inconclusive, "
            + "and 6 for other differences.",
        ];
        settings.AddTo(this);
        cluster.AddTo(this);
        SetAction(RunAsync);
    }

    private static int GetExitCode(VerificationReport report)
    {
        if (report.CountRequests(DifferenceKind.Exposed) > 0)
            return ExitCode.ProblemFound;
        if (report.CountRequests(DifferenceKind.Broken) > 0)
            return ExitCode.RequestsBroken;
        if (report.IsInconclusive)
            return ExitCode.Inconclusive;
        return report.CountRequests(DifferenceKind.Other) > 0 ? ExitCode.ResponsesDiffer : ExitCode.Success;
    }

    private static ProxyAddress? GetOnly(IReadOnlyList<ProxyAddress> candidates) =>
        candidates is [var only] ? only : null;

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        // The parser assigns earlier words to "migrate". An ignored --context would select the wrong cluster.
        var earlier = ((CommandResult)parsed.CommandResult.Parent!).Children;
        if (earlier.Any(result => result is OptionResult { Implicit: false } or ArgumentResult { Tokens.Count: > 0 }))
            return invocation.Fail("Options and files precede \"verify\". Put them after it.", ExitCode.UsageError);

        var reader = new MigrationReader();
        var exitCode = await ReadAsync(parsed, reader, cancellationToken);
        if (exitCode != ExitCode.Success)
            return exitCode;
        var plan = RequestPlanner.CreatePlan(reader.Objects, settings.GetFilter(parsed));
        var unread = reader.Gaps.Select(gap => new UncoveredPart(
            gap.Subject, $"{gap.Diagnostic.Detail} {gap.Diagnostic.Fix}".TrimEnd(),
            IsInconclusive: gap.ExitCode != ExitCode.Success));
        plan = plan with { Gaps = [.. unread, .. plan.Gaps] };

        var discovery = new AddressDiscovery(reader.Objects);
        var oldProxy = parsed.GetValue(settings.OldProxy) ?? GetOnly(discovery.OldCandidates);
        var newProxy = parsed.GetValue(settings.NewProxy) ?? GetOnly(discovery.NewCandidates);
        var summary = VerificationDocuments.CreateSummary(plan, oldProxy, newProxy, parsed.GetValue(settings.Rate));
        if (plan.Requests.Count == 0 || parsed.GetValue(settings.IsDryRun))
        {
            Print(VerificationDocuments.CreateRequestList(plan, summary), parsed);
            return plan.Requests.Count == 0 ? ExitCode.Inconclusive : ExitCode.Success;
        }

        if (oldProxy is null)
            return FailDiscovery("the old proxy", "--old", discovery.OldCandidates);
        if (newProxy is null)
            return FailDiscovery("Clarion's proxy", "--new", discovery.NewCandidates);
        if (discovery.Validate(oldProxy, newProxy) is { } error)
            return invocation.Fail(error, ExitCode.UsageError);

        await invocation.Terminal.Error.WriteAsync(DocumentWriter.Write(
            VerificationDocuments.CreatePlan(plan, summary), OutputFormat.Table,
            invocation.Terminal with { HasColors = false }), CancellationToken.None);
        if (!await ConfirmAsync(parsed, cancellationToken))
            return invocation.Fail("No requests were sent. To confirm the plan, add --yes.", ExitCode.UsageError);
        return await CompareAsync(
            parsed, plan, new ProxyClient(oldProxy, invocation.Time), new ProxyClient(newProxy, invocation.Time),
            cancellationToken);
    }

    private async Task<int> ReadAsync(ParseResult parsed, MigrationReader reader, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(settings.Files) is { Length: > 0 } files)
        {
            var fileError = await reader.ReadPathsAsync(files, output: null, invocation.Terminal, cancellationToken);
            return fileError is null ? ExitCode.Success : invocation.Fail(fileError, ExitCode.UsageError);
        }

        return await cluster.RunInSessionAsync(parsed, invocation, async session =>
        {
            if (await session.ConnectAsync(cancellationToken) is { } error)
                return invocation.Print(CommandOutcome.Failed(error), OutputFormat.Table);
            await reader.ReadResourcesAsync(session, RequestPlanner.Resources, cancellationToken);
            return ExitCode.Success;
        });
    }

    private int FailDiscovery(string proxy, string option, IReadOnlyList<ProxyAddress> candidates)
    {
        var problem = candidates.Count == 0
            ? $"No Ingress, Gateway or Service has the address of {proxy} in its status."
            : $"Found several addresses for {proxy}: {Cell.FormatList([.. candidates.Select(item => $"{item}")])}.";
        return invocation.Fail($"{problem} Specify the address with {option}.", ExitCode.UsageError);
    }

    private async Task<bool> ConfirmAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(settings.IsConfirmed))
            return true;
        var terminal = invocation.Terminal;
        if (!terminal.CanPrompt)
            return false;
        await terminal.Error.WriteAsync("Send these requests? [y/N] ", CancellationToken.None);

        // A read from the console cannot be canceled, so Ctrl+C ends only the wait.
        var reply = await Task.Run(terminal.Input.ReadLine, cancellationToken).WaitAsync(cancellationToken);
        return reply?.Trim().ToLowerInvariant() is "y" or "yes";
    }

    private async Task<int> CompareAsync(
        ParseResult parsed, RequestPlan plan, ProxyClient oldProxy, ProxyClient newProxy,
        CancellationToken cancellationToken)
    {
        foreach (var (proxy, option) in new[] { (oldProxy, "--old"), (newProxy, "--new") })
        {
            if (await proxy.CheckPortsAsync(cancellationToken) is { } error)
            {
                return invocation.Fail(
                    $"Cannot connect to {proxy.Address}: {error}. Correct {option}, or run the command on a machine "
                        + "that can reach both proxies.",
                    ExitCode.Unreachable);
            }
        }

        if (oldProxy.Endpoints.Overlaps(newProxy.Endpoints))
            return invocation.Fail(SameProxyError, ExitCode.UsageError);
        var runner = new VerificationRunner(oldProxy, newProxy, parsed.GetValue(settings.Rate), invocation);
        var report = await runner.RunAsync(plan, cancellationToken);
        Print(VerificationDocuments.CreateReport(report, oldProxy.Address, newProxy.Address), parsed);
        return GetExitCode(report);
    }

    /// <summary>Prints a document without wrapping its lines, so that its commands can be copied.</summary>
    private void Print(Document document, ParseResult parsed) => invocation.Terminal.Output.Write(
        DocumentWriter.Write(document, parsed.GetValue(settings.Format), invocation.Terminal with { Width = null }));
}
