using System.Runtime.CompilerServices;

namespace Clarion.Primitives;

/// <summary>
/// Wraps an object so that it is equal only to itself. A record uses it for a field whose contents are too large to
/// compare.
/// </summary>
public readonly struct ByReference<T>(T value) : IEquatable<ByReference<T>>
    where T : class?
{
    public T Value { get; } = value;

    public static bool operator ==(ByReference<T> left, ByReference<T> right) => left.Equals(right);

    public static bool operator !=(ByReference<T> left, ByReference<T> right) => !left.Equals(right);

    public bool Equals(ByReference<T> other) => ReferenceEquals(Value, other.Value);

    public override bool Equals(object? obj) => obj is ByReference<T> other && Equals(other);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(Value);
}
