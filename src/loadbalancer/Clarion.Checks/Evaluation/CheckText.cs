namespace Clarion.Checks.Evaluation;

/// <summary>Formats the values that several steps mention.</summary>
internal static class CheckText
{
    /// <summary>The maximum number of ports that a message lists. More ports are only counted.</summary>
    private const int MaxListedPorts = 5;

    /// <summary>Formats a list of ports, such as <c>port 80</c>, <c>ports 80, 443</c> or <c>12 ports</c>.</summary>
    public static string FormatPorts<TPort>(IEnumerable<TPort> ports) => ports.ToList() switch
    {
        [var port] => $"port {port}",
        { Count: > MaxListedPorts } list => $"{list.Count} ports",
        var list => $"ports {string.Join(", ", list)}",
    };

    /// <summary>Formats a count with a noun, such as <c>1 endpoint</c> or <c>2 endpoints</c>.</summary>
    public static string FormatCount(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
