namespace Clarion.Proxy.Capacity;

/// <summary>Chooses the holders to evict from a full budget. It has no side effects.</summary>
/// <remarks>
/// The tiers are those of <see cref="HolderState"/>: work that waits for its client, work that waits for a server, and
/// established streams. Within the first two, the policy spares the faster half and the small groups, and evicts the
/// largest and slowest of the remaining holders.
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

    /// <summary>The suspects hold at least this multiple of the amount, so that small groups can be spared.</summary>
    private const double SuspectFactor = 1.25;

    /// <summary>A group is small if it is below this fraction of a typical one.</summary>
    private const double SmallGroupFraction = 2.0 / 3;

    /// <summary>
    /// The attributes that can reveal the cause of an overload, such as a client that attacks many sites, or a stalled
    /// backend that many innocent clients wait for.
    /// </summary>
    private static readonly Func<Holder, object>[] Attributes =
        [holder => holder.Client, holder => holder.Namespace, holder => holder.Owner, holder => holder.HasNoRequest];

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
        var waiting = In(HolderState.WaitingForClient, holders)
            .Where(holder => holder.IsStalled || holder.Namespace == newcomer.Namespace);
        var victims = ChooseInTier(waiting, amount, holders);
        if (victims.Count > 0 || newcomer.HasLargeClient)
            return victims;

        // The streams of a few clients must not keep all other clients from a site.
        var largestClient = In(HolderState.Established, holders)
            .Where(holder => holder.Namespace == newcomer.Namespace && !holder.IsTrustedProxy)
            .GroupBy(holder => holder.Client).MaxBy(Sum)?.ToList() ?? [];
        var excess = Sum(largestClient) - (Sum(holders) / ClientDivisor);
        var idlestFirst = largestClient.OrderByDescending(holder => holder.Delay).SkipLast(1);
        return TakeFirst(idlestFirst, Math.Min(excess, amount));
    }

    /// <summary>Chooses only holders that wait for their client, so the result can be less than the amount.</summary>
    public static List<Holder> ChooseWaiting(IReadOnlyList<Holder> holders, long amount) =>
        ChooseInTier(In(HolderState.WaitingForClient, holders), amount, holders);

    public static long Sum(IEnumerable<Holder> holders) => holders.Sum(holder => holder.Size);

    private static IEnumerable<Holder> In(HolderState state, IEnumerable<Holder> holders) =>
        holders.Where(holder => holder.State == state && holder.Size > 0);

    private static List<Holder> ChooseUnlessEstablished(IReadOnlyList<Holder> holders, long amount)
    {
        var waiting = ChooseWaiting(holders, amount);
        return [.. waiting, .. ChooseInTier(In(HolderState.Busy, holders), amount - Sum(waiting), holders)];
    }

    private static List<Holder> ChooseInTier(IEnumerable<Holder> tier, long amount, IReadOnlyList<Holder> allHolders)
    {
        var suspects = tier.OrderByDescending(holder => holder.Delay).ToList();
        amount = Math.Min(amount, Sum(suspects) - (Sum(allHolders) / ReserveDivisor));
        if (amount <= 0)
            return [];

        // All new connections of a Gateway have one owner, so a visitor's handshake is in a large group during a burst.
        var minDelay = TakeFirst(suspects, Math.Max((long)(amount * SuspectFactor), Sum(suspects) / 2))[^1].Delay;
        suspects.RemoveAll(holder => holder.Delay < minDelay);

        // The attribute with the largest groups is the most likely cause, so it narrows the suspects first.
        foreach (var attribute in Attributes.OrderByDescending(key => GetMeanGroupSize(suspects.GroupBy(key))))
            suspects = RemoveSmallGroups([.. suspects.GroupBy(attribute)], amount);

        var worstFirst = suspects.OrderByDescending(holder => holder.Size * (1 + holder.Delay.TotalMilliseconds));
        return TakeFirst(worstFirst, amount);
    }

    /// <summary>Leaves out the groups that are well below both the mean and those that the amount needs.</summary>
    private static List<Holder> RemoveSmallGroups(List<IEnumerable<Holder>> groups, long amount)
    {
        // In a distributed attack, the amount needs the smallest groups, so an office behind NAT does not stand out.
        var smallestNeeded = TakeFirst(groups.Select(Sum).OrderDescending(), amount, size => size)[^1];
        var threshold = Math.Min(smallestNeeded, GetMeanGroupSize(groups)) * SmallGroupFraction;
        return [.. groups.Where(group => Sum(group) >= threshold).SelectMany(group => group)];
    }

    /// <summary>Returns the mean size of the groups, in which each group counts as much as it holds.</summary>
    private static double GetMeanGroupSize(IEnumerable<IEnumerable<Holder>> groups)
    {
        var sizes = groups.Select(group => (double)Sum(group)).ToList();
        return sizes.Sum(size => size * size) / sizes.Sum();
    }

    private static List<Holder> TakeFirst(IEnumerable<Holder> ordered, long amount) =>
        TakeFirst(ordered, amount, holder => holder.Size);

    /// <summary>Returns the first items whose sizes add up to the amount, or all of them.</summary>
    private static List<T> TakeFirst<T>(IEnumerable<T> ordered, long amount, Func<T, long> getSize)
    {
        var taken = new List<T>();
        foreach (var item in ordered.TakeWhile(_ => amount > 0))
        {
            taken.Add(item);
            amount -= getSize(item);
        }

        return taken;
    }
}
