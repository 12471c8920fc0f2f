namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// Classifies the hosts on a link by the other addresses for which they reply. A cluster node replies for a node IP,
/// and a proxy replies for every sample of a pool. These addresses are probed when a conflict begins, and not again
/// while it lasts.
/// </summary>
internal sealed class NeighborClassifier(ConflictContext context, SurveyProbeSender sendProbe)
{
    /// <summary>The maximum number of recorded nodes. Their MAC addresses can be forged.</summary>
    public const int MaxNodes = 10_000;

    /// <summary>The number of surveyed ranges above which the expired ones are dropped.</summary>
    private const int MaxRanges = 1_024;

    private const int SampleCount = 5;

    /// <summary>A single host can plausibly have all addresses of a range that is smaller than this.</summary>
    private const uint MinRangeSize = 4;

    /// <summary>The host bits of the block of eight addresses that stands in for a smaller range.</summary>
    private const int BlockBits = 3;

    /// <summary>How long a survey also applies to new conflicts. It limits the rate of surveys.</summary>
    private static readonly TimeSpan SurveyLifetime = TimeSpan.FromSeconds(10);

    /// <summary>How long a proxy is recognized without another survey.</summary>
    private static readonly TimeSpan ProxyLifetime = TimeSpan.FromMinutes(10);

    private readonly HashSet<MacAddress> nodeMacs = [];
    private readonly Dictionary<IpRange, NeighborSurvey> rangeSurveys = [];
    private readonly Dictionary<IpAddress, HashSet<MacAddress>> repliersBySample = [];
    private NeighborSurvey? nodeSurvey;

    /// <summary>The kinds of host, ordered from the most to the least serious conflict.</summary>
    public enum HostKind
    {
        /// <summary>A survey is still in progress.</summary>
        Unknown,

        /// <summary>A host outside the cluster.</summary>
        External,

        /// <summary>Another cluster node.</summary>
        Node,

        /// <summary>An ARP or NDP proxy, which replies for addresses that it does not own.</summary>
        Proxy,
    }

    /// <summary>Records a reply, however late it is. A node is never forgotten.</summary>
    public void OnBindingObserved(IpAddress address, MacAddress mac)
    {
        if (nodeSurvey?.Addresses.Contains(address) == true && nodeMacs.Count < MaxNodes)
            nodeMacs.Add(mac);
        if (repliersBySample.TryGetValue(address, out var macs) && macs.Count < AddressProbeState.MaxReplyingHosts)
            macs.Add(mac);
    }

    /// <summary>Classifies a host that replied for an address, and starts the surveys that this requires.</summary>
    /// <param name="suspectedAt">When the conflict began.</param>
    public HostKind Classify(MacAddress mac, IpAddress address, Instant suspectedAt, Instant now)
    {
        var range = GetRange(address);
        var rangeSurvey = rangeSurveys.GetValueOrDefault(range);
        if (rangeSurvey?.HasEnded(suspectedAt - ProxyLifetime) == false && HasRepliedToAll(mac, rangeSurvey))
            return HostKind.Proxy;
        if (rangeSurvey is null || rangeSurvey.HasEnded(suspectedAt - SurveyLifetime))
            rangeSurvey = StartRangeSurvey(range, mac, now);
        if (nodeMacs.Contains(mac))
            return HostKind.Node;
        if (nodeSurvey is null || nodeSurvey.HasEnded(suspectedAt - SurveyLifetime))
            nodeSurvey = NeighborSurvey.Start(context.GetOtherNodeIps(), mac, sendProbe, now);
        return rangeSurvey.HasEnded(now) && nodeSurvey.HasEnded(now) ? HostKind.External : HostKind.Unknown;
    }

    private IpRange GetRange(IpAddress address) =>
        context.FindPoolRange(address) is { } range && range.Count >= MinRangeSize
            ? range
            : IpRange.FromPrefix(Prefix.Create(address, address.BitCount - BlockBits));

    private bool HasRepliedToAll(MacAddress mac, NeighborSurvey survey) => survey.Addresses.Count > 1
        && survey.Addresses.All(sample => repliersBySample.GetValueOrDefault(sample)?.Contains(mac) == true);

    private NeighborSurvey StartRangeSurvey(IpRange range, MacAddress host, Instant now)
    {
        if (rangeSurveys.Count >= MaxRanges)
            RemoveExpiredRanges(now);
        var samples = GetSamples(range).Where(sample => !context.IsReserved(sample));
        var survey = NeighborSurvey.Start(samples, host, sendProbe, now);
        foreach (var sample in survey.Addresses)
            repliersBySample[sample] = [];
        rangeSurveys[range] = survey;
        return survey;
    }

    /// <summary>
    /// Spreads samples over a range. The ends are left out if possible, because they may be the network and broadcast
    /// addresses of a subnet behind the proxy.
    /// </summary>
    private static IEnumerable<IpAddress> GetSamples(IpRange range)
    {
        var margin = range.Count >= SampleCount + 2 ? 1u : 0u;
        var first = range.First.Value + margin;
        var last = range.Last.Value - margin;
        var step = UInt128.Max(1, (last - first) / (SampleCount - 1));
        return Enumerable.Range(0, SampleCount - 1).Select(i => first + (step * (uint)i)).Append(last)
            .Select(value => range.First with { Value = value });
    }

    private void RemoveExpiredRanges(Instant now)
    {
        foreach (var (range, survey) in rangeSurveys.Where(entry => entry.Value.HasEnded(now - ProxyLifetime)))
        {
            rangeSurveys.Remove(range);
            foreach (var sample in survey.Addresses)
                repliersBySample.Remove(sample);
        }
    }
}

/// <summary>Queues a probe. When the probe is sent, <see cref="NeighborSurvey.OnProbeSent"/> must be called.</summary>
internal delegate void SurveyProbeSender(IpAddress address, MacAddress? destination, NeighborSurvey survey);
