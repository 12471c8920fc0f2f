using System.Globalization;

namespace Clarion.Primitives;

/// <summary>
/// The kernel's index of a network interface (<c>ifindex</c>), which is unique within a network namespace.
/// </summary>
/// <param name="Value">The index, a positive number.</param>
public readonly record struct InterfaceIndex(int Value) : IComparable<InterfaceIndex>
{
    public int CompareTo(InterfaceIndex other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
