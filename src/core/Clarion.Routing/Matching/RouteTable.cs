using Clarion.Routing.Attachment;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Finds the rule for a request on one Gateway port. Only the listener with the most specific matching hostname is
/// considered. Its rules are tried from the most specific route hostname to the least specific.
/// </summary>
public sealed class RouteTable
{
    private readonly HostTable<ListenerTable> listeners;

    /// <param name="previous">The previous table, or null. Its unchanged parts are reused.</param>
    /// <param name="pathTables">The path tables that the ports of a snapshot share, or null for a single port.</param>
    public RouteTable(GatewayPort port, RouteTable? previous = null, PathTableCache? pathTables = null)
    {
        ArgumentNullException.ThrowIfNull(port);
        pathTables ??= new PathTableCache();
        listeners = new HostTable<ListenerTable>(port.Listeners.Select(listener =>
        {
            var table = BuildListenerTable(listener, previous?.listeners.GetEntry(listener.Hostname), pathTables);
            return (listener.Hostname, (ListenerTable?)table);
        }));
    }

    /// <summary>Returns the listener for a host, or null if there is none.</summary>
    public GatewayListener? FindListener(ReadOnlySpan<char> host)
    {
        var position = -1;
        return listeners.FindNext(host, ref position)?.Listener;
    }

    /// <param name="meter">The limit for the work, or null for no limit.</param>
    /// <returns>The matching rule, or null if there is none or the meter is exhausted.</returns>
    public HttpRule? Find(IRoutableRequest request, MatchMeter? meter = null)
    {
        ArgumentNullException.ThrowIfNull(request);
        var position = -1;
        if (listeners.FindNext(request.Host, ref position) is not { Hosts: var hosts })
            return null;
        position = -1;
        while (hosts.FindNext(request.Host, ref position) is { } paths)
        {
            if (paths.Find(request, meter) is { } rule)
                return rule;
        }

        return null;
    }

    /// <summary>Finds the rule for a TLS, TCP or UDP connection that is forwarded without HTTP processing.</summary>
    /// <param name="host">The SNI hostname for TLS, or empty for other protocols.</param>
    /// <returns>The matching rule, or null if there is none.</returns>
    public StreamRule? FindStream(ReadOnlySpan<char> host)
    {
        var position = -1;
        if (listeners.FindNext(host, ref position) is not { Streams: var streams })
            return null;
        position = -1;
        return streams.FindNext(host, ref position);
    }

    private static ListenerTable BuildListenerTable(
        GatewayListener listener, ListenerTable? previous, PathTableCache pathTables)
    {
        var hosts = previous is not null && ReferenceEquals(previous.Listener.Rules, listener.Rules)
            ? previous.Hosts
            : BuildHostTable(listener, previous, pathTables);
        var streams = previous is not null && ReferenceEquals(previous.Listener.Streams, listener.Streams)
            ? previous.Streams
            : BuildStreamTable(listener);
        return new ListenerTable(listener, hosts, streams);
    }

    /// <summary>
    /// Builds a listener's path tables. Unchanged rules at the start and end of the list are skipped, and only the
    /// hostnames of the remaining rules are rebuilt.
    /// </summary>
    private static HostTable<PathTable> BuildHostTable(
        GatewayListener listener, ListenerTable? previous, PathTableCache pathTables)
    {
        var rules = listener.Rules;
        var oldRules = previous?.Listener.Rules ?? [];
        var start = rules.Zip(oldRules, ReferenceEquals).TakeWhile(isSame => isSame).Count();
        var end = rules.Count;
        var oldEnd = oldRules.Count;
        while (end > start && oldEnd > start && ReferenceEquals(rules[end - 1], oldRules[oldEnd - 1]))
        {
            end--;
            oldEnd--;
        }

        var rulesByChangedHostname =
            rules.Take(start..end).Concat(oldRules.Take(start..oldEnd)).SelectMany(rule => rule.Hostnames)
            .Where(hostname => HostnameMatcher.Intersects(listener.Hostname, hostname))
            .Distinct().ToDictionary(hostname => hostname, _ => new List<HttpRule>());
        if (rulesByChangedHostname.Count == 0 && previous is not null)
            return previous.Hosts;
        foreach (var rule in rules)
        {
            for (var i = 0; i < rule.Hostnames.Count; i++)
                rulesByChangedHostname.GetValueOrDefault(rule.Hostnames[i])?.Add(rule);
        }

        return new HostTable<PathTable>(
            rulesByChangedHostname.Select(
                host => (host.Key, BuildPathTable(host.Value, previous?.Hosts.GetEntry(host.Key), pathTables))),
            previous?.Hosts);
    }

    /// <summary>
    /// Builds a path table, or reuses the previous one if its rules are the same. Returns null if there are no rules.
    /// </summary>
    private static PathTable? BuildPathTable(List<HttpRule> rules, PathTable? previous, PathTableCache pathTables)
    {
        if (rules.Count == 0)
            return null;
        return previous?.HasSameRules(rules) == true ? previous : pathTables.GetOrCreate([.. rules]);
    }

    /// <summary>Builds a listener's stream table. If several routes have the same hostname, the oldest wins.</summary>
    private static HostTable<StreamRule> BuildStreamTable(GatewayListener listener) => new(
        from rule in listener.Streams ?? []
        from hostname in rule.Hostnames
        group rule by hostname into hostRules
        select (hostRules.Key, hostRules.FirstOrDefault()));

    private sealed record ListenerTable(
        GatewayListener Listener, HostTable<PathTable> Hosts, HostTable<StreamRule> Streams);
}
