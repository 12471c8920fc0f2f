namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// A set of addresses that are probed together to classify the hosts on a link. Only one probe is queued at a time, so
/// that a survey of many nodes does not hold up the probes of new addresses.
/// </summary>
internal sealed class NeighborSurvey(SurveyProbeSender sendProbe)
{
    private readonly Queue<(IpAddress Address, MacAddress? Destination)> unsentProbes = new();
    private Instant lastProbeAt;

    public required IReadOnlySet<IpAddress> Addresses { get; init; }

    /// <summary>
    /// Probes each address by unicast to a host and then by broadcast. A Linux proxy drops broadcasts during a burst
    /// (<c>proxy_qlen</c>), and a switch may reply only to broadcasts.
    /// </summary>
    public static NeighborSurvey Start(
        IEnumerable<IpAddress> addresses, MacAddress host, SurveyProbeSender sendProbe, Instant now)
    {
        var survey = new NeighborSurvey(sendProbe) { Addresses = addresses.ToHashSet(), lastProbeAt = now };
        MacAddress?[] destinations = [host, null];
        foreach (var destination in destinations)
        {
            foreach (var address in survey.Addresses)
                survey.unsentProbes.Enqueue((address, destination));
        }

        survey.QueueNextProbe();
        return survey;
    }

    public void OnProbeSent(Instant now)
    {
        unsentProbes.Dequeue();
        lastProbeAt = now;
        QueueNextProbe();
    }

    /// <summary>Returns whether all replies were due by the given time.</summary>
    public bool HasEnded(Instant time) =>
        unsentProbes.Count == 0 && time >= lastProbeAt + ConflictDetector.LateReplyWindow;

    private void QueueNextProbe()
    {
        if (unsentProbes.TryPeek(out var next))
            sendProbe(next.Address, next.Destination, this);
    }
}

/// <summary>
/// Provides the facts that conflict detection cannot learn from the link. The functions are called only if another host
/// has replied, and they must not block.
/// </summary>
public sealed record ConflictContext
{
    /// <summary>Returns the internal IPs of the other nodes.</summary>
    public Func<IEnumerable<IpAddress>> GetOtherNodeIps { get; init; } = () => [];

    /// <summary>Returns the entry of an IPAddressPool that contains an address, or <c>null</c>.</summary>
    public Func<IpAddress, IpRange?> FindPoolRange { get; init; } = _ => null;

    /// <summary>Returns whether even a proxy ignores an address, such as this node's or a broadcast address.</summary>
    public Func<IpAddress, bool> IsReserved { get; init; } = _ => false;

    /// <summary>
    /// The interval at which to probe a free address again, or <c>null</c> for never. That finds a host that takes the
    /// address without announcing it, but costs too many broadcasts for thousands of addresses.
    /// </summary>
    public TimeSpan? ProbeInterval { get; init; }
}
