namespace Clarion.Migration.Verification;

/// <summary>Selects requests by host and path. An empty list of hosts or paths selects all of them.</summary>
/// <param name="Hosts">Hostnames, or wildcards such as <c>*.example.com</c>.</param>
/// <param name="Paths">Path prefixes. They ignore case, as many applications do.</param>
public sealed record RequestFilter(
    IReadOnlyList<string> Hosts,
    IReadOnlyList<string> Paths,
    IReadOnlyList<string> ExcludedHosts,
    IReadOnlyList<string> ExcludedPaths)
{
    internal static bool MatchesHost(string pattern, string host) => pattern.StartsWith('*')
        ? host.EndsWith(pattern[1..], StringComparison.OrdinalIgnoreCase)
        : host.Equals(pattern, StringComparison.OrdinalIgnoreCase);

    internal static bool MatchesPath(string prefix, string path) => Uri.UnescapeDataString(path)
        .StartsWith(Uri.UnescapeDataString(prefix), StringComparison.OrdinalIgnoreCase);

    internal bool IncludesHost(string host) =>
        (Hosts.Count == 0 || Hosts.Any(pattern => MatchesHost(pattern, host)))
        && !ExcludedHosts.Any(pattern => MatchesHost(pattern, host));

    internal bool IncludesPath(string path) =>
        (Paths.Count == 0 || Paths.Any(prefix => MatchesPath(prefix, path))) && !ExcludesPath(path);

    internal bool ExcludesPath(string path) =>
        ExcludedPaths.Any(prefix => MatchesPath(prefix, path) || MatchesPath(prefix, Normalize(path)));

    /// <summary>Resolves empty and dot segments, so that a rule cannot reach an excluded path through them.</summary>
    private static string Normalize(string path)
    {
        var segments = new Stack<string>();
        foreach (var segment in Uri.UnescapeDataString(path).Split('/'))
        {
            if (segment == "..")
                segments.TryPop(out _);
            else if (segment is not ("" or "."))
                segments.Push(segment);
        }

        return $"/{string.Join('/', segments.Reverse())}/";
    }
}
