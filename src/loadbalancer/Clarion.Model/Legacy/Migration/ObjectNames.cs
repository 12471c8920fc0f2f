namespace Clarion.Model.Legacy.Migration;

/// <summary>
/// Maps the names in one ConfigMap section to unique Kubernetes object names. The ConfigMap allowed any text, but
/// generated names contain only lowercase letters, digits and dashes.
/// </summary>
internal sealed class ObjectNames
{
    /// <summary>The maximum length of a DNS label, which is a valid name for every resource.</summary>
    private const int MaxLength = 63;

    private readonly Dictionary<string, string> objectNamesByLegacyName = new(StringComparer.Ordinal);
    private readonly HashSet<string> usedNames = new(StringComparer.Ordinal);

    /// <summary>Returns the object name for a legacy name. Repeated calls return the same result.</summary>
    public string GetOrCreate(string name)
    {
        if (!objectNamesByLegacyName.TryGetValue(name, out var objectName))
        {
            objectName = Reserve(Sanitize(name));
            objectNamesByLegacyName[name] = objectName;
        }
        return objectName;
    }

    /// <summary>Returns a new unique object name on each call.</summary>
    public string CreateUnique(string name) => Reserve(Sanitize(name));

    private string Reserve(string baseName)
    {
        var name = baseName;
        for (var i = 2; !usedNames.Add(name); i++)
            name = $"{baseName}-{i}";
        return name;
    }

    private static string Sanitize(string name)
    {
        var sanitized = string.Concat(name.Select(character =>
            char.IsAsciiLetterOrDigit(character) ? char.ToLowerInvariant(character) : '-')).Trim('-');
        sanitized = sanitized[..Math.Min(sanitized.Length, MaxLength)].TrimEnd('-');
        return sanitized.Length > 0 ? sanitized : "unnamed";
    }
}
