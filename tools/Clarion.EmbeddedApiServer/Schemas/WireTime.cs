using System.Globalization;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>
/// Parses and formats the two timestamp types in Kubernetes JSON: Time, in whole seconds, and MicroTime, with exactly
/// six fractional digits.
/// </summary>
internal static class WireTime
{
    private const string MicroTimeFormat = "yyyy-MM-dd'T'HH:mm:ss.ffffff";

    private static readonly string[] MicroTimeFormats = [MicroTimeFormat + "'Z'", MicroTimeFormat + "zzz"];

    public static bool IsValidMicroTime(string text) => DateTimeOffset.TryParseExact(
        text, MicroTimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out _);

    /// <summary>Parses a Time or MicroTime. Returns null if the text is null or invalid.</summary>
    public static DateTimeOffset? ParseOrNull(string? text) => text is not null && DateTimeOffset.TryParse(
        text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    /// <summary>
    /// Formats a timestamp as the API server does. Returns null if the text is not a timestamp or the format is not a
    /// timestamp format.
    /// </summary>
    /// <param name="text">A string that has passed schema validation.</param>
    /// <param name="format">The schema format: date-time, date-time-micro or any other format.</param>
    public static string? Normalize(string? text, string? format) => (format, ParseOrNull(text)) switch
    {
        ("date-time", { } time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        ("date-time-micro", { } time) =>
            time.UtcDateTime.ToString(MicroTimeFormat + "'Z'", CultureInfo.InvariantCulture),
        _ => null,
    };
}
