using Clarion.Routing.Collections;
using Clarion.Routing.Patterns;

namespace Clarion.Routing.Matching;

/// <summary>
/// Maps hostnames to values. A hostname is exact, a wildcard, or empty to match every host. The wildcard
/// <c>*.example.com</c> matches subdomains at any depth, but not <c>example.com</c> itself.
/// </summary>
internal sealed class HostTable<T>
    where T : class
{
    private static readonly TrieDictionary<T> NoEntries = new(StringComparison.OrdinalIgnoreCase);

    private readonly TrieDictionary<T> exact;

    /// <summary>The wildcard entries, keyed by the text after the asterisk.</summary>
    private readonly TrieDictionary<T> suffixes;

    private readonly T? catchAll;

    /// <param name="entries">The entries to set. A null value removes the hostname.</param>
    /// <param name="previous">The table that provides all other entries, or null to start empty.</param>
    public HostTable(IEnumerable<(string Hostname, T? Value)> entries, HostTable<T>? previous = null)
    {
        var exactChanges = new List<(string, T?)>();
        var suffixChanges = new List<(string, T?)>();
        catchAll = previous?.catchAll;
        foreach (var (hostname, value) in entries)
        {
            if (hostname.Length == 0)
                catchAll = value;
            else if (hostname[0] == '*')
                suffixChanges.Add((hostname[1..], value));
            else
                exactChanges.Add((hostname, value));
        }

        exact = (previous?.exact ?? NoEntries).Update(exactChanges);
        suffixes = (previous?.suffixes ?? NoEntries).Update(suffixChanges);
        HasWildcards = catchAll is not null || suffixes.Count > 0;
    }

    /// <summary>Whether any hostname is a wildcard or empty.</summary>
    public bool HasWildcards { get; }

    /// <summary>Returns the value stored under exactly this hostname, without wildcard matching, or null.</summary>
    public T? GetEntry(string hostname)
    {
        if (hostname.Length == 0)
            return catchAll;
        return hostname[0] == '*' ? suffixes.Find(hostname.AsSpan(1)) : exact.Find(hostname);
    }

    /// <summary>Returns the most specific value for a host, where a wildcard matches exactly one label.</summary>
    public T? FindWithSingleLabelWildcard(ReadOnlySpan<char> host)
    {
        if (exact.Find(host) is { } exactValue)
            return exactValue;
        var dot = host.IndexOf('.');
        return (dot > 0 ? suffixes.Find(host[dot..]) : null) ?? catchAll;
    }

    /// <summary>
    /// Returns the next value that matches a host, from the most specific hostname to the least specific.
    /// </summary>
    /// <param name="position">The iteration state. Pass -1 on the first call.</param>
    /// <param name="meter">The meter to charge, or null. The search continues even if the meter is exhausted.</param>
    /// <returns>The value, or null if there are no more matches.</returns>
    public T? FindNext(ReadOnlySpan<char> host, ref int position, MatchMeter? meter = null)
    {
        if (position < 0)
        {
            // Longer suffixes cannot match. Hashing them all would take quadratic time for a host with many dots.
            position = Math.Max(host.Length - DnsName.MaxLength, 0);
            meter?.TryExamine(host.Length);
            if (exact.Find(host) is { } exactValue)
                return exactValue;
        }

        while (position < host.Length)
        {
            var dot = host[position..].IndexOf('.');
            if (dot < 0)
                break;
            var suffix = host[(position + dot)..];
            position += dot + 1;
            meter?.TryExamine(suffix.Length);
            if (suffix.Length < host.Length && suffixes.Find(suffix) is { } wildcardValue)
                return wildcardValue;
        }

        if (position > host.Length)
            return null;
        position = host.Length + 1;
        return catchAll;
    }
}
