using System.Text.Json.Nodes;
using Clarion.Proxy.Telemetry;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Parses the lines of an access log, and adds them as text to the other lines of a test.</summary>
internal sealed class TestAccessLog : MemoryStream
{
    private static readonly string[] Fields = ["client", "route", "rule", "backend", "pod", "reason", "cause"];

    private readonly TestLogs logs;

    private TestAccessLog(TestLogs logs) => this.logs = logs;

    /// <summary>Creates a buffer that is flushed before each read of the lines, and disposed with them.</summary>
    public static LogBuffer Create(TestLogs logs)
    {
        var buffer = new LogBuffer(new TestAccessLog(logs), _ => { });
        logs.Attach(buffer, buffer.Flush);
        return buffer;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        foreach (var range in buffer.Split((byte)'\n'))
        {
            if (buffer[range].IsEmpty)
                continue;
            var line = JsonNode.Parse(buffer[range])!;
            var millis = (long)line["micros"]! / 1_000;
            var text = $"{line["method"]} {line["host"]}{line["target"]} {line["status"]} in {millis} ms, "
                + string.Concat(Fields.Select(name => $"{name} {line[name]}, "))
                + $"traceparent {line["traceParent"]}, request ID {line["requestId"]}";
            logs.Log(LogLevel.Information, default, text, null, (state, _) => state);
        }
    }
}
