using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Caches parsed certificates by content, and limits how much each namespace parses in one translation. The remaining
/// objects are deferred to the next translation. An instance is owned by one loop.
/// </summary>
/// <param name="parse">Returns the result, or null if the content is invalid.</param>
/// <param name="getSize">Returns the size of the content in bytes.</param>
internal sealed class ParseCache<TContent, TResult>(
    Func<TContent, TResult?> parse, Func<TContent, int> getSize, Func<TContent, TContent, bool> hasSameContent)
    where TResult : class
{
    /// <summary>
    /// The number of bytes after which a namespace parses no further object in a translation. It is enough for about
    /// ten TLS Secrets with RSA keys.
    /// </summary>
    internal const int MaxBytesPerTranslation = 64 * 1024;

    private readonly Dictionary<string, long> parsedBytesByNamespace = new(StringComparer.Ordinal);
    private readonly HashSet<ObjectKey> deferred = [];

    // Only the objects that the current or the previous translation used are kept.
    private Dictionary<ObjectKey, Entry> current = [];
    private Dictionary<ObjectKey, Entry> previous = [];
    private long translationCount;

    /// <summary>Whether another translation is needed to parse the remaining objects.</summary>
    public bool HasDeferred => deferred.Count > 0;

    /// <summary>The objects that were not parsed because of the limit.</summary>
    public IReadOnlyCollection<ObjectKey> Deferred => deferred;

    /// <summary>Starts a full translation.</summary>
    public void BeginTranslation()
    {
        previous = current;
        current = [];
        BeginIncrementalTranslation();
    }

    /// <summary>Renews the limit and keeps all entries. The caller must request the deferred objects again.</summary>
    public void BeginIncrementalTranslation()
    {
        parsedBytesByNamespace.Clear();
        deferred.Clear();
        translationCount++;
    }

    /// <summary>Removes the entry of a deleted object, which incremental translations would keep.</summary>
    public void Remove(ObjectKey key)
    {
        current.Remove(key);
        previous.Remove(key);
    }

    public bool IsDeferred(ObjectKey key) => deferred.Contains(key);

    /// <summary>
    /// Returns the parsed content, or null if it is invalid. For a deferred object, returns the result for its previous
    /// content, or null if the object is new.
    /// </summary>
    public TResult? Get(ObjectKey key, TContent content)
    {
        var cached = current.GetValueOrDefault(key) ?? previous.GetValueOrDefault(key);
        if (cached is not null && hasSameContent(cached.Content, content))
        {
            current[key] = cached with { Content = content };
            return cached.Result;
        }

        // The first translation has no limit. Otherwise a restarted controller would remove working certificates.
        var parsedBytes = parsedBytesByNamespace.GetValueOrDefault(key.Namespace);
        if (parsedBytes >= MaxBytesPerTranslation && translationCount > 1)
        {
            deferred.Add(key);
            if (cached is not null)
                current[key] = cached;
            return cached?.Result;
        }

        parsedBytesByNamespace[key.Namespace] = parsedBytes + getSize(content);
        var result = parse(content);
        current[key] = new Entry(content, result);
        return result;
    }

    private sealed record Entry(TContent Content, TResult? Result);
}
