using System.Buffers;
using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Requests;

/// <summary>
/// Formats one line of JSON per request. The line includes the matched rule and the endpoint, or the reason for a local
/// reply, and the cause of a failure. Empty fields are omitted.
/// </summary>
/// <remarks>The line starts like those of <c>ILogger</c>, which would add half to the CPU time of a request.</remarks>
internal static class AccessLog
{
    private const int EventId = 1520;

    /// <summary>The length limit for a field, because the client chooses some of the values.</summary>
    private const int MaxValueLength = 8_192;

    /// <summary>The length of <c>2027-01-04T12:00:00.000</c>.</summary>
    private const int MillisecondTimeLength = 23;

    // Logs are not embedded in HTML, so characters such as +, < and & need no escaping.
    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    [ThreadStatic]
    private static (ArrayBufferWriter<byte> Line, Utf8JsonWriter Json)? threadWriter;

    public static void Write(LogBuffer log, Exchange exchange)
    {
        var (line, json) = threadWriter ??= CreateWriter();
        line.ResetWrittenCount();
        json.Reset();
        json.WriteStartObject();
        WriteTime(json, exchange.Time.GetUtcNow());
        json.WriteString("level"u8, "info"u8);
        json.WriteString("msg"u8, "Request"u8);
        json.WriteNumber("id"u8, EventId);
        WriteFields(json, exchange);
        json.WriteEndObject();
        json.Flush();
        line.Write("\n"u8);
        log.Append(line.WrittenSpan);
    }

    private static (ArrayBufferWriter<byte> Line, Utf8JsonWriter Json) CreateWriter()
    {
        var line = new ArrayBufferWriter<byte>();
        return (line, new Utf8JsonWriter(line, Options));
    }

    private static void WriteFields(Utf8JsonWriter json, Exchange exchange)
    {
        var request = exchange.Context.Request;
        WriteText(json, "method"u8, request.Method);
        WriteText(json, "host"u8, request.Headers.Host);
        WriteText(json, "target"u8, exchange.Target);
        json.WriteNumber("status"u8, exchange.Context.Response.StatusCode);
        json.WriteNumber("micros"u8, exchange.Elapsed.Ticks / TimeSpan.TicksPerMicrosecond);
        WriteText(json, "client"u8, exchange.Client.Text);
        if (exchange.Rule is { } rule)
        {
            WriteText(json, "route"u8, rule.Route.Text);
            json.WriteNumber("rule"u8, rule.Index);
        }

        WriteText(json, "backend"u8, exchange.Backend?.Name.Text);
        WriteText(json, "pod"u8, exchange.EndpointAddress);
        WriteText(json, "reason"u8, exchange.Reason);
        WriteText(json, "cause"u8, exchange.Failure?.Cause);
        WriteText(json, "traceParent"u8, request.Headers.TraceParent);
        WriteText(json, "requestId"u8, RequestId.Find(exchange.Headers));
    }

    private static void WriteText(Utf8JsonWriter json, ReadOnlySpan<byte> name, string? value)
    {
        if (!string.IsNullOrEmpty(value))
            json.WriteString(name, value.AsSpan(0, Math.Min(value.Length, MaxValueLength)));
    }

    /// <summary>Shortens the round-trip format to milliseconds, because a custom format is much slower.</summary>
    private static void WriteTime(Utf8JsonWriter json, DateTimeOffset now)
    {
        Span<byte> text = stackalloc byte[2 * MillisecondTimeLength];
        Utf8Formatter.TryFormat(now.UtcDateTime, text, out _, 'O');
        text[MillisecondTimeLength] = (byte)'Z';
        json.WriteString("ts"u8, text[..(MillisecondTimeLength + 1)]);
    }
}
