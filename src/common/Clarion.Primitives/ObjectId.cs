namespace Clarion.Primitives;

/// <summary>Identifies the object that a <see cref="Diagnostic"/> is about. The default identifies none.</summary>
public readonly record struct ObjectId
{
    private readonly string? kind;
    private readonly string? ns;
    private readonly string? name;

    /// <summary>Identifies an object that is cluster-scoped, or whose namespace is implied.</summary>
    public ObjectId(string kind, string name)
        : this(kind, "", name)
    {
    }

    /// <summary>Identifies an object. Each part can be empty.</summary>
    public ObjectId(string kind, string @namespace, string name)
    {
        // Empty parts are stored as null, so that an identifier without parts equals the default value.
        this.kind = kind is "" ? null : kind;
        ns = @namespace is "" ? null : @namespace;
        this.name = name is "" ? null : name;
    }

    /// <summary>The Kubernetes kind, such as <c>Service</c>.</summary>
    public string Kind => kind ?? "";

    public string Namespace => ns ?? "";

    public string Name => name ?? "";

    public bool IsEmpty => this == default;

    /// <summary>Parses <c>KIND/NAMESPACE/NAME</c>, in which each part can be empty.</summary>
    /// <returns>The identifier, or the default if the text has another format.</returns>
    public static ObjectId Parse(string? text) =>
        text?.Split('/', 3) is [var kind, var ns, var name] ? new ObjectId(kind, ns, name) : default;

    /// <summary>Returns <c>KIND/NAMESPACE/NAME</c> without the parts that are empty.</summary>
    public override string ToString() => string.Join('/', new[] { kind, ns, name }.OfType<string>());
}
