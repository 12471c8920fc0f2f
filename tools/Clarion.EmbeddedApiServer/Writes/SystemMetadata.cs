using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>Maintains the metadata fields that only the server sets.</summary>
internal static class SystemMetadata
{
    // Use the same field order as kube-apiserver, because kubectl displays fields in the order received.
    private static readonly string[] FieldOrder =
    [
        "name", "generateName", "namespace", "uid", "resourceVersion", "generation", "creationTimestamp",
        "deletionTimestamp", "deletionGracePeriodSeconds", "labels", "annotations", "ownerReferences", "finalizers",
    ];

    /// <summary>Formats a time as RFC 3339 with a precision of seconds, like all metadata timestamps.</summary>
    public static string FormatTime(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public static void Initialize(ServedKind kind, JsonObject content, DateTimeOffset now)
    {
        var metadata = content.GetOrAddMetadata();
        metadata["uid"] = GenerateUid();
        metadata["creationTimestamp"] = FormatTime(now);
        if (kind.HasGeneration)
            metadata["generation"] = 1;
    }

    /// <summary>
    /// Copies the resourceVersion from the stored object and increments the generation if the update requires it.
    /// </summary>
    public static void Update(ServedKind kind, JsonObject stored, JsonObject updated)
    {
        updated.GetOrAddMetadata().CopyFrom(stored.GetOrAddMetadata(), "resourceVersion");
        if (kind.HasGeneration)
            updated.GetOrAddMetadata()["generation"] =
                GetGeneration(stored) + (ObjectAdmission.ChangesGeneration(kind, stored, updated) ? 1 : 0);
    }

    public static void MarkDeleted(ServedKind kind, JsonObject content, DateTimeOffset deletionTime, int graceSeconds)
    {
        var metadata = content.GetOrAddMetadata();
        metadata["deletionTimestamp"] = FormatTime(deletionTime);
        metadata["deletionGracePeriodSeconds"] = graceSeconds;
        if (kind.HasGeneration)
            metadata["generation"] = GetGeneration(content) + 1;
    }

    /// <summary>
    /// Moves <c>kind</c>, <c>apiVersion</c> and <c>metadata</c> to the front, and sorts the metadata fields into their
    /// standard order.
    /// </summary>
    public static void SortFields(JsonObject content)
    {
        MoveToFront(content.GetOrAddMetadata(), FieldOrder);
        MoveToFront(content, ["kind", "apiVersion", "metadata"]);
    }

    private static void MoveToFront(JsonObject fields, string[] names)
    {
        var otherNames = fields.Select(field => field.Key).Except(names);
        var orderedFields = names.Where(fields.ContainsKey).Concat(otherNames)
            .Select(name => KeyValuePair.Create(name, fields[name])).ToList();
        fields.Clear();
        foreach (var (name, value) in orderedFields)
            fields.Add(name, value);
    }

    public static IReadOnlyList<string> GetFinalizers(JsonObject content) =>
        [.. content.GetOrAddMetadata().GetArray("finalizers").EnumerateStrings()];

    /// <summary>
    /// Returns whether finalizers block the removal of an object. A Namespace also has finalizers in its spec.
    /// </summary>
    public static bool HasFinalizers(ServedKind kind, JsonObject content) => GetFinalizers(content).Count > 0
        || (kind == CoreKinds.Namespace && content.GetObject("spec").GetArray("finalizers") is { Count: > 0 });

    private static long GetGeneration(JsonObject content) => content.GetOrAddMetadata().GetInt64("generation") ?? 1;

    private const string NameSuffixAlphabet = "bcdfghjklmnpqrstvwxz2456789";
    private const int SuffixLength = 5;
    private const int MaxPrefixLength = 58;

    /// <summary>Generates a name from a <c>metadata.generateName</c> prefix and five random characters.</summary>
    public static string GenerateName(string prefix) =>
        prefix[..Math.Min(prefix.Length, MaxPrefixLength)]
            + RandomNumberGenerator.GetString(NameSuffixAlphabet, SuffixLength);

    /// <summary>Generates a version 4 UUID (RFC 9562).</summary>
    private static string GenerateUid()
    {
        Span<byte> bytes = stackalloc byte[16];
        RandomNumberGenerator.Fill(bytes);
        bytes[6] = (byte)((bytes[6] & 0x0f) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3f) | 0x80);
        return new Guid(bytes, bigEndian: true).ToString();
    }
}
