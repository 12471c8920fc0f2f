using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>
/// What a watch would bring to informers, without one: the changes of an object in their order, those of different
/// objects in any.
/// </summary>
internal sealed class InformerScript(Random random)
{
    private readonly List<Queue<Action>> changes = [];
    private readonly List<Action> ends = [];

    /// <summary>Adds an informer, whose first view is complete with <see cref="Complete"/>.</summary>
    /// <param name="informer">Never run.</param>
    /// <param name="present">What there is at last.</param>
    /// <param name="past">What there was of it before, or is gone.</param>
    public void Add<T>(Informer<T> informer, IEnumerable<T> present, IEnumerable<T>? past = null)
        where T : class, IObject
    {
        var cache = informer.Cache;
        cache.BeginView();
        ends.Add(cache.EndView);
        var last = present.ToDictionary(item => item.Metadata.Key);
        var before = (past ?? []).ToDictionary(item => item.Metadata.Key);
        foreach (var key in last.Keys.Union(before.Keys))
        {
            var steps = new Queue<Action>();
            if (before.TryGetValue(key, out var earlier))
                steps.Enqueue(() => cache.Put(earlier));
            steps.Enqueue(last.TryGetValue(key, out var item) ? () => cache.Put(item) : () => cache.Remove(key));
            changes.Add(steps);
        }
    }

    /// <summary>Brings so many changes, or all that are left.</summary>
    /// <returns>Whether there are more.</returns>
    public bool Bring(int count)
    {
        for (; count > 0 && changes.Count > 0; count--)
        {
            var next = changes[random.Next(changes.Count)];
            next.Dequeue()();
            if (next.Count == 0)
                changes.Remove(next);
        }

        return changes.Count > 0;
    }

    /// <summary>The first view of every informer is complete; what is left comes after it.</summary>
    public void Complete() => ends.ForEach(end => end());
}
