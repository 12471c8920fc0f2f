namespace Clarion.Primitives;

/// <summary>The name of a Kubernetes Node (<c>metadata.name</c>). Names are compared ordinally.</summary>
public readonly record struct NodeName(string Value) : IComparable<NodeName>
{
    public int CompareTo(NodeName other) => string.CompareOrdinal(Value, other.Value);

    public override string ToString() => Value;
}
