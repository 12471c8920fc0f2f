using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Clarion.Api.Core;

namespace Clarion.Translation.Inputs;

/// <summary>The result of looking up a Secret or ConfigMap by name.</summary>
public sealed class ObjectContent
{
    private ObjectContent(IReadOnlyDictionary<string, string>? entries, string? error)
    {
        Entries = entries;
        Error = error;
        Size = entries?.Sum(entry => (long)entry.Key.Length + entry.Value.Length) ?? 0;
    }

    public static ObjectContent NotFound { get; } = new(null, null);

    /// <summary>The result until the controller has fetched the object.</summary>
    public static ObjectContent Pending { get; } = new(null, null);

    /// <summary>The result for a tool that may not read the object. The content is assumed to be valid.</summary>
    public static ObjectContent Unknown { get; } = new(null, null);

    /// <summary>The entries as text, or null if the object is not available.</summary>
    public IReadOnlyDictionary<string, string>? Entries { get; }

    /// <summary>The reason why the object cannot be read, or null.</summary>
    public string? Error { get; }

    /// <summary>The number of characters in all keys and values.</summary>
    public long Size { get; }

    /// <summary>The UID of a Secret that is available, or null.</summary>
    internal string? Uid { get; private init; }

    /// <summary>The values that are not UTF-8, and that <see cref="Entries"/> therefore cannot represent.</summary>
    private Dictionary<string, byte[]> BinaryEntries { get; init; } = [];

    public static ObjectContent FromError(string error) => new(null, error);

    public static ObjectContent FromConfigMap(ConfigMap configMap)
    {
        ArgumentNullException.ThrowIfNull(configMap);
        return new ObjectContent(configMap.Data ?? ImmutableDictionary<string, string>.Empty, null);
    }

    public static ObjectContent FromSecret(Secret secret)
    {
        ArgumentNullException.ThrowIfNull(secret);
        var entries = new Dictionary<string, string>(StringComparer.Ordinal);
        var binaryEntries = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var (key, value) in secret.Data ?? ImmutableDictionary<string, string>.Empty)
        {
            if (!Base64.IsValid(value))
                return FromError($"the value of key \"{key}\" is not base64");
            var bytes = Convert.FromBase64String(value ?? "");
            entries.Add(key, Encoding.UTF8.GetString(bytes));
            if (!Utf8.IsValid(bytes))
                binaryEntries.Add(key, bytes);
        }

        return new ObjectContent(entries, null) { Uid = secret.Metadata.Uid, BinaryEntries = binaryEntries };
    }

    /// <summary>Returns whether two results lead to the same translation.</summary>
    public bool IsEquivalentTo(ObjectContent other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (Entries is null || other.Entries is null)
            return this == other || (Error is not null && Error == other.Error);
        return Uid == other.Uid && Entries.Count == other.Entries.Count
            && Entries.All(entry => other.Entries.GetValueOrDefault(entry.Key) == entry.Value)
            && BinaryEntries.Keys.Concat(other.BinaryEntries.Keys)
                .All(key => GetBytes(key).AsSpan().SequenceEqual(other.GetBytes(key)));
    }

    /// <summary>Returns the exact value of one of the <see cref="Entries"/>. The caller must not change it.</summary>
    internal byte[] GetBytes(string key) =>
        BinaryEntries.GetValueOrDefault(key) ?? Encoding.UTF8.GetBytes(Entries![key]);
}
