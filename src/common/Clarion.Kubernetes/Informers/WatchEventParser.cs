using System.Buffers;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Kubernetes.Informers;

/// <summary>Parses one line of a watch stream directly from the receive buffers.</summary>
internal static class WatchEventParser
{
    /// <summary>Parses a line. Returns false if it is not valid JSON or not a watch event.</summary>
    public static bool TryParse<T>(
        in ReadOnlySequence<byte> line, ObjectKind<T> kind, ApiOperation operation, out WatchEvent<T> watchEvent)
        where T : class, IObject
    {
        watchEvent = default;
        try
        {
            var reader = new Utf8JsonReader(line);
            switch (FindObject(ref reader))
            {
                case "ADDED" or "MODIFIED":
                    var changed = ObjectReader.Read(ref reader, kind);
                    watchEvent = new WatchEvent<T>(changed?.Metadata.ResourceVersion ?? "") { Changed = changed };
                    return true;
                case "DELETED":
                    var deleted = ObjectReader.Read(ref reader, kind);
                    watchEvent = new WatchEvent<T>(deleted?.Metadata.ResourceVersion ?? "") { Deleted = deleted };
                    return true;
                case "BOOKMARK":
                    watchEvent = ReadBookmark<T>(ref reader);
                    return true;
                case "ERROR":
                    var status = JsonSerializer.Deserialize(ref reader, ApiJson.Default.Status) ?? new Status();
                    var error = ErrorReader.FromStatus(operation, status, status.Code ?? 0);
                    watchEvent = new WatchEvent<T>("") { Error = error };
                    return true;
                default:
                    return false;
            }
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>
    /// Finds the event's <c>type</c> and <c>object</c>, in either order, and positions the reader at the start of the
    /// object.
    /// </summary>
    /// <returns>The event type, or null if either property is missing.</returns>
    private static string? FindObject(ref Utf8JsonReader reader)
    {
        string? type = null;
        Utf8JsonReader readerAtObject = default;
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            return null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isType = reader.ValueTextEquals("type"u8);
            var isObject = reader.ValueTextEquals("object"u8);
            reader.Read();
            if (isType && reader.TokenType == JsonTokenType.String)
                type = reader.GetString();
            if (isObject && reader.TokenType == JsonTokenType.StartObject)
                readerAtObject = reader;
            if (type is not null && readerAtObject.TokenType == JsonTokenType.StartObject)
            {
                reader = readerAtObject;
                return type;
            }

            reader.Skip();
        }

        return null;
    }

    private static WatchEvent<T> ReadBookmark<T>(ref Utf8JsonReader reader)
        where T : class, IObject
    {
        using var document = JsonDocument.ParseValue(ref reader);
        var metadata = document.RootElement.GetProperty("metadata");
        var isInitialEventsEnd = metadata.TryGetProperty("annotations", out var annotations)
            && annotations.TryGetProperty("k8s.io/initial-events-end", out var end)
            && end.ValueEquals("true"u8);
        var resourceVersion = metadata.GetProperty("resourceVersion").GetString() ?? "";
        return new WatchEvent<T>(resourceVersion) { IsInitialEventsEnd = isInitialEventsEnd };
    }
}

/// <summary>
/// One event of a watch. At most one of <see cref="Changed"/>, <see cref="Deleted"/>, <see cref="Error"/> and
/// <see cref="IsInitialEventsEnd"/> is set.
/// </summary>
/// <param name="ResourceVersion">
/// The resourceVersion at which to resume after this event, or an empty string if the event has none.
/// </param>
internal readonly record struct WatchEvent<T>(string ResourceVersion)
    where T : class, IObject
{
    /// <summary>Gets the object of an ADDED or MODIFIED event.</summary>
    public T? Changed { get; init; }

    /// <summary>
    /// Gets the object of a DELETED event. The object was deleted or no longer matches the selectors.
    /// </summary>
    public T? Deleted { get; init; }

    /// <summary>Gets the error of an ERROR event, which ends the watch.</summary>
    public ApiError? Error { get; init; }

    /// <summary>Gets whether this is the BOOKMARK event that ends the initial events of a streaming list.</summary>
    public bool IsInitialEventsEnd { get; init; }
}
