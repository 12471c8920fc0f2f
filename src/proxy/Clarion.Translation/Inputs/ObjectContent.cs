using System.Buffers.Text;
using System.Text;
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
        foreach (var (key, value) in secret.Data ?? ImmutableDictionary<string, string>.Empty)
        {
            if (!Base64.IsValid(value))
                return FromError($"the value of key \"{key}\" is not base64");
            entries.Add(key, Encoding.UTF8.GetString(Convert.FromBase64String(value ?? "")));
        }

        return new ObjectContent(entries, null);
    }

    /// <summary>Returns whether two results lead to the same translation.</summary>
    public bool IsEquivalentTo(ObjectContent other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (Entries is null || other.Entries is null)
            return this == other || (Error is not null && Error == other.Error);
        return Entries.Count == other.Entries.Count
            && Entries.All(entry => other.Entries.GetValueOrDefault(entry.Key) == entry.Value);
    }
}
