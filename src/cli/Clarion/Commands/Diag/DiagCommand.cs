using System.Globalization;
using Clarion.Components;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Diag;

/// <summary>Implements <c>clarion diag</c>, which writes a support bundle.</summary>
internal sealed class DiagCommand : DocumentedCommand
{
    private readonly Invocation invocation;
    private readonly ClusterConnectionSettings cluster = new();
    private readonly Setting<OutputFormat> output = OutputSetting.Create();
    private readonly Setting<string> file = new(
        "--file", null,
        "Path of the archive to write. Default: clarion-diag-TIME.tar.gz in the current directory.",
        "", OptionParsers.ParseText)
    {
        HelpName = "FILE",
        Aliases = { "-f" },
    };

    public DiagCommand(Invocation invocation)
        : base(
            "diag",
            "Collect a support bundle for troubleshooting.",
            "clarion diag",
            "clarion diag --file bundle.tar.gz")
    {
        this.invocation = invocation;
        Details =
        [
            "The archive contains Kubernetes objects, Events, the logs of Clarion's pods, version information, the "
            + "output of the inspection commands and the state of the speakers. The logs omit the access log.",
            "The archive contains no Secrets. Passwords in BGPPeers, the legacy ConfigMap and environment variables "
            + "are redacted, as are third-party annotations, the arguments of snippets, the header values in "
            + "TrafficPolicies, and the user information and queries of URLs. Names, addresses, paths and labels are "
            + "kept, so review the archive before you share it.",
            "The exit code is 1 if some data could not be collected. The archive is still written and lists what is "
            + "missing.",
        ];
        Add(file);
        Add(output);
        cluster.AddTo(this);
        SetAction((parsed, cancellationToken) => cluster.RunInSessionAsync(
            parsed, invocation, session => RunAsync(session, parsed, cancellationToken)));
    }

    private async Task<int> RunAsync(ClusterSession session, ParseResult parsed, CancellationToken cancellationToken)
    {
        if (await session.ConnectAsync(cancellationToken) is { } connectError)
        {
            return invocation.Fail(
                CommandOutcome.ToSentence(connectError.Message), CommandOutcome.GetExitCode(connectError));
        }
        var serverVersion = await session.Client.Raw.GetVersionAsync(cancellationToken);
        if (serverVersion.Error is { Reason: not ApiErrorReason.Forbidden } error)
            return invocation.Fail(CommandOutcome.ToSentence(error.Message), ExitCode.Unreachable);
        var now = invocation.Time.GetUtcNow();
        var path = parsed.GetRequiredValue(file) is { Length: > 0 } requestedPath
            ? requestedPath
            : $"clarion-diag-{now.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture)}.tar.gz";
        try
        {
            var outcome = await CollectAsync(
                session, path, serverVersion, (RootCommand)parsed.RootCommandResult.Command, cancellationToken);
            session.Progress.Dispose();
            return invocation.Print(outcome, parsed.GetValue(output));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return invocation.Fail($"Cannot write {path}: {exception.Message}", ExitCode.UsageError);
        }
    }

    private async Task<CommandOutcome> CollectAsync(
        ClusterSession session,
        string path,
        ApiResult<string> serverVersion,
        RootCommand root,
        CancellationToken cancellationToken)
    {
        using var bundle = new SupportBundle(path, invocation.Time.GetUtcNow());
        try
        {
            var collector = new SupportBundleCollector(session, bundle);
            await collector.CollectAsync(root, cancellationToken);
            if (!serverVersion.TryGet(out var version, out var error))
                collector.RecordMissing("version", error.Message);
            collector.Add("versions.txt", $"clarion {Logging.Version}\nAPI server {version ?? "unknown"}\n");
            var summary = CreateSummary(path, bundle.FileCount + 1, collector.MissingItems);
            collector.Add(
                "summary.txt", DocumentWriter.Write(summary, OutputFormat.Table, SupportBundleCollector.FileTerminal));
            return CommandOutcome.FromDocument(summary, collector.MissingItems.Count > 0);
        }
        catch
        {
            File.Delete(path); // Do not leave a partial bundle that looks complete.
            throw;
        }
    }

    private static Document CreateSummary(string path, int fileCount, IReadOnlyList<string> missing) => new(
        new FactsSection(
            "bundle", [new Fact("File", "file", path), new Fact("Contents", "files", $"{fileCount} files")]),
        new TextSection("missing", [.. missing.Select(item => ((Cell)item).WithTone(Tone.Warning))])
        {
            Title = missing.Count == 0 ? null : "Not collected",
        });
}
