namespace Clarion.Commands.Logs;

/// <summary>Implements <c>clarion logs</c>, which lists or counts the requests in the proxies' access logs.</summary>
internal sealed class LogsCommand : DocumentedCommand
{
    public LogsCommand(Invocation invocation)
        : base(
            "logs", "Show or count the requests of all proxies.",
            "clarion logs shop.example.com -f", "clarion logs --top client --since 15m",
            "clarion logs shop.example.com --status 5xx --tail 20",
            "clarion logs --client 192.0.2.7 --top path", "clarion logs --slower-than 2s -o json")
    {
        Details =
        [
            "Reads the logs of the proxy pods through the API server, and merges the requests in the order in which "
            + "they ended. Times are in UTC. With -o json, each request is one line with all its fields.",
            "The logs reach back only as far as the kubelet's current log files. Standard error states how far that "
            + "is, and whether the log is off or lines were dropped.",
            "The exit code is 1 if there is no proxy or the log is off everywhere, 3 if no log can be read, and 4 if "
            + "only some can be read.",
        ];
        var settings = new LogsSettings(invocation.Time);
        var cluster = new ClusterConnectionSettings();
        settings.AddTo(this);
        cluster.AddTo(this);
        SetAction((parsed, cancellationToken) => settings.FindConflict(parsed) is { } conflict
            ? Task.FromResult(invocation.Fail(conflict, ExitCode.UsageError))
            : cluster.RunInSessionAsync(
                parsed, invocation,
                session => new LogsRunner(invocation, session, settings.GetQuery(parsed)).RunAsync(cancellationToken)));
    }
}
