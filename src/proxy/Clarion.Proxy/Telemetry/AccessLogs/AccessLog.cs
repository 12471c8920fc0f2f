using System.Buffers;
using Clarion.Api.Vocabulary;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Telemetry.AccessLogs;

/// <summary>Writes one line for each request and relayed connection. It is thread-safe, and never blocks.</summary>
/// <remarks>It bypasses <c>ILogger</c>, which would add half to the CPU time of a request.</remarks>
internal sealed partial class AccessLog : IDisposable
{
    /// <summary>The length limit for a target. Long lines would let a client rotate the pod's log cheaply.</summary>
    public const int MaxTargetLength = 2_048;

    /// <summary>The length limit for each other text.</summary>
    public const int MaxTextLength = 256;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? threadLine;

    private readonly LogBuffer buffer;
    private readonly RequestStatistics statistics;
    private readonly ILogger logger;
    private long unreportedDrops;

    /// <param name="logger">Receives the error about dropped lines.</param>
    public AccessLog(Stream output, AccessLogSettings settings, RequestStatistics statistics, ILogger logger)
    {
        Settings = settings;
        this.statistics = statistics;
        this.logger = logger;
        buffer = new LogBuffer(output, OnDropped);
    }

    public AccessLogSettings Settings { get; }

    public void Write(in AccessLogEntry entry)
    {
        var line = threadLine ??= new ArrayBufferWriter<byte>();
        line.ResetWrittenCount();
        var now = statistics.Time.GetUtcNow().UtcDateTime;
        if (Settings.Format == AccessLogFormat.IngressNginx)
            NginxLogFormat.Write(line, now, entry);
        else
            JsonLogFormat.Write(line, now, entry);
        line.Write("\n"u8);
        buffer.Append(line.WrittenSpan);
    }

    /// <inheritdoc cref="LogBuffer.Flush"/>
    public void Flush() => buffer.Flush();

    /// <summary>Logs the number of lines that were dropped since the previous call, unless it is zero.</summary>
    public void ReportDroppedLines()
    {
        if (Interlocked.Exchange(ref unreportedDrops, 0) is > 0 and var lines)
            LogDropped(logger, lines);
    }

    public void Dispose()
    {
        buffer.Dispose();
        ReportDroppedLines();
    }

    [LoggerMessage(AccessLogNames.DroppedEventId, LogLevel.Error,
        "Dropped {Lines} lines of the access log, because standard output was too slow or failed")]
    private static partial void LogDropped(ILogger logger, long lines);

    private void OnDropped(int lines)
    {
        statistics.CountDroppedLogLines(lines);
        Interlocked.Add(ref unreportedDrops, lines);
    }
}
