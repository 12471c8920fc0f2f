using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Keeps the lines of an access log, and adds its requests as text to the other lines of a test.</summary>
internal sealed class TestAccessLog : MemoryStream
{
    /// <summary>The limit on unread lines. Only the tests of the log itself read them.</summary>
    private const int MaxUnreadLines = 100;

    private static readonly string[] Fields = ["client", "route", "rule", "backend", "pod", "reason", "cause"];

    private readonly ConcurrentQueue<string> unread = [];
    private readonly TestLogs logs;

    /// <param name="logs">Flushes the log before each read of its lines, and disposes the log.</param>
    /// <param name="settings">The settings, or null for JSON with queries.</param>
    public TestAccessLog(TestLogs logs, RequestStatistics statistics, AccessLogSettings? settings = null)
    {
        this.logs = logs;
        Writer = new AccessLog(this, settings ?? new AccessLogSettings(HasQueries: true), statistics, logs);
        logs.Attach(Writer, Writer.Flush);
    }

    public AccessLog Writer { get; }

    public static AccessLog Create(TestLogs logs, RequestStatistics statistics) =>
        new TestAccessLog(logs, statistics).Writer;

    public async Task<string> ReadNextAsync()
    {
        string? line = null;
        await Eventually.WaitUntilAsync(
            "the access log has another line", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(unread.TryDequeue(out line)), TestContext.Current.CancellationToken);
        return line!;
    }

    /// <param name="expected">Words in the form FIELD=VALUE. A field without a value must be absent.</param>
    public async Task AssertNextAsync(string expected)
    {
        var line = JsonNode.Parse(await ReadNextAsync())!;
        var names = expected.Split(' ').Select(word => word.Split('=')[0]);
        Assert.Equal(expected, string.Join(' ', names.Select(name => $"{name}={line[name]}")));
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        foreach (var line in Encoding.UTF8.GetString(buffer).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (unread.Count < MaxUnreadLines)
                unread.Enqueue(line);
            if (Writer.Settings.Format == AccessLogFormat.Json && JsonNode.Parse(line) is { } json
                && json["method"] is not null)
                logs.Log(LogLevel.Information, default, json, null, (state, _) => Describe(state));
        }
    }

    private static string Describe(JsonNode line) =>
        $"{line["method"]} {line["host"]}{line["target"]} {line["status"]} in {(long)line["micros"]! / 1_000} ms, "
        + string.Concat(Fields.Select(name => $"{name} {line[name]}, "))
        + (line["user"] is { } user ? $"user {user}, " : "")
        + $"traceparent {line["traceParent"]}, request ID {line["requestId"]}";
}
