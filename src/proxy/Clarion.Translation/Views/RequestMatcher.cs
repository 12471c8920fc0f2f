using Clarion.Api.Gateways;
using Clarion.Routing.Collections;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Views;

/// <summary>Explains which rules match a GET request without headers, and which of them wins.</summary>
internal static class RequestMatcher
{
    /// <summary>The limit for the rules of one listener that are explained. Each needs its own route table.</summary>
    private const int MaxExplainedRules = 200;

    /// <summary>Returns the result of each rule for the host on each port, with the winner first.</summary>
    /// <param name="url">The value of <see cref="ServedQuery.Url"/>.</param>
    public static List<(ListenerRule Rule, MatchResult Result)> Match(RoutingSnapshot snapshot, string url)
    {
        var parts = url.Split('/', 2);
        var request = new CanonicalRequest("GET", parts[0], $"/{parts.ElementAtOrDefault(1)}");
        var results = new List<(ListenerRule, MatchResult)>();
        foreach (var port in snapshot.Ports.Where(port => port.Protocol is PortProtocol.Http or PortProtocol.Tls))
        {
            var table = new RouteTable(KeepHost(port, request.Host.ToString()));
            var match = SimulatedMatch.Find(table, request, snapshot.Policies, new MatchMeter(long.MaxValue));
            if (match is not { Listener: { Streams: null } listener, Rule: var winner }
                || !ListenerRule.IsReachable(port, listener))
                continue;

            if (winner is not null)
            {
                var result = match.IsAmbiguous ? MatchResult.AmbiguousPath : MatchResult.Selected;
                var selected = new ListenerRule(port, listener, SnippetResponses.Present(listener, winner));
                results.Add((selected with { Hidden = match.Hidden }, result));
            }

            foreach (var rule in listener.Rules.Where(rule => !ReferenceEquals(rule, winner)).Take(MaxExplainedRules))
            {
                if (ExplainLoser(port, listener, rule, request) is { } result)
                    results.Add((new ListenerRule(port, listener, rule), result));
            }
        }

        return results;
    }

    /// <summary>Removes the rules for other hosts, so that the controller does not index all of them.</summary>
    private static GatewayPort KeepHost(GatewayPort port, string host)
    {
        var hosts = new HashSet<string> { host, HostKey.GetWildcard(host), "" }
            .Select(key => (key, port.Hosts?.Find(key)));
        return port with
        {
            Hosts = port.Hosts is null ? null : new TrieDictionary<GatewayListener>().Update(hosts),
            Listeners =
            [
                .. port.Listeners.Select(listener => listener with { Rules = [.. listener.Rules.Where(IsForHost)] }),
            ],
        };

        bool IsForHost(HttpRule rule) => rule.Hostnames.Any(hostname => HostnameMatcher.Covers(hostname, host));
    }

    /// <returns>The reason why a rule was not selected, or null if its namespace may not serve the host.</returns>
    private static MatchResult? ExplainLoser(
        GatewayPort port, GatewayListener listener, HttpRule rule, CanonicalRequest request)
    {
        rule = rule with { IsScoped = false };
        if (Matches(rule))
            return MatchResult.Outranked;
        if (!Matches(rule with { Matches = [new HttpRouteMatch()], IsGrpc = false }))
            return null;

        var pathOnlyMatches = rule.Matches.Select(match => new HttpRouteMatch(match.Path));
        return Matches(rule with { Matches = [.. pathOnlyMatches], IsGrpc = false })
            ? MatchResult.OtherConditions
            : MatchResult.OtherPath;

        bool Matches(HttpRule candidate) =>
            new RouteTable(port with { Listeners = [listener with { Rules = [candidate] }], Hosts = null })
                .Find(request) is not null;
    }
}
