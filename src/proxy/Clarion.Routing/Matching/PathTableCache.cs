using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Shares one path table between all hostnames, listeners and ports that have the same rules. An instance is used while
/// the route tables of one snapshot are built.
/// </summary>
public sealed class PathTableCache
{
    private readonly Dictionary<HttpRule[], PathTable> tables = new(EqualityComparer<HttpRule[]>.Create(
        (left, right) => left!.SequenceEqual(right!, ReferenceEqualityComparer.Instance), GetHashCode));

    /// <param name="rules">The rules, oldest route first.</param>
    internal PathTable GetOrCreate(HttpRule[] rules)
    {
        if (!tables.TryGetValue(rules, out var table))
        {
            table = new PathTable(rules);
            tables.Add(rules, table);
        }

        return table;
    }

    private static int GetHashCode(HttpRule[] rules)
    {
        var hash = 0;
        foreach (var rule in rules)
            hash = unchecked((hash * 31) + ReferenceEqualityComparer.Instance.GetHashCode(rule));
        return hash;
    }
}
