namespace Clarion.Routing.Collections;

/// <summary>Orders the items of several owners so that no owner can push back the items of another.</summary>
public static class RoundRobin
{
    /// <summary>
    /// Returns the first item of each owner, then the second item of each owner, and so on. The items of one owner
    /// keep their order.
    /// </summary>
    public static IEnumerable<T> Interleave<T>(this IEnumerable<T> items, Func<T, string> getOwner) => items
        .GroupBy(getOwner, StringComparer.Ordinal)
        .SelectMany(owned => owned.Index())
        .OrderBy(entry => entry.Index)
        .Select(entry => entry.Item);
}
