using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Meta;
using SortedObjects = System.Collections.Immutable.ImmutableSortedDictionary<
    Clarion.Api.Meta.ObjectKey, Clarion.Api.Meta.IObject>;

namespace Clarion.Kubernetes.Informers;

/// <summary>All objects of an informer at one moment. Immutable.</summary>
/// <remarks>
/// Its collections hold <see cref="IObject"/>: native code has hundreds of types for those of each kind, and unpacks
/// them at every start (docs/decisions/0107-native-code.md).
/// </remarks>
public sealed class Store<T>
    where T : class, IObject
{
    internal static readonly Store<T> Empty = new(
        ImmutableDictionary<ObjectKey, IObject>.Empty,
        ImmutableDictionary<string, Func<IObject, string?>>.Empty,
        ImmutableDictionary<(string Index, string Value), SortedObjects>.Empty);

    private readonly ImmutableDictionary<ObjectKey, IObject> objects;
    private readonly ImmutableDictionary<string, Func<IObject, string?>> indexes;
    private readonly ImmutableDictionary<(string Index, string Value), SortedObjects> indexed;

    private Store(
        ImmutableDictionary<ObjectKey, IObject> objects,
        ImmutableDictionary<string, Func<IObject, string?>> indexes,
        ImmutableDictionary<(string Index, string Value), SortedObjects> indexed) =>
        (this.objects, this.indexes, this.indexed) = (objects, indexes, indexed);

    public int Count => objects.Count;

    /// <summary>All objects, in no order that means anything.</summary>
    public IEnumerable<T> Objects => objects.Values.Cast<T>();

    public bool TryGet(ObjectKey key, [NotNullWhen(true)] out T? found) =>
        (found = (T?)objects.GetValueOrDefault(key)) is not null;

    /// <summary>The objects that an index has under a value, in the order of their keys; perhaps none.</summary>
    /// <param name="index">The index' name, as given to <see cref="Informer{T}.AddIndex"/>.</param>
    public IEnumerable<T> Find(string index, string value) =>
        indexed.GetValueOrDefault((index, value), SortedObjects.Empty).Values.Cast<T>();

    /// <summary>The store with one more index, for the objects that are put in from now on.</summary>
    internal Store<T> WithIndex(string name, Func<T, string?> valueOf) =>
        new(objects, indexes.Add(name, target => valueOf((T)target)), indexed);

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
            {
                var others = changed.GetValueOrDefault((name, to), SortedObjects.Empty);
                changed = changed.SetItem((name, to), others.SetItem(key, after!));
            }
        }

        return new(after is null ? objects.Remove(key) : objects.SetItem(key, after), indexes, changed);
    }
}
