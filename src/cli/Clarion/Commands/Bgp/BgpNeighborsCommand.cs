using System.Text.Json.Nodes;
using Clarion.Api.Views;

namespace Clarion.Commands.Bgp;

/// <summary>Implements <c>clarion bgp neighbors</c>, which shows the details of each BGP session.</summary>
internal static class BgpNeighborsCommand
{
    public static Command Create(Invocation invocation)
    {
        var peer = new Argument<string?>("peer")
        {
            HelpName = "PEER",
            Description = "Name of the BGPPeer to show. Default: all peers.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new QueryCommand(
            invocation,
            ("neighbors", "Show BGP session details: addresses, timers, capabilities, messages and BFD.",
                ["clarion bgp neighbors", "clarion bgp neighbors router", "clarion bgp neighbors -o json"]),
            (session, parsed, cancellationToken) => Inspector.InspectAsync(
                session,
                async cluster =>
                {
                    var (views,
                        queryErrors) = await BgpCommand.QueryAllSpeakersAsync(session, cluster, cancellationToken);
                    return Report(cluster, views, queryErrors, parsed.GetValue(peer));
                },
                cancellationToken));
        command.Add(peer);
        return command;
    }

    /// <summary>Builds the output of the command. A session that is down counts as a problem.</summary>
    /// <param name="peerName">The name of the BGPPeer to show, or null to show all peers.</param>
    private static CommandOutcome Report(
        ClusterView cluster, IReadOnlyList<BgpView> speakers, IReadOnlyList<string> queryErrors, string? peerName)
    {
        if (peerName is not null && !cluster.Configuration.Peers.Any(peer => peer.Name == peerName))
        {
            return CommandOutcome.Failed(
                $"BGPPeer \"{peerName}\" is missing or invalid. Run \"clarion bgp sessions\" to list the peers.",
                ExitCode.ProblemFound);
        }
        var sessions = (
            from view in speakers
            from session in view.Sessions
            where peerName is null || session.Peer == peerName
            select (Title: $"{view.Node} to {session.Peer}", session.IsUp,
                Facts: GetSessionFacts(view.Node, session, cluster.Snapshot.Timestamp))).ToList();
        // JSON and YAML output has a single list of sessions. Table output has one paragraph per session.
        var table = new TableSection(
            "neighbors",
            [.. sessions.Take(1).SelectMany(entry => entry.Facts).Select(fact => new Column(fact.Label, fact.Key))],
            [.. sessions.Select(entry => entry.Facts.Select(fact => fact.Value).ToArray())])
        {
            IdentityColumnCount = 2,
            IsMachineReadableOnly = sessions.Count > 0,
            EmptyText = queryErrors.Count > 0 ? null : BgpCommand.ExplainNoSessions(cluster),
        };
        var paragraphs = sessions.Select(entry =>
            new FactsSection(entry.Title, [.. entry.Facts[2..].Where(fact => fact.Value.Text != Cell.None.Text)])
            {
                Title = entry.Title,
                IsHumanReadableOnly = true,
            });
        return CommandOutcome.FromDocument(
            new Document([table, .. paragraphs, cluster.CreateNotCheckedSection(queryErrors)]),
            sessions.Exists(entry => !entry.IsUp));
    }

    private static Fact[] GetSessionFacts(string node, BgpSessionView session, DateTimeOffset now) =>
    [
        new Fact("Node", "node", node),
        new Fact("Peer", "peer", session.Peer),
        new Fact("State", "state", ((Cell)session.State).WithTone(session.IsUp ? Tone.Good : Tone.Bad)),
        new Fact("Since", "since", Cell.FromAge(session.Since, now)),
        new Fact("Last error", "lastError", session.LastError),
        new Fact("Warning", "warning", ((Cell)session.Warning).WithTone(Tone.Warning)),
        new Fact("Router", "remote", FormatEndpoint(session.Remote ?? new BgpEndView() { Address = session.Address })),
        new Fact("Node", "local", FormatEndpoint(session.Local)),
        new Fact("Next hops", "nextHops", FormatNextHops(session.NextHops)),
        new Fact("Timers", "timers", FormatTimers(session)),
        new Fact("Capabilities", "capabilities", Cell.FromList(session.Families.Concat(session.Capabilities))),
        new Fact("Graceful restart", "restartTimeSeconds", session.RestartTimeSeconds is { } restartTime
            ? new Cell($"the router keeps the routes for {restartTime} s", restartTime) : Cell.None),
        new Fact("Routes sent", "routesSent", session.RoutesSent),
        new Fact("Messages sent", "messagesSent", FormatMessageCounts(session.MessagesSent)),
        new Fact("Messages received", "messagesReceived", FormatMessageCounts(session.MessagesReceived)),
        new Fact("BFD", "bfd", FormatBfd(session)),
        new Fact("MD5 password", "hasPassword", session.HasPassword),
    ];

    private static Cell FormatNextHops(IReadOnlyDictionary<string, string>? nextHops)
    {
        if (nextHops is not { Count: > 0 })
            return Cell.None;
        return new Cell(
            string.Join(", ", nextHops.Select(nextHop => $"{nextHop.Value} for {nextHop.Key}")),
            new JsonObject(nextHops.Select(nextHop => KeyValuePair.Create(nextHop.Key, (JsonNode?)nextHop.Value))));
    }

    private static Cell FormatTimers(BgpSessionView session)
    {
        if (session.HoldTimeSeconds is not { } holdTime)
            return Cell.None;
        return new Cell($"hold {holdTime} s, keepalive {session.KeepaliveTimeSeconds} s", new JsonObject
        {
            ["holdTimeSeconds"] = holdTime, ["keepaliveTimeSeconds"] = session.KeepaliveTimeSeconds,
        });
    }

    private static Cell FormatBfd(BgpSessionView session)
    {
        if (session.Bfd is not { } state)
            return Cell.None;
        var text = state == "Up"
            ? $"Up, transmit interval {session.BfdIntervalMillis} ms, detection time {session.BfdDetectionMillis} ms"
            : state;
        return new Cell(text, new JsonObject
        {
            ["state"] = state, ["intervalMillis"] = session.BfdIntervalMillis,
            ["detectionMillis"] = session.BfdDetectionMillis,
        });
    }

    private static Cell FormatEndpoint(BgpEndView? endpoint)
    {
        string?[] parts = [endpoint?.Address, endpoint?.Asn is { } asn ? $"AS {asn}" : null,
            endpoint?.RouterId is { } routerId ? $"router ID {routerId}" : null];
        return new Cell(string.Join(", ", parts.OfType<string>()), new JsonObject
        {
            ["address"] = endpoint?.Address, ["asn"] = endpoint?.Asn, ["routerId"] = endpoint?.RouterId,
        });
    }

    /// <summary>
    /// Formats message counters. Table output omits counters that are zero. The cell is volatile, so a changed counter
    /// alone does not make <c>--watch</c> print the row again.
    /// </summary>
    private static Cell FormatMessageCounts(IReadOnlyDictionary<string, long>? counts) =>
        Cell.FromList((counts ?? new Dictionary<string, long>()).Where(count => count.Value > 0)
            .Select(count => $"{count.Value} {count.Key}")) with
        {
            Value = counts is null ? null
                : new JsonObject(counts.Select(count => KeyValuePair.Create(count.Key, (JsonNode?)count.Value))),
            IsVolatile = true,
        };
}
