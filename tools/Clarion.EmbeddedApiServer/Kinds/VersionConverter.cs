using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.EmbeddedApiServer.Kinds;

/// <summary>
/// Converts stored objects between API versions. The two BGPPeer versions differ only in <c>apiVersion</c>, and the two
/// Event groups differ in field names. A BGPPeer is stored in the version that the client wrote. An Event is always
/// stored as core v1.
/// </summary>
internal static class VersionConverter
{
    /// <summary>The Event fields whose names differ between the core group and <c>events.k8s.io</c>.</summary>
    private static readonly (string Core, string EventsV1)[] EventFields =
    [
        ("involvedObject", "regarding"),
        ("message", "note"),
        ("source", "deprecatedSource"),
        ("firstTimestamp", "deprecatedFirstTimestamp"),
        ("lastTimestamp", "deprecatedLastTimestamp"),
        ("count", "deprecatedCount"),
        ("reportingComponent", "reportingController"),
    ];

    private static readonly Dictionary<string, string> CoreToEventsV1Names =
        EventFields.ToDictionary(pair => pair.Core, pair => pair.EventsV1);

    private static readonly Dictionary<string, string> EventsV1ToCoreNames =
        EventFields.ToDictionary(pair => pair.EventsV1, pair => pair.Core);

    /// <summary>Converts an object to a version. Returns the same instance if no conversion is needed.</summary>
    /// <param name="kind">The requested kind and version.</param>
    /// <param name="stored">The stored object, which is not modified.</param>
    public static JsonObject ToVersion(ServedKind kind, JsonObject stored)
    {
        if ((string?)stored["apiVersion"] == kind.ApiVersion)
            return stored;
        return CopyWithRenamedFields(
            stored, kind == CoreKinds.EventsV1Event ? CoreToEventsV1Names : [], kind.ApiVersion);
    }

    /// <summary>
    /// Converts an object to its storage version. Returns the same instance if no conversion is needed.
    /// </summary>
    /// <param name="kind">The kind and version that the client wrote.</param>
    /// <param name="content">The object to convert.</param>
    public static JsonObject ToStorageVersion(ServedKind kind, JsonObject content) => kind == CoreKinds.EventsV1Event
        ? CopyWithRenamedFields(content, EventsV1ToCoreNames, CoreKinds.Event.ApiVersion)
        : content;

    /// <summary>
    /// Returns an object as UTF-8 JSON in the given version. The stored bytes are reused if no conversion is needed.
    /// </summary>
    public static ReadOnlyMemory<byte> ToUtf8(ServedKind kind, StoredObject stored, bool isMetadataOnly = false)
    {
        if (isMetadataOnly)
            return JsonText.ToUtf8(ToPartialObjectMetadata(stored));
        return stored.Kind == kind ? stored.Json : JsonText.ToUtf8(ToJsonObject(kind, stored));
    }

    public static JsonObject ToJsonObject(ServedKind kind, StoredObject stored)
    {
        var content = stored.Parse();
        return stored.Kind == kind ? content : ToVersion(kind, content);
    }

    private static JsonObject ToPartialObjectMetadata(StoredObject stored)
    {
        var content = stored.Parse();
        var metadata = content["metadata"];
        content.Remove("metadata");
        return new JsonObject()
        {
            ["kind"] = "PartialObjectMetadata", ["apiVersion"] = "meta.k8s.io/v1", ["metadata"] = metadata,
        };
    }

    private static JsonObject CopyWithRenamedFields(
        JsonObject value, Dictionary<string, string> names, string apiVersion)
    {
        var renamed = new JsonObject();
        foreach (var (name, field) in value)
            renamed[names.GetValueOrDefault(name, name)] = name == "apiVersion" ? apiVersion : field?.DeepClone();
        return renamed;
    }
}
