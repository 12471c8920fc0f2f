namespace Clarion.Announcing.Layer2;

/// <summary>
/// The counters of one address across all interfaces, with the same meaning as MetalLB's <c>metallb_layer2_*</c>
/// metrics. The responder thread writes the request and response counts, and the announcer loop writes the announcement
/// count. Any thread may read them.
/// </summary>
public sealed class AddressCounters
{
    private long requestsReceived;
    private long responsesSent;
    private long gratuitousSent;

    /// <summary>The number of ARP and NDP requests for the address that this node had to reply to.</summary>
    public long RequestsReceived => Volatile.Read(ref requestsReceived);

    /// <summary>The number of replies sent.</summary>
    public long ResponsesSent => Volatile.Read(ref responsesSent);

    /// <summary>The number of announcements sent. A gratuitous ARP request and its reply count as one.</summary>
    public long GratuitousSent => Volatile.Read(ref gratuitousSent);

    internal void CountRequest() => Volatile.Write(ref requestsReceived, requestsReceived + 1);

    internal void CountResponse() => Volatile.Write(ref responsesSent, responsesSent + 1);

    internal void CountGratuitous() => Volatile.Write(ref gratuitousSent, gratuitousSent + 1);
}
