using System.Buffers;
using System.Globalization;
using System.Text;
using Clarion.Api.Vocabulary;

namespace Clarion.Proxy.Telemetry.AccessLogs;

/// <summary>Formats an entry like the default <c>log-format-upstream</c> or <c>log-format-stream</c>.</summary>
/// <remarks>
/// <code>
/// $remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"
///     $request_length $request_time [$proxy_upstream_name] [$proxy_alternative_upstream_name] $upstream_addr
///     $upstream_response_length $upstream_response_time $upstream_status $req_id
/// [$remote_addr] [$time_local] $protocol $status $bytes_sent $bytes_received $session_time
/// </code>
/// </remarks>
internal static class NginxLogFormat
{
    private const string TimeFormat = "'['dd/MMM/yyyy:HH:mm:ss' +0000] '";

    /// <summary>The room for a formatted number or time.</summary>
    private const int MaxValueBytes = 32;

    /// <summary>The length of an escaped byte, such as <c>\x22</c>.</summary>
    private const int EscapeLength = 4;

    public static void Write(IBufferWriter<byte> line, DateTime now, in AccessLogEntry entry)
    {
        if (entry.Method is null)
            WriteConnection(line, now, entry);
        else
            WriteRequest(line, now, entry);
    }

    private static void WriteConnection(IBufferWriter<byte> line, DateTime now, in AccessLogEntry entry)
    {
        line.Write("["u8);
        WriteText(line, entry.Client, "] "u8);
        WriteValue(line, now, "TCP "u8, TimeFormat);
        WriteValue(line, entry.Status, " "u8);
        WriteValue(line, entry.BytesOut, " "u8);
        WriteValue(line, entry.BytesIn, " "u8);
        WriteSeconds(line, entry.Duration, []);
    }

    private static void WriteRequest(IBufferWriter<byte> line, DateTime now, in AccessLogEntry entry)
    {
        WriteText(line, entry.Client, " - "u8);
        WriteUser(line, entry.User);
        WriteValue(line, now, "\""u8, TimeFormat);
        WriteText(line, entry.Method, " "u8);
        WriteText(line, entry.Target, " "u8, maxLength: AccessLog.MaxTargetLength);
        WriteText(line, entry.Protocol == "HTTP/2" ? "HTTP/2.0" : entry.Protocol, "\" "u8);
        // The format has no other field that can show that a response was cut off.
        WriteValue(line, entry.IncompleteStatus ?? entry.Status, " "u8);
        WriteValue(line, entry.BytesOut, " \""u8);
        WriteText(line, entry.Referer, "\" \""u8, allowsSpaces: true);
        WriteText(line, entry.UserAgent, "\" "u8, allowsSpaces: true);
        WriteValue(line, entry.HeaderLength + entry.BytesIn, " "u8);
        WriteSeconds(line, entry.Duration, " ["u8);
        if (entry.Route is null)
            line.Write("upstream-default-backend"u8);
        else
            WriteUpstreamName(line, entry.MainBackend ?? entry.Backend);
        line.Write("] ["u8);
        if (entry is { MainBackend: not null, Backend: { } canary })
            WriteUpstreamName(line, canary);
        line.Write("] "u8);
        WriteUpstream(line, entry);
        WriteText(line, entry.RequestId, []);
    }

    private static void WriteUpstream(IBufferWriter<byte> line, in AccessLogEntry entry)
    {
        if (entry.BackendTime is not { } backendTime)
        {
            line.Write("- - - - "u8);
            return;
        }

        WriteText(line, entry.Endpoint, " "u8);
        WriteValue(line, entry.BackendBytes, " "u8);
        WriteSeconds(line, backendTime, " "u8);
        if (entry.BackendStatus != 0)
            WriteValue(line, entry.BackendStatus, " "u8);
        else if (entry.Status is 502 or 504)
            WriteValue(line, entry.Status, " "u8);
        else
            line.Write("- "u8);
    }

    private static void WriteUpstreamName(IBufferWriter<byte> line, BackendId? backend)
    {
        // Kubernetes and DNS limit the parts of the text to a few hundred characters.
        Span<char> buffer = stackalloc char[backend?.Text.Length ?? 0];
        WriteText(line, backend is null ? [] : AccessLogNames.FormatUpstream(backend, buffer), []);
    }

    /// <summary>Unlike a header, the name of a user can contain any character, so its UTF-8 bytes are logged.</summary>
    private static void WriteUser(IBufferWriter<byte> line, string? user)
    {
        if (user is not null && !Ascii.IsValid(user))
            user = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(user));
        WriteText(line, user, " "u8);
    }

    /// <summary>Writes a text with nginx's <c>escape=default</c>, or a hyphen if it is empty.</summary>
    /// <param name="allowsSpaces">Whether the text fills its quotes. Elsewhere, a space would start a field.</param>
    private static void WriteText(
        IBufferWriter<byte> line, ReadOnlySpan<char> text, ReadOnlySpan<byte> suffix, bool allowsSpaces = false,
        int maxLength = AccessLog.MaxTextLength)
    {
        text = text.IsEmpty ? "-" : text[..Math.Min(text.Length, maxLength)];
        var output = line.GetSpan(EscapeLength * text.Length);
        var length = 0;
        foreach (var character in text)
        {
            if (character is (> ' ' and <= '~' and not ('"' or '\\')) || (character == ' ' && allowsSpaces))
            {
                output[length++] = (byte)character;
                continue;
            }

            "\\x"u8.CopyTo(output[length..]);
            ((byte)character).TryFormat(output[(length + 2)..], out _, "X2", CultureInfo.InvariantCulture);
            length += EscapeLength;
        }

        line.Advance(length);
        line.Write(suffix);
    }

    private static void WriteSeconds(IBufferWriter<byte> line, TimeSpan duration, ReadOnlySpan<byte> suffix)
    {
        WriteValue(line, duration.Ticks / TimeSpan.TicksPerSecond, "."u8);
        WriteValue(line, duration.Milliseconds, suffix, "D3");
    }

    private static void WriteValue<T>(IBufferWriter<byte> line, T value, ReadOnlySpan<byte> suffix, string format = "")
        where T : IUtf8SpanFormattable
    {
        value.TryFormat(line.GetSpan(MaxValueBytes), out var length, format, CultureInfo.InvariantCulture);
        line.Advance(length);
        line.Write(suffix);
    }
}
