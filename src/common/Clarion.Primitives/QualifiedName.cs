namespace Clarion.Primitives;

/// <summary>
/// Reads the name that the proxies use for an object: <c>NAMESPACE/NAME</c>, optionally followed by <c>(KIND)</c>. A
/// part that the text lacks is empty. No property allocates.
/// </summary>
public readonly struct QualifiedName(string text)
{
    private const string KindPrefix = " (";

    public ReadOnlySpan<char> Namespace => text.AsSpan(0, Math.Max(text.IndexOf('/', StringComparison.Ordinal), 0));

    public ReadOnlySpan<char> Name => WithoutKind[(WithoutKind.IndexOf('/') + 1)..];

    public ReadOnlySpan<char> Kind => KindIndex < 0 ? [] : text.AsSpan()[(KindIndex + KindPrefix.Length)..^1];

    /// <summary>The NAMESPACE/NAME.</summary>
    public ReadOnlySpan<char> WithoutKind => KindIndex < 0 ? text : text.AsSpan(0, KindIndex);

    private int KindIndex => text.EndsWith(')') ? text.LastIndexOf(KindPrefix, StringComparison.Ordinal) : -1;

    /// <summary>Appends a kind to a name. The result never equals the name of a Kubernetes object.</summary>
    public static string AddKind(string name, string kind) => $"{name}{KindPrefix}{kind})";

    /// <summary>Returns the object of a kind that has this namespace and name.</summary>
    public ObjectId ToObjectId(string kind) => new(kind, Namespace.ToString(), Name.ToString());
}
