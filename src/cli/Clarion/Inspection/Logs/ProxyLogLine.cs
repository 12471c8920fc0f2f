using System.Globalization;
using System.Text;
using System.Text.Json;
using Clarion.Api.Vocabulary;

namespace Clarion.Inspection.Logs;

/// <summary>The meaning of one line in a proxy's log. The default is any other message of the proxy.</summary>
/// <param name="Request">The request or the connection, or null if the line is something else.</param>
/// <param name="DroppedLines">The number of lines that the proxy reports as dropped.</param>
/// <param name="IsUnreadable">Whether the line is damaged or has an unknown format.</param>
internal readonly record struct ProxyLogLine(
    LoggedRequest? Request = null, long DroppedLines = 0, bool IsUnreadable = false)
{
    private static readonly ProxyLogLine Unreadable = new(IsUnreadable: true);

    /// <summary>Parses a line of either format. It never throws.</summary>
    /// <param name="received">The time at which the container runtime received the line.</param>
    public static ProxyLogLine Parse(ReadOnlySpan<byte> line, DateTimeOffset received)
    {
        if (line.IsEmpty)
            return default;
        if (line[0] != '{')
        {
            return NginxLineParser.Parse(Encoding.UTF8.GetString(line), received) is { } request
                ? new ProxyLogLine(request)
                : Unreadable;
        }

        try
        {
            return ParseJson(line);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return Unreadable;
        }
    }

    private static ProxyLogLine ParseJson(ReadOnlySpan<byte> line)
    {
        var reader = new Utf8JsonReader(line);
        if (!MoveToValue(ref reader, AccessLogNames.Id) || !reader.TryGetInt32(out var id))
            return Unreadable;
        if (id is AccessLogNames.RequestEventId or AccessLogNames.ConnectionEventId)
            return new ProxyLogLine(JsonSerializer.Deserialize(line, LoggedRequestJson.Default.LoggedRequest));
        if (id != AccessLogNames.DroppedEventId || !MoveToValue(ref reader, AccessLogNames.DroppedLines))
            return default;

        // The proxy's messages have their numbers as strings.
        return long.TryParse(reader.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? new ProxyLogLine(DroppedLines: count)
            : Unreadable;
    }

    private static bool MoveToValue(ref Utf8JsonReader reader, JsonEncodedText name)
    {
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals(name.EncodedUtf8Bytes))
                return reader.Read();
        }

        return false;
    }
}
