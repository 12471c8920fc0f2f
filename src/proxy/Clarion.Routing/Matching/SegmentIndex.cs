using Clarion.Routing.Patterns;

namespace Clarion.Routing.Matching;

/// <summary>
/// Finds the matches whose key consists of the first segments of a path. Only prefixes with the length of a key are
/// hashed, because hashing all prefixes would take quadratic time for a path with many segments.
/// </summary>
internal readonly struct SegmentIndex
{
    private readonly Dictionary<string, CompiledMatch[]>.AlternateLookup<ReadOnlySpan<char>> matchesByKey;

    /// <summary>The distinct lengths of the keys, longest first.</summary>
    private readonly int[] lengths;

    /// <param name="matches">The matches. Those with the same key keep their order.</param>
    public SegmentIndex(IEnumerable<CompiledMatch> matches, Func<CompiledMatch, string> getKey, StringComparer comparer)
    {
        matchesByKey = matches.GroupBy(getKey, comparer)
            .ToDictionary(group => group.Key, group => group.ToArray(), comparer)
            .GetAlternateLookup<ReadOnlySpan<char>>();
        lengths = [.. matchesByKey.Dictionary.Keys.Select(key => key.Length).Distinct().OrderDescending()];
    }

    /// <summary>Returns the matches whose key is the whole path, or null.</summary>
    public CompiledMatch[]? Find(ReadOnlySpan<char> path, MatchMeter meter)
    {
        if (lengths is not [var longest, ..] || path.Length > longest || !meter.TryExamine(path.Length))
            return null;
        return matchesByKey.TryGetValue(path, out var matches) ? matches : null;
    }

    /// <summary>Returns the matches of the next shorter prefix of a path, or null if there are no more.</summary>
    /// <param name="position">The iteration state. Pass 0 on the first call.</param>
    public CompiledMatch[]? FindNext(ReadOnlySpan<char> path, ref int position, MatchMeter meter)
    {
        while (position < lengths.Length && meter.TrySpend(1))
        {
            var length = lengths[position++];
            var endsSegment = length == path.Length || (length < path.Length && path[length] == '/');
            if (endsSegment && Find(path[..length], meter) is { } matches)
                return matches;
        }

        return null;
    }
}
