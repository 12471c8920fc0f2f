using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Informers;

/// <summary>All objects of an informer at one moment. Immutable.</summary>
public sealed class Store<T>
    where T : class, IObject
{
    internal static readonly Store<T> Empty = new(
        ImmutableDictionary<ObjectKey, T>.Empty,
        ImmutableDictionary<string, Func<T, string?>>.Empty,
        ImmutableDictionary<(string Index, string Value), ImmutableSortedDictionary<ObjectKey, T>>.Empty);

    private static readonly ImmutableSortedDictionary<ObjectKey, T> None =
        ImmutableSortedDictionary<ObjectKey, T>.Empty;

    private readonly ImmutableDictionary<ObjectKey, T> objects;
    private readonly ImmutableDictionary<string, Func<T, string?>> indexes;
    private readonly ImmutableDictionary<(string Index, string Value), ImmutableSortedDictionary<ObjectKey, T>> indexed;

    private Store(
        ImmutableDictionary<ObjectKey, T> objects,
        ImmutableDictionary<string, Func<T, string?>> indexes,
        ImmutableDictionary<(string Index, string Value), ImmutableSortedDictionary<ObjectKey, T>> indexed) =>
        (this.objects, this.indexes, this.indexed) = (objects, indexes, indexed);

    public int Count => objects.Count;

    /// <summary>All objects, in no order that means anything.</summary>
    public IEnumerable<T> Objects => objects.Values;

    public bool TryGet(ObjectKey key, [NotNullWhen(true)] out T? found) => objects.TryGetValue(key, out found);

    /// <summary>The objects that an index has under a value, in the order of their keys; perhaps none.</summary>
    /// <param name="index">The index' name, as given to <see cref="Informer{T}.AddIndex"/>.</param>
    public IEnumerable<T> Find(string index, string value) => indexed.GetValueOrDefault((index, value), None).Values;

    /// <summary>The store with one more index, for the objects that are put in from now on.</summary>
    internal Store<T> WithIndex(string name, Func<T, string?> valueOf) =>
        new(objects, indexes.Add(name, valueOf), indexed);

    /// <summary>The store with one object put in, replaced, or taken out: null is none.</summary>
    internal Store<T> With(ObjectKey key, T? before, T? after)
    {
        var changed = indexed;
        foreach (var (name, valueOf) in indexes)
        {
            var (from, to) = (before is null ? null : valueOf(before), after is null ? null : valueOf(after));
            if (from is not null && from != to)
            {
                var rest = changed[(name, from)].Remove(key);
                changed = rest.IsEmpty ? changed.Remove((name, from)) : changed.SetItem((name, from), rest);
            }

            if (to is not null)
                changed = changed.SetItem((name, to), changed.GetValueOrDefault((name, to), None).SetItem(key, after!));
        }

        return new(after is null ? objects.Remove(key) : objects.SetItem(key, after), indexes, changed);
    }
}
