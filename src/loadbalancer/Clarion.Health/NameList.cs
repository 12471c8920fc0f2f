namespace Clarion.Health;

/// <summary>Formats lists of nodes and other names for messages.</summary>
public static class NameList
{
    /// <summary>The number of names in a message. A problem can affect hundreds of nodes.</summary>
    private const int MaxNames = 5;

    /// <summary>Returns text such as <c>a, b, c, d, e and 3 more</c>.</summary>
    public static string Format<T>(IEnumerable<T> names)
    {
        var all = names.ToList();
        var listed = string.Join(", ", all.Take(MaxNames));
        return all.Count > MaxNames ? $"{listed} and {all.Count - MaxNames} more" : listed;
    }

    /// <summary>Returns text such as <c>node a</c> or <c>nodes a, b</c>.</summary>
    public static string FormatNodes(IReadOnlyCollection<NodeName> nodes) =>
        $"{(nodes.Count == 1 ? "node" : "nodes")} {Format(nodes)}";
}
