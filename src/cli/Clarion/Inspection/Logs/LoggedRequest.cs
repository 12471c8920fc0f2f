using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Inspection.Logs;

/// <summary>
/// A request or a connection in a proxy's access log. The properties have the names of the JSON format, and are null if
/// the line lacks them. Every text can come from a client.
/// </summary>
/// <remarks>The properties have setters, because the serializer is much slower with init-only properties.</remarks>
internal sealed class LoggedRequest
{
    /// <summary>The time at which the request ended.</summary>
    [JsonPropertyName("ts")]
    [JsonConverter(typeof(LogTimeConverter))]
    public DateTimeOffset Time { get; set; }

    /// <summary>The name of the proxy's pod. The reader adds it.</summary>
    public string? Proxy { get; set; }

    /// <summary><c>Request</c> or <c>Connection</c>.</summary>
    [JsonPropertyName("msg")]
    public string? Kind { get; set; }

    public string? Method { get; set; }

    /// <summary>The Host header, which can have a port, or the server name of a TLS connection.</summary>
    public string? Host { get; set; }

    public string? Target { get; set; }

    public string? Protocol { get; set; }

    public int? Status { get; set; }

    public long? Micros { get; set; }

    public string? Client { get; set; }

    public string? User { get; set; }

    public string? UserAgent { get; set; }

    public string? Referer { get; set; }

    public long? BytesIn { get; set; }

    public long? BytesOut { get; set; }

    /// <summary>A <see cref="BackendId"/>, or the upstream name of ingress-nginx's format.</summary>
    public string? Backend { get; set; }

    /// <summary>The address of the backend's endpoint.</summary>
    public string? Pod { get; set; }

    public int? BackendStatus { get; set; }

    public long? BackendMicros { get; set; }

    public long? LoginMicros { get; set; }

    public int? Retries { get; set; }

    public string? Route { get; set; }

    public int? Rule { get; set; }

    public string? Reason { get; set; }

    public string? Cause { get; set; }

    public string? RequestId { get; set; }

    /// <summary>Whether the response was cut off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Incomplete { get; set; }

    /// <summary>Whether the status is 5xx, or a failure of the backend has cut the response off.</summary>
    internal bool HasFailed => Status >= 500 || (Incomplete && Cause is not null);

    /// <summary>The level of the line, which is the same for all requests.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
    public string? Level { get; set; }

    /// <summary>The event ID of the line, which follows from <see cref="Kind"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
    public int Id { get; set; }

    /// <summary>The remaining fields, which only JSON and YAML output show. A newer proxy can add some.</summary>
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? OtherFields { get; set; }

    /// <summary>Whether the line has ingress-nginx's format, which lacks the host.</summary>
    [JsonIgnore]
    public bool HasNginxFormat { get; set; }

    /// <summary>The target without its query.</summary>
    [JsonIgnore]
    public string? Path => Target?.IndexOf('?', StringComparison.Ordinal) is >= 0 and var end ? Target[..end] : Target;

    /// <summary>The host in lowercase, without a port and a final dot.</summary>
    [JsonIgnore]
    public string? Hostname
    {
        get
        {
            if (Host is null)
                return null;
            var colon = Host.LastIndexOf(':');
            return (colon > Host.LastIndexOf(']') ? Host[..colon] : Host).TrimEnd('.').ToLowerInvariant();
        }
    }
}

/// <summary>Writes a time as the proxy does, with a fixed length, so that the text sorts correctly.</summary>
internal sealed class LogTimeConverter : JsonConverter<DateTimeOffset>
{
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDateTimeOffset();

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteStringValue(
            value.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LoggedRequest))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class LoggedRequestJson : JsonSerializerContext;
