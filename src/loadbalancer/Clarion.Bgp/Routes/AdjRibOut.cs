using Clarion.Bgp.Messages;
using Clarion.Bgp.Update;

namespace Clarion.Bgp.Routes;

/// <summary>
/// Tracks the routes advertised to a peer (Adj-RIB-Out) and the routes that the peer should have. The difference is
/// sent one message at a time, as fast as the peer reads. Intermediate changes are coalesced.
/// </summary>
/// <param name="families">The negotiated address families.</param>
/// <param name="hasFourOctetAsn">Whether the session uses four-octet AS numbers.</param>
internal sealed class AdjRibOut(ImmutableArray<IpFamily> families, bool hasFourOctetAsn)
{
    private readonly UpdateWriter writer = new(hasFourOctetAsn);

    /// <summary>The advertised routes that must be sent again because of a refresh or a handover.</summary>
    private readonly HashSet<Prefix> stale = [];

    private readonly Queue<Batch> batches = new();
    private readonly Queue<IpFamily> pendingEndOfRib = new(families);
    private readonly Queue<IpFamily> pendingRefreshBegins = new();
    private readonly Queue<IpFamily> pendingRefreshEnds = new();
    private SnapshotDictionary<Prefix, RouteAttributes>? desired;
    private bool isComplete;

    /// <summary>The number of routes advertised to the peer.</summary>
    public int Count => Sent.Count;

    /// <summary>The routes that the peer has. It is the same instance until an UPDATE changes them.</summary>
    public SnapshotDictionary<Prefix, RouteAttributes> Sent { get; private set; } =
        SnapshotDictionary<Prefix, RouteAttributes>.Empty;

    /// <summary>The prefixes that the peer has, including the inherited ones that have not been sent again.</summary>
    public IEnumerable<Prefix> Prefixes => Sent.Keys.Union(stale);

    /// <summary>
    /// Records the prefixes that another process has advertised in this session. <see cref="SetDesired"/> then
    /// advertises each of them again, or withdraws it.
    /// </summary>
    public void Inherit(IEnumerable<Prefix> prefixes) => stale.UnionWith(prefixes);

    /// <summary>
    /// Replaces the set of routes that the peer should have. Routes of other families are skipped, as are routes with
    /// more communities than fit in one message (about 900).
    /// </summary>
    /// <param name="routes">All routes. Only the changed entries of a snapshot are examined.</param>
    /// <param name="areComplete">See <see cref="Session.PeerInput.SetRoutes"/>.</param>
    public void SetDesired(IReadOnlyDictionary<Prefix, RouteAttributes> routes, bool areComplete = true)
    {
        isComplete = areComplete;
        var next = routes.ToSnapshotDictionary();
        var candidates = next.GetChangedKeys(desired ?? Sent).Concat(stale)
            .Union(batches.SelectMany(batch => batch.Prefixes.Skip(batch.SentCount)))
            .Where(prefix => families.Contains(prefix.Network.Family));
        var withdrawn = new List<Prefix>();
        var changed = new List<Prefix>();
        foreach (var prefix in Sort(candidates))
        {
            var lastSent = Sent.GetValueOrDefault(prefix);
            var canSend = next.TryGetValue(prefix, out var route) && UpdateWriter.FitsInMessage(route);
            if (canSend && (stale.Contains(prefix) || !Equals(route, lastSent)))
                changed.Add(prefix);
            else if (!canSend && (stale.Contains(prefix) || lastSent is not null))
                withdrawn.Add(prefix);
        }

        desired = next;
        batches.Clear();
        // Send withdrawals first, so that the new routes do not push the peer over its prefix limit.
        foreach (var group in withdrawn.GroupBy(prefix => prefix.Network.Family))
            batches.Enqueue(new Batch(null, [.. group]));
        foreach (var group in changed.GroupBy(prefix => (prefix.Network.Family, Attributes: next[prefix])))
            batches.Enqueue(new Batch(group.Key.Attributes, [.. group]));
    }

    /// <summary>Handles a ROUTE-REFRESH request by scheduling all routes of a family to be sent again.</summary>
    /// <param name="family">The requested family.</param>
    /// <param name="isEnhanced">Whether to mark the beginning and end of the refresh (RFC 7313).</param>
    public void Refresh(IpFamily family, bool isEnhanced)
    {
        if (!families.Contains(family))
            return;
        // Do not start an enhanced refresh before the initial End-of-RIB has been sent (RFC 7313, section 4).
        if (isEnhanced && !pendingEndOfRib.Contains(family) && !pendingRefreshBegins.Contains(family))
            pendingRefreshBegins.Enqueue(family);
        stale.UnionWith(Sent.Keys.Where(prefix => prefix.Network.Family == family));
        if (desired is not null)
            SetDesired(desired, isComplete);
    }

    /// <summary>Writes the next pending UPDATE or ROUTE-REFRESH message.</summary>
    /// <param name="buffer">The destination, whose length is the negotiated maximum message length.</param>
    /// <returns>The length of the message, or 0 if the peer is up to date.</returns>
    public int Write(Span<byte> buffer)
    {
        if (desired is null)
            return 0;
        if (pendingRefreshBegins.TryDequeue(out var beginFamily))
        {
            pendingRefreshEnds.Enqueue(beginFamily);
            return RouteRefreshMessage.Write(buffer, beginFamily, RouteRefreshKind.Begin);
        }

        if (batches.TryPeek(out var batch))
            return WriteBatch(buffer, batch);
        if (isComplete && pendingEndOfRib.TryDequeue(out var endOfRibFamily))
        {
            UpdateWriter.WriteWithdrawal(buffer, endOfRibFamily, [], out var length);
            return length;
        }

        return pendingRefreshEnds.TryDequeue(out var endFamily)
            ? RouteRefreshMessage.Write(buffer, endFamily, RouteRefreshKind.End)
            : 0;
    }

    private int WriteBatch(Span<byte> buffer, Batch batch)
    {
        var remaining = batch.Prefixes.AsSpan(batch.SentCount);
        var count = batch.Attributes is { } attributes
            ? writer.WriteAdvertisement(buffer, attributes, remaining, out var length)
            : UpdateWriter.WriteWithdrawal(buffer, remaining[0].Network.Family, remaining, out length);
        foreach (var prefix in remaining[..count])
        {
            Sent = batch.Attributes is null ? Sent.Remove(prefix) : Sent.SetItem(prefix, batch.Attributes);
            stale.Remove(prefix);
        }

        batch.SentCount += count;
        if (batch.SentCount == batch.Prefixes.Length)
            batches.Dequeue();
        return length;
    }

    private static Prefix[] Sort(IEnumerable<Prefix> prefixes) =>
        [.. prefixes.OrderBy(prefix => prefix.Network).ThenBy(prefix => prefix.Length)];

    /// <summary>A group of prefixes that have the same family and attributes and can share UPDATE messages.</summary>
    /// <param name="Attributes">The path attributes, or null if the prefixes are withdrawn.</param>
    private sealed record Batch(RouteAttributes? Attributes, Prefix[] Prefixes)
    {
        /// <summary>The number of prefixes that have been sent.</summary>
        public int SentCount { get; set; }
    }
}
