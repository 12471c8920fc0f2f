using System.Buffers;
using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Names = Clarion.Api.Vocabulary.AccessLogNames;

namespace Clarion.Proxy.Telemetry.AccessLogs;

/// <summary>Formats an entry as JSON that starts like the proxy's own messages. Empty fields are omitted.</summary>
internal static class JsonLogFormat
{
    /// <summary>The length of <c>2027-01-04T12:00:00.000</c>.</summary>
    private const int MillisecondTimeLength = 23;

    // Logs are not embedded in HTML, so characters such as +, < and & need no escaping.
    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    private static readonly JsonEncodedText Info = JsonEncodedText.Encode("info");
    private static readonly JsonEncodedText Request = JsonEncodedText.Encode(Names.RequestMessage);
    private static readonly JsonEncodedText Connection = JsonEncodedText.Encode(Names.ConnectionMessage);

    [ThreadStatic]
    private static Utf8JsonWriter? threadWriter;

    public static void Write(IBufferWriter<byte> line, DateTime now, in AccessLogEntry entry)
    {
        var json = threadWriter ??= new Utf8JsonWriter(line, Options);
        var isRequest = entry.Method is not null;
        json.Reset(line);
        json.WriteStartObject();
        WriteTime(json, now);
        json.WriteString(Names.Level, Info);
        json.WriteString(Names.Message, isRequest ? Request : Connection);
        json.WriteNumber(Names.Id, isRequest ? Names.RequestEventId : Names.ConnectionEventId);
        WriteText(json, Names.Method, entry.Method);
        WriteText(json, Names.Host, entry.Host);
        WriteText(json, Names.Target, entry.Target, AccessLog.MaxTargetLength);
        if (isRequest)
            json.WriteNumber(Names.Status, entry.Status);
        if (entry.IncompleteStatus is not null)
            json.WriteBoolean(Names.Incomplete, true);
        WriteMicros(json, Names.Micros, entry.Duration);
        WriteText(json, Names.Client, entry.Client);
        WriteRoute(json, entry);
        WriteText(json, Names.Protocol, entry.Protocol);
        WriteText(json, Names.User, entry.User);
        WriteText(json, Names.UserAgent, entry.UserAgent);
        WriteText(json, Names.Referer, entry.Referer);
        json.WriteNumber(Names.BytesIn, entry.BytesIn);
        json.WriteNumber(Names.BytesOut, entry.BytesOut);
        if (entry.BackendStatus != 0)
            json.WriteNumber(Names.BackendStatus, entry.BackendStatus);
        WriteMicros(json, Names.BackendMicros, entry.BackendTime);
        WriteMicros(json, Names.LoginMicros, entry.LoginTime);
        if (entry.Retries != 0)
            json.WriteNumber(Names.Retries, entry.Retries);
        WriteText(json, Names.TraceParent, entry.TraceParent);
        WriteText(json, Names.RequestId, entry.RequestId);
        json.WriteEndObject();
        json.Flush();
    }

    private static void WriteRoute(Utf8JsonWriter json, in AccessLogEntry entry)
    {
        WriteText(json, Names.Route, entry.Route?.Text);
        if (entry.Rule is { } rule)
            json.WriteNumber(Names.Rule, rule);
        WriteText(json, Names.Backend, entry.Backend?.Text);
        WriteText(json, Names.Pod, entry.Endpoint);
        WriteText(json, Names.Reason, entry.Reason);
        WriteText(json, Names.Cause, entry.Cause);
    }

    private static void WriteText(
        Utf8JsonWriter json, JsonEncodedText name, ReadOnlySpan<char> value, int maxLength = AccessLog.MaxTextLength)
    {
        if (!value.IsEmpty)
            json.WriteString(name, value[..Math.Min(value.Length, maxLength)]);
    }

    private static void WriteMicros(Utf8JsonWriter json, JsonEncodedText name, TimeSpan? duration)
    {
        if (duration is { Ticks: var ticks })
            json.WriteNumber(name, ticks / TimeSpan.TicksPerMicrosecond);
    }

    /// <summary>Shortens the round-trip format to milliseconds, because a custom format is much slower.</summary>
    private static void WriteTime(Utf8JsonWriter json, DateTime now)
    {
        Span<byte> text = stackalloc byte[2 * MillisecondTimeLength];
        Utf8Formatter.TryFormat(now, text, out _, 'O');
        text[MillisecondTimeLength] = (byte)'Z';
        json.WriteString(Names.Time, text[..(MillisecondTimeLength + 1)]);
    }
}
