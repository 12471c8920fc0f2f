using System.Runtime.InteropServices;

namespace Clarion.Primitives;

/// <summary>
/// An ordered list of the actions that an I/O-free state machine requests. The loop that owns the state machine also
/// owns the outbox: it passes the outbox in, performs the actions, and clears it before the next input.
/// </summary>
public sealed class Outbox<T>
{
    private readonly List<T> items = [];

    /// <summary>
    /// The items added since the last <see cref="Clear"/>. The span is valid until the outbox is next modified.
    /// </summary>
    public ReadOnlySpan<T> Items => CollectionsMarshal.AsSpan(items);

    public int Count => items.Count;

    public void Add(T item) => items.Add(item);

    public void Clear() => items.Clear();
}
