using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>
/// Simulates watch events for informers. The changes to one object stay in order, and the changes to different objects
/// are interleaved at random.
/// </summary>
internal sealed class InformerScript(Random random)
{
    private readonly List<Queue<Action>> changes = [];
    private readonly List<Action> syncCompletions = [];

    /// <summary>Adds an informer. Its initial sync finishes when <see cref="CompleteInitialSync"/> is called.</summary>
    /// <param name="informer">The informer to populate. The script writes to its cache and never runs it.</param>
    /// <param name="finalObjects">The objects in their final state.</param>
    /// <param name="earlierObjects">Earlier states of the objects, and objects that are later deleted.</param>
    public void Add<T>(Informer<T> informer, IEnumerable<T> finalObjects, IEnumerable<T>? earlierObjects = null)
        where T : class, IObject
    {
        var cache = informer.Cache;
        cache.BeginRelist();
        syncCompletions.Add(cache.CompleteRelist);
        var finalByKey = finalObjects.ToDictionary(item => item.Metadata.Key);
        var earlierByKey = (earlierObjects ?? []).ToDictionary(item => item.Metadata.Key);
        foreach (var key in finalByKey.Keys.Union(earlierByKey.Keys))
        {
            var steps = new Queue<Action>();
            if (earlierByKey.TryGetValue(key, out var earlier))
                steps.Enqueue(() => cache.Put(earlier));
            steps.Enqueue(finalByKey.TryGetValue(key, out var item) ? () => cache.Put(item) : () => cache.Remove(key));
            changes.Add(steps);
        }
    }

    /// <summary>Delivers up to the given number of changes.</summary>
    /// <returns>Whether more changes remain.</returns>
    public bool Deliver(int count)
    {
        for (; count > 0 && changes.Count > 0; count--)
        {
            var objectChanges = changes[random.Next(changes.Count)];
            objectChanges.Dequeue()();
            if (objectChanges.Count == 0)
                changes.Remove(objectChanges);
        }

        return changes.Count > 0;
    }

    /// <summary>Completes the initial sync of every informer. Any remaining changes arrive after the sync.</summary>
    public void CompleteInitialSync() => syncCompletions.ForEach(complete => complete());
}
