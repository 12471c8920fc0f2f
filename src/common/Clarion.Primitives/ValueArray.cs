using System.Collections;
using System.Runtime.CompilerServices;

namespace Clarion.Primitives;

/// <summary>
/// An immutable array that is equal to any other array with the same elements in the same order. A record that uses it
/// instead of <see cref="ImmutableArray{T}"/> can keep the equality that the compiler generates, which covers every
/// field. The default value is empty.
/// </summary>
[CollectionBuilder(typeof(ValueArray), nameof(ValueArray.Create))]
public readonly struct ValueArray<T>(ImmutableArray<T> items) : IReadOnlyList<T>, IEquatable<ValueArray<T>>
{
    public int Length => AsSpan().Length;

    public bool IsEmpty => AsSpan().IsEmpty;

    int IReadOnlyCollection<T>.Count => Length;

    public T this[int index] => items[index];

    public static implicit operator ValueArray<T>(ImmutableArray<T> items) => new(items);

    public static implicit operator ImmutableArray<T>(ValueArray<T> array) => array.ToImmutableArray();

    public static bool operator ==(ValueArray<T> left, ValueArray<T> right) => left.Equals(right);

    public static bool operator !=(ValueArray<T> left, ValueArray<T> right) => !left.Equals(right);

    public ReadOnlySpan<T> AsSpan() => items.AsSpan();

    /// <summary>Returns the underlying array, without copying it.</summary>
    public ImmutableArray<T> ToImmutableArray() => items.IsDefault ? [] : items;

    /// <summary>Returns the position of the first equal element, or -1.</summary>
    public int IndexOf(T item) => ToImmutableArray().IndexOf(item);

    public bool Contains(T item) => IndexOf(item) >= 0;

    public ImmutableArray<T>.Enumerator GetEnumerator() => ToImmutableArray().GetEnumerator();

    public bool Equals(ValueArray<T> other) => AsSpan().SequenceEqual(other.AsSpan());

    public override bool Equals(object? obj) => obj is ValueArray<T> other && Equals(other);

    public override int GetHashCode()
    {
        var hash = 0;
        foreach (var item in AsSpan())
            hash = unchecked((hash * 31) + (item is null ? 0 : EqualityComparer<T>.Default.GetHashCode(item)));
        return hash;
    }

    public override string ToString() => $"[{string.Join(", ", this)}]";

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => ((IEnumerable<T>)ToImmutableArray()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<T>)this).GetEnumerator();
}

/// <summary>Lets collection expressions create a <see cref="ValueArray{T}"/>.</summary>
public static class ValueArray
{
    public static ValueArray<T> Create<T>(ReadOnlySpan<T> items) => new(ImmutableArray.Create(items));
}
