using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Api.Meta;

/// <summary>
/// Converts Kubernetes timestamps. The API server accepts some timestamps that .NET cannot represent, such as those in
/// year 0. They are read as null, so that a bad timestamp does not make the whole object unreadable.
/// </summary>
/// <param name="format">The format string for writing a timestamp in UTC.</param>
public abstract class TimeConverter(string format) : JsonConverter<DateTimeOffset?>
{
    public override DateTimeOffset? Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.String && reader.TryGetDateTimeOffset(out var time))
            return time;
        reader.Skip();
        return null;
    }

    public override void Write(Utf8JsonWriter writer, DateTimeOffset? value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value?.UtcDateTime.ToString(format, CultureInfo.InvariantCulture));
}

/// <summary>
/// Converts meta.k8s.io/v1 Time, the usual timestamp type: RFC 3339 in whole seconds with a Z suffix.
/// </summary>
public sealed class SecondsTimeConverter() : TimeConverter("yyyy-MM-dd'T'HH:mm:ss'Z'");

/// <summary>
/// Converts meta.k8s.io/v1 MicroTime. The API server requires exactly six fractional digits. Values are written with a
/// Z suffix.
/// </summary>
public sealed class MicroTimeConverter() : TimeConverter("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'");
