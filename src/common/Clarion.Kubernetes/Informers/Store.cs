using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Meta;
using Bucket = System.Collections.Immutable.ImmutableSortedDictionary<
    Clarion.Api.Meta.ObjectKey, Clarion.Api.Meta.IObject>;

namespace Clarion.Kubernetes.Informers;

/// <summary>An immutable snapshot of an informer's objects and indexes.</summary>
/// <remarks>
/// The collections hold <see cref="IObject"/> instead of <typeparamref name="T"/>. Otherwise, Native AOT would generate
/// their type data for every resource, and every process would keep all of it in memory.
/// </remarks>
public sealed class Store<T>
    where T : class, IObject
{
    internal static readonly Store<T> Empty = new([], [], []);

    private readonly ImmutableDictionary<ObjectKey, IObject> objects;
    private readonly ImmutableArray<(string Name, Func<IObject, string?> GetValue)> indexers;
    private readonly ImmutableDictionary<(string Index, string Value), Bucket> buckets;

    private Store(
        ImmutableDictionary<ObjectKey, IObject> objects,
        ImmutableArray<(string Name, Func<IObject, string?> GetValue)> indexers,
        ImmutableDictionary<(string Index, string Value), Bucket> buckets)
    {
        this.objects = objects;
        this.indexers = indexers;
        this.buckets = buckets;
    }

    public int Count => objects.Count;

    /// <summary>Gets all objects in unspecified order.</summary>
    public IEnumerable<T> Objects => objects.Values.Cast<T>();

    public bool TryGet(ObjectKey key, [NotNullWhen(true)] out T? value)
    {
        value = (T?)objects.GetValueOrDefault(key);
        return value is not null;
    }

    /// <summary>Returns the objects that have a given index value, in key order.</summary>
    /// <param name="index">The name that was passed to <see cref="Informer{T}.AddIndex"/>.</param>
    public IEnumerable<T> Find(string index, string value) =>
        buckets.GetValueOrDefault((index, value), Bucket.Empty).Values.Cast<T>();

    /// <summary>Returns a copy with an additional index. Only objects added afterward are indexed.</summary>
    internal Store<T> WithIndex(string name, Func<T, string?> getValue) =>
        new Store<T>(objects, indexers.Add((name, item => getValue((T)item))), buckets);

    /// <summary>
    /// Returns a copy in which one object is added (<c>before</c> is null), replaced or removed (<c>after</c> is null).
    /// </summary>
    internal Store<T> WithChange(ObjectKey key, T? before, T? after)
    {
        var newBuckets = buckets;
        foreach (var (name, getValue) in indexers)
        {
            var oldValue = before is null ? null : getValue(before);
            var newValue = after is null ? null : getValue(after);
            if (oldValue is not null && oldValue != newValue)
            {
                var remaining = newBuckets[(name, oldValue)].Remove(key);
                newBuckets = remaining.IsEmpty
                    ? newBuckets.Remove((name, oldValue))
                    : newBuckets.SetItem((name, oldValue), remaining);
            }

            if (newValue is not null)
            {
                var bucket = newBuckets.GetValueOrDefault((name, newValue), Bucket.Empty);
                newBuckets = newBuckets.SetItem((name, newValue), bucket.SetItem(key, after!));
            }
        }

        return new Store<T>(after is null ? objects.Remove(key) : objects.SetItem(key, after), indexers, newBuckets);
    }
}
