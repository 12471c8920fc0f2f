namespace Clarion.Proxy.Capacity;

/// <summary>Chooses the holders to evict from a full budget. It has no side effects.</summary>
/// <remarks>
/// The order is that of <see cref="HolderState"/>: work that waits for its client, work that waits for a server, and
/// established streams. The cause can be a client that attacks many sites, or a stalled backend that many innocent
/// clients wait for. Within a state, the policy therefore starts with the largest client, namespace or route.
/// </remarks>
internal static class EvictionPolicy
{
    /// <summary>
    /// Waiting holders and busy holders each keep this fraction of a budget. Every new client passes through both
    /// states, so it could otherwise be locked out by the holders that are better protected.
    /// </summary>
    private const int ReserveDivisor = 16;

    /// <summary>A client's streams are protected from newcomers up to this fraction of all holders.</summary>
    private const int ClientDivisor = 64;

    /// <summary>A namespace is small if it holds at most this fraction of the candidates for an eviction.</summary>
    private const int NamespaceDivisor = 32;

    /// <summary>
    /// Chooses for a budget that is already exceeded. <see cref="ProxyLimits.GetMinimumCharge"/> leaves room for both
    /// reserves, so streams are reached only if they have grown since their admission.
    /// </summary>
    public static List<Holder> Choose(IReadOnlyList<Holder> holders, long amount)
    {
        var victims = ChooseUnlessEstablished(holders, amount);
        // Silence is normal for a stream, and so is a site with many streams. Only a large stream is suspect.
        var streams = In(HolderState.Established, holders).OrderByDescending(holder => holder.Size);
        return [.. victims, .. TakeFirst(streams, amount - Sum(victims))];
    }

    /// <summary>Chooses the holders that a newcomer may displace, which can be less than the amount.</summary>
    public static List<Holder> ChooseFor(Newcomer newcomer, IReadOnlyList<Holder> holders, long amount)
    {
        if (!newcomer.HasLargeNamespace)
            return ChooseUnlessEstablished(holders, amount);

        // A namespace that is full, for example because of a hung backend, displaces no working transfer of another.
        var waiting = In(HolderState.WaitingForClient, holders).Where(holder => holder.IsStalled || IsOwn(holder));
        var victims = Take(waiting, amount, GetReserve(holders));
        if (victims.Count > 0 || newcomer.HasLargeClient)
            return victims;

        // The streams of a few clients must not keep all other clients from a site.
        var largestClient = In(HolderState.Established, holders)
            .Where(holder => IsOwn(holder) && !holder.IsTrustedProxy)
            .GroupBy(holder => holder.Client).MaxBy(Sum)?.ToList() ?? [];
        var excess = Sum(largestClient) - (Sum(holders) / ClientDivisor);
        var idlestFirst = largestClient.OrderByDescending(holder => holder.Delay).SkipLast(1);
        return TakeFirst(idlestFirst, Math.Min(excess, amount));

        bool IsOwn(Holder holder) => Quota.GetNamespace(holder.Owner).SequenceEqual(Quota.GetNamespace(newcomer.Owner));
    }

    /// <summary>Chooses only holders that wait for their client, so the result can be less than the amount.</summary>
    public static List<Holder> ChooseWaiting(IReadOnlyList<Holder> holders, long amount) =>
        Take(In(HolderState.WaitingForClient, holders), amount, GetReserve(holders));

    public static long Sum(IEnumerable<Holder> holders) => holders.Sum(holder => holder.Size);

    private static long GetReserve(IEnumerable<Holder> holders) => Sum(holders) / ReserveDivisor;

    private static IEnumerable<Holder> In(HolderState state, IEnumerable<Holder> holders) =>
        holders.Where(holder => holder.State == state && holder.Size > 0);

    private static List<Holder> ChooseUnlessEstablished(IReadOnlyList<Holder> holders, long amount)
    {
        var waiting = ChooseWaiting(holders, amount);
        return [.. waiting, .. Take(In(HolderState.Busy, holders), amount - Sum(waiting), GetReserve(holders))];
    }

    /// <summary>Chooses the largest and slowest holders of the largest group, but leaves a protected amount.</summary>
    private static List<Holder> Take(IEnumerable<Holder> candidates, long amount, long protectedAmount)
    {
        var group = candidates.ToList();
        var missing = Math.Min(amount, Sum(group) - protectedAmount);
        if (missing <= 0)
            return [];
        var suspects = Narrow(SpareSmallNamespaces(GetSlowerHalf(group, missing), missing), missing)
            .OrderByDescending(holder => holder.Size * (1 + holder.Delay.TotalMilliseconds));
        return TakeFirst(suspects, missing);
    }

    /// <summary>
    /// Leaves out the namespaces that hold little, unless the amount needs them. Behind a tunnel, the address and the
    /// delay do not tell their visitors from an attack on other namespaces.
    /// </summary>
    private static List<Holder> SpareSmallNamespaces(List<Holder> candidates, long amount)
    {
        var threshold = Sum(candidates) / NamespaceDivisor;
        var large = candidates.GroupBy(holder => Quota.GetNamespace(holder.Owner).ToString())
            .Where(members => Sum(members) > threshold).SelectMany(members => members).ToList();
        return Sum(large) >= amount ? large : candidates;
    }

    private static List<Holder> TakeFirst(IEnumerable<Holder> ordered, long amount)
    {
        var victims = new List<Holder>();
        foreach (var holder in ordered.TakeWhile(_ => amount > 0))
        {
            victims.Add(holder);
            amount -= holder.Size;
        }

        return victims;
    }

    /// <summary>
    /// Leaves out the faster holders, unless the amount needs them. All new connections of a Gateway have one owner, so
    /// a visitor's handshake would otherwise be in the largest group during a burst.
    /// </summary>
    private static List<Holder> GetSlowerHalf(List<Holder> candidates, long amount)
    {
        var missing = Math.Max(amount, Sum(candidates) / 2);
        foreach (var median in candidates.OrderByDescending(holder => holder.Delay))
        {
            missing -= median.Size;
            if (missing <= 0)
                return candidates.FindAll(holder => holder.Delay >= median.Delay);
        }

        return candidates;
    }

    /// <summary>Narrows the candidates to the largest client, namespace, route and stage, largest first.</summary>
    private static List<Holder> Narrow(List<Holder> candidates, long amount)
    {
        List<Func<Holder, object>> attributes =
        [
            holder => holder.Client,
            holder => Quota.GetNamespace(holder.Owner).ToString(),
            holder => holder.Owner,
            holder => holder.HasNoRequest,
        ];
        while (attributes.Count > 0)
        {
            var largest = attributes
                .SelectMany(attribute =>
                    candidates.GroupBy(attribute).Select(members => (Attribute: attribute, Members: members)))
                .MaxBy(group => Sum(group.Members));
            // In a distributed attack no group stands out, and the largest one may be an office behind NAT.
            if (Sum(largest.Members) < 2 * amount)
                break;
            candidates = [.. largest.Members];
            attributes.Remove(largest.Attribute);
        }

        return candidates;
    }
}
