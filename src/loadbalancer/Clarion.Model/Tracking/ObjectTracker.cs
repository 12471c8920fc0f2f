using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Tracking;

/// <summary>Tracks the objects of one resource type and parses only those that changed.</summary>
/// <param name="serializeSpec">Serializes an object's spec to JSON for change detection.</param>
internal sealed class ObjectTracker<TObject, TValue>(
    Func<TObject, Parsed<TValue>> parse, Func<TObject, byte[]> serializeSpec)
    where TObject : IObject
    where TValue : class
{
    private readonly Dictionary<string, TrackedObject<TObject, TValue>> objects = new(StringComparer.Ordinal);

    /// <summary>
    /// Gets the objects ordered by creation time, then by name. If two objects conflict, the later one is rejected.
    /// </summary>
    public IEnumerable<TrackedObject<TObject, TValue>> OldestFirst => objects.Values
        .OrderBy(tracked => tracked.Current.Metadata.CreationTimestamp ?? DateTimeOffset.MaxValue)
        .ThenBy(tracked => tracked.Current.Metadata.Name, StringComparer.Ordinal);

    /// <summary>Replaces the tracked objects. Returns false if nothing relevant changed.</summary>
    public bool Update(IReadOnlyCollection<TObject> items)
    {
        var names = items.Select(item => item.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var hasChanged = false;
        foreach (var name in objects.Keys.Where(name => !names.Contains(name)).ToList())
            hasChanged |= objects.Remove(name);
        foreach (var item in items)
            hasChanged |= AddOrUpdate(item);
        return hasChanged;
    }

    private bool AddOrUpdate(TObject item)
    {
        if (!objects.TryGetValue(item.Metadata.Name, out var tracked)
            || tracked.Current.Metadata.Uid != item.Metadata.Uid)
        {
            objects[item.Metadata.Name] = new TrackedObject<TObject, TValue>(item, parse(item));
            return true;
        }

        var hasChanged = !HasSameContent(tracked.Current, item);
        tracked.Current = item;
        if (hasChanged)
            tracked.Parsed = parse(item);
        return hasChanged;
    }

    /// <summary>
    /// Compares two versions by content. Generation and resourceVersion are unreliable, because an API server restored
    /// from a backup reuses them.
    /// </summary>
    private bool HasSameContent(TObject left, TObject right) =>
        left.Metadata.Unreadable == right.Metadata.Unreadable
        && LabelSet.From(left.Metadata.Labels).Equals(LabelSet.From(right.Metadata.Labels))
        && Annotations.GetClarionAnnotations(left.Metadata).SequenceEqual(
            Annotations.GetClarionAnnotations(right.Metadata))
        && serializeSpec(left).AsSpan().SequenceEqual(serializeSpec(right));
}
