namespace Clarion.Proxy.Capacity;

/// <summary>Chooses the holders to evict from a full budget. It has no side effects.</summary>
/// <remarks>
/// The cause can be a client that attacks many sites, or a stalled backend that many innocent clients wait for. Among
/// holders in the same state, the policy therefore starts with the client, namespace or route that holds the most, and
/// there with the largest and slowest holders.
/// </remarks>
internal static class EvictionPolicy
{
    /// <summary>
    /// Waiting holders and busy holders each keep this fraction of a budget. Every new client passes through both
    /// states, so it could otherwise be locked out by the holders that are better protected.
    /// </summary>
    private const int ReserveDivisor = 16;

    /// <summary>Chooses only holders that wait for their client, so the result can be less than the amount.</summary>
    public static List<Holder> ChooseWaiting(IReadOnlyList<Holder> holders, long amount) =>
        Take(holders.Where(holder => holder.State == HolderState.WaitingForClient), amount, GetReserve(holders));

    /// <summary>Chooses waiting holders, and then busy holders.</summary>
    public static List<Holder> ChooseUnlessEstablished(IReadOnlyList<Holder> holders, long amount)
    {
        var waiting = ChooseWaiting(holders, amount);
        var busy = holders.Where(holder => holder.State == HolderState.Busy);
        return [.. waiting, .. Take(busy, amount - Sum(waiting), GetReserve(holders))];
    }

    /// <summary>
    /// Chooses for a newcomer whose namespace already holds a large share, for example because of a hung backend. It
    /// must not displace the working transfers of other namespaces.
    /// </summary>
    public static List<Holder> ChooseForLargeUser(IReadOnlyList<Holder> holders, long amount, string owner)
    {
        var candidates = holders
            .Where(holder => holder.State == HolderState.WaitingForClient)
            .Where(holder => holder.IsStalled
                || Quota.GetNamespace(holder.Owner).SequenceEqual(Quota.GetNamespace(owner)));
        return Take(candidates, amount, GetReserve(holders));
    }

    /// <summary>
    /// Chooses holders in any state, for a budget that is already exceeded. <see cref="ProxyLimits.GetMinimumCharge"/>
    /// leaves room for both reserves, so the last step is reached only if streams have grown since their admission.
    /// </summary>
    public static List<Holder> Choose(IReadOnlyList<Holder> holders, long amount)
    {
        var heaviestClient = holders.GroupBy(holder => holder.Client).MaxBy(Sum)?.Key;
        var reserve = GetReserve(holders);
        var half = Sum(holders) / 2;
        var victims = ChooseWaiting(holders, amount);
        Add(holder => holder.State == HolderState.Busy && holder.Client.Equals(heaviestClient), reserve);
        Add(holder => holder.State == HolderState.Established && holder.Client.Equals(heaviestClient), half);
        Add(holder => holder.State == HolderState.Busy, reserve);
        Add(holder => holder.State == HolderState.Established, 0);
        return victims;

        void Add(Func<Holder, bool> isCandidate, long protectedAmount)
        {
            if (amount - Sum(victims) is > 0 and var missing)
                victims.AddRange(Take(holders.Where(isCandidate).Except(victims), missing, protectedAmount));
        }
    }

    public static long Sum(IEnumerable<Holder> holders) => holders.Sum(holder => holder.Size);

    private static long GetReserve(IEnumerable<Holder> holders) => Sum(holders) / ReserveDivisor;

    private static List<Holder> Take(IEnumerable<Holder> candidates, long amount, long protectedAmount)
    {
        var group = candidates.Where(holder => holder.Size > 0).ToList();
        var missing = Math.Min(amount, Sum(group) - protectedAmount);
        var victims = new List<Holder>();
        if (missing <= 0)
            return victims;
        foreach (var holder in Order(group, missing).TakeWhile(_ => missing > 0))
        {
            victims.Add(holder);
            missing -= holder.Size;
        }

        return victims;
    }

    /// <param name="candidates">Holders in one state. The list is not empty.</param>
    private static IEnumerable<Holder> Order(List<Holder> candidates, long amount)
    {
        // Silence is normal for a stream, and so is a site with many streams. Only a large stream is suspect.
        if (candidates[0].State == HolderState.Established)
            return candidates.OrderByDescending(holder => holder.Size);
        return Narrow(GetSlowerHalf(candidates, amount), amount)
            .OrderByDescending(holder => holder.Size * (1 + holder.Delay.TotalMilliseconds));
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

    /// <summary>Narrows the candidates to the largest client, namespace and route, in the order of size.</summary>
    private static List<Holder> Narrow(List<Holder> candidates, long amount)
    {
        List<Func<Holder, object>> attributes =
        [
            holder => holder.Client,
            holder => Quota.GetNamespace(holder.Owner).ToString(),
            holder => holder.Owner,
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
