namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// Classifies the hosts on a link as cluster nodes, proxy ARP routers or external hosts. The Kubernetes API does not
/// list MAC addresses, so the classifier probes the node IPs and one address that no host has. Probing starts only when
/// an unclassified host replies, and is repeated after the classification has expired.
/// </summary>
internal sealed class NeighborClassifier
{
    /// <summary>The maximum number of recorded nodes and routers. Their MAC addresses can be forged.</summary>
    public const int MaxHosts = 10_000;

    /// <summary>A documentation address (RFC 5737). Only a router that performs proxy ARP replies for it.</summary>
    public static readonly IpAddress ProxyArpTestAddress = IpAddress.FromBytes([192, 0, 2, 1]);

    /// <summary>How long a classification is valid. It expires because a replaced node has a new MAC address.</summary>
    private static readonly TimeSpan ClassificationLifetime = TimeSpan.FromSeconds(10);

    private readonly HashSet<IpAddress> probedAddresses = [];
    private readonly HashSet<MacAddress> nodeMacs = [];
    private readonly HashSet<MacAddress> routerMacs = [];
    private IReadOnlySet<IpAddress> announcedByOtherNodes = ImmutableHashSet<IpAddress>.Empty;
    private Instant? classifiedAt;
    private Instant allProbedAt;
    private int unsentFirstProbes;

    /// <summary>The kinds of host, ordered from the most to the least serious conflict.</summary>
    public enum HostKind
    {
        /// <summary>The host has not been classified yet, or its classification has expired.</summary>
        Unknown,

        /// <summary>A host outside the cluster.</summary>
        External,

        /// <summary>Another cluster node.</summary>
        Node,

        /// <summary>A proxy ARP router, which replies for addresses that it does not own.</summary>
        Router,
    }

    /// <summary>Whether an unclassified host has replied and classification has not started yet.</summary>
    public bool HasUnclassifiedHost { get; private set; }

    /// <summary>When the classification in progress ends, or <c>null</c> if no replies are expected.</summary>
    public Instant? Deadline { get; private set; }

    /// <summary>Starts a classification and returns the addresses that the caller must probe.</summary>
    /// <param name="nodeAddresses">The node IPs of the other nodes.</param>
    /// <param name="announcedByNodes">
    /// The load balancer IPs that other nodes announce. A host that replies for one of these IPs is assumed to be the
    /// announcing node. Probing may not find that node, because with strictARP (<c>arp_ignore</c>) a node replies for
    /// its node IP only on the interface that has that IP.
    /// </param>
    public IEnumerable<IpAddress> BeginClassification(
        IEnumerable<IpAddress> nodeAddresses, IReadOnlySet<IpAddress> announcedByNodes)
    {
        announcedByOtherNodes = announcedByNodes;
        probedAddresses.Clear();
        nodeMacs.Clear();
        routerMacs.Clear();
        probedAddresses.Add(ProxyArpTestAddress);
        probedAddresses.UnionWith(nodeAddresses);
        HasUnclassifiedHost = false;
        classifiedAt = null;
        Deadline = null;
        unsentFirstProbes = probedAddresses.Count;
        return probedAddresses;
    }

    /// <summary>Records that a probe is being sent, either the first one for an address or a repeat.</summary>
    public void OnProbeSent(bool isFirst, Instant now)
    {
        if (isFirst)
            unsentFirstProbes--;
        if (isFirst && unsentFirstProbes == 0)
        {
            allProbedAt = now;
            Deadline = AddressProbeState.GetRoundDeadline(allProbedAt, now);
        }
        else if (Deadline is not null)
        {
            Deadline = AddressProbeState.GetRoundDeadline(allProbedAt, now);
        }
    }

    public void OnBindingObserved(IpAddress address, MacAddress mac)
    {
        if (routerMacs.Count + nodeMacs.Count >= MaxHosts)
            return;
        if (address == ProxyArpTestAddress)
            routerMacs.Add(mac);
        else if (probedAddresses.Contains(address))
            nodeMacs.Add(mac);
    }

    public void CompleteClassification(Instant now)
    {
        classifiedAt = now;
        Deadline = null;
    }

    /// <summary>
    /// Classifies a host that replied for an address. Without a valid classification, returns
    /// <see cref="HostKind.Unknown"/> and sets <see cref="HasUnclassifiedHost"/> unless a classification is already in
    /// progress.
    /// </summary>
    public HostKind Classify(MacAddress mac, IpAddress address, Instant now)
    {
        if (classifiedAt is { } completedAt && now - completedAt < ClassificationLifetime)
        {
            if (routerMacs.Contains(mac))
                return HostKind.Router;
            return nodeMacs.Contains(mac) || announcedByOtherNodes.Contains(address)
                ? HostKind.Node
                : HostKind.External;
        }
        HasUnclassifiedHost |= unsentFirstProbes == 0 && Deadline is null;
        return HostKind.Unknown;
    }
}
