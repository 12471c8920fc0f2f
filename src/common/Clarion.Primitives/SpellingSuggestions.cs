namespace Clarion.Primitives;

/// <summary>Suggests corrections for mistyped names, such as those of commands and annotations.</summary>
public static class SpellingSuggestions
{
    /// <summary>The largest edit distance that counts as a typo.</summary>
    private const int MaxDistance = 2;

    /// <summary>
    /// The number of characters that a word needs for each allowed typo. Shorter words get no suggestion.
    /// </summary>
    private const int CharactersPerTypo = 3;

    /// <summary>Finds the candidate that is most similar to a word, ignoring case.</summary>
    /// <returns>
    /// The closest candidate that is within the allowed edit distance or starts with the word, or null if there is
    /// none. On a tie, the first one is returned.
    /// </returns>
    public static string? FindClosestMatch(string word, IEnumerable<string> candidates)
    {
        ArgumentNullException.ThrowIfNull(word);
        ArgumentNullException.ThrowIfNull(candidates);
        var allowedDistance = Math.Min(MaxDistance, word.Length / CharactersPerTypo);
        string? closest = null;
        var closestDistance = int.MaxValue;
        foreach (var candidate in candidates)
        {
            var isPrefix = allowedDistance > 0 && candidate.StartsWith(word, StringComparison.OrdinalIgnoreCase);
            var distance = isPrefix
                ? candidate.Length - word.Length
                : GetEditDistance(word, candidate, allowedDistance);
            if ((distance <= allowedDistance || isPrefix) && distance < closestDistance)
            {
                closest = candidate;
                closestDistance = distance;
            }
        }

        return closest;
    }

    /// <summary>
    /// Computes the optimal string alignment distance: the Levenshtein distance in which swapping two adjacent
    /// characters also counts as one edit. The limit keeps the time linear, because tenants can choose the words.
    /// </summary>
    /// <returns>The distance, ignoring case, or any larger number than the limit if the distance exceeds it.</returns>
    private static int GetEditDistance(ReadOnlySpan<char> source, ReadOnlySpan<char> target, int limit)
    {
        if (Math.Abs(source.Length - target.Length) > limit)
            return limit + 1;
        while (!source.IsEmpty && !target.IsEmpty && AreEqual(source[0], target[0]))
        {
            source = source[1..];
            target = target[1..];
        }

        if (source.IsEmpty || target.IsEmpty)
            return source.Length + target.Length;
        if (limit == 0)
            return 1;
        var afterSubstitution = GetEditDistance(source[1..], target[1..], limit - 1);
        var afterDeletion = GetEditDistance(source[1..], target, limit - 1);
        var afterInsertion = GetEditDistance(source, target[1..], limit - 1);
        var rest = Math.Min(afterSubstitution, Math.Min(afterDeletion, afterInsertion));
        if (source.Length > 1 && target.Length > 1 && AreEqual(source[0], target[1]) && AreEqual(source[1], target[0]))
            rest = Math.Min(rest, GetEditDistance(source[2..], target[2..], limit - 1));
        return 1 + rest;
    }

    private static bool AreEqual(char left, char right) => char.ToUpperInvariant(left) == char.ToUpperInvariant(right);
}
