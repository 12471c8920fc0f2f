namespace Clarion.Translation.Caching;

/// <summary>
/// Runs a sequence of pure steps, and repeats only the calls whose inputs have changed. It is the translation's only
/// cache. An instance is not thread-safe.
/// </summary>
/// <remarks>
/// <para>The results of a step form a <see cref="Table{TKey, TValue}"/>. While a step computes the value for one key,
/// the cache records which entries of other tables it reads, including missing ones. A change to one of those entries
/// causes the call to be repeated. If the new value equals the old one, the change goes no further.</para>
/// <para>A step must read only tables that were created before it, and nothing else that can change. Its value must
/// be immutable, and must not defer a read, as an unevaluated LINQ query does.</para>
/// </remarks>
internal sealed class StepCache
{
    /// <summary>Updates the outdated entries of each step, in the order of their creation.</summary>
    private readonly List<Action> steps = [];

    /// <summary>The entries that may have no reader anymore.</summary>
    private Stack<CacheEntry> releaseCandidates = [];

    /// <summary>The entries that the running step has read, or null if no step is running.</summary>
    private HashSet<CacheEntry>? reads;

    /// <summary>Creates a step that computes a value for each value of a table.</summary>
    /// <param name="compute">Returns the value, or null to leave out the key.</param>
    public Table<TKey, TValue> ForEach<TKey, TSource, TValue>(
        Table<TKey, TSource> source, Func<TKey, TSource, TValue?> compute)
        where TKey : notnull
        where TSource : class
        where TValue : class
    {
        var step = new Step<TKey, TValue>(this, source.Contains, key =>
            source.Peek(key) is { } value ? compute(key, value) : null);
        source.Changed += (key, _, _) => step.Schedule(key);
        steps.Add(step.Update);
        return step;
    }

    /// <summary>Creates a step that computes a value when it is first read, and keeps it while it is read.</summary>
    public Step<TKey, TValue> OnDemand<TKey, TValue>(Func<TKey, TValue?> compute)
        where TKey : notnull
    {
        var step = new Step<TKey, TValue>(this, isRequired: null, compute);
        steps.Add(step.Update);
        return step;
    }

    /// <summary>Creates a step that has only one value, and returns the function that reads it.</summary>
    public Func<TValue> Once<TValue>(Func<TValue> compute)
    {
        var step = OnDemand<int, TValue>(_ => compute());
        return () => step.Find(0)!;
    }

    /// <summary>Creates an empty index, which <see cref="Index{TKey, TItem}.From"/> fills.</summary>
    public Index<TKey, TItem> CreateIndex<TKey, TItem>()
        where TKey : notnull
        where TItem : notnull => new(this);

    /// <summary>Brings all tables up to date, and then releases the entries that nothing needs.</summary>
    public void Run()
    {
        foreach (var update in steps)
            update();
        while (releaseCandidates.TryPop(out var entry))
            entry.ReleaseIfUnused();
        releaseCandidates = [];
    }

    internal void RecordRead(CacheEntry entry) => reads?.Add(entry);

    internal void ConsiderRelease(CacheEntry entry) => releaseCandidates.Push(entry);

    /// <summary>Computes the value of an entry, and subscribes the entry to exactly what the function reads.</summary>
    internal TValue Compute<TKey, TValue>(CacheEntry entry, TKey key, Func<TKey, TValue> compute)
    {
        var outerReads = reads;
        reads = [];
        var value = compute(key);
        SetReads(entry, [.. reads]);
        reads = outerReads;
        return value;
    }

    /// <summary>Replaces the dependencies of an entry, and releases those that have no reader left.</summary>
    internal void SetReads(CacheEntry entry, CacheEntry[] current)
    {
        if (current.AsSpan().SequenceEqual(entry.Reads))
            return;
        foreach (var read in current)
            read.AddReader(entry);
        foreach (var read in entry.Reads)
        {
            if (read.RemoveReader(entry))
                ConsiderRelease(read);
        }

        entry.Reads = current;
    }
}
