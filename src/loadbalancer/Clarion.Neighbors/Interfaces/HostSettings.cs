namespace Clarion.Neighbors.Interfaces;

/// <summary>The kernel settings of a node that affect layer 2 mode.</summary>
/// <param name="Uplinks">The interfaces on which addresses are announced.</param>
/// <param name="UsesIpvs">Whether <see cref="IpvsInterface"/> has an address.</param>
public sealed record HostSettings(ImmutableArray<UplinkSettings> Uplinks, bool UsesIpvs)
{
    /// <summary>The interface to which kube-proxy in IPVS mode assigns every Service IP.</summary>
    public const string IpvsInterface = "kube-ipvs0";

    /// <summary>
    /// Finds the settings that break layer 2 mode. Each detail is a self-contained sentence that names the interfaces
    /// and values. The subject is the interface whose traffic is affected, or empty for the whole node. A problem of
    /// one interface matters only if clients reach an IP through it, which the health rules decide.
    /// </summary>
    public IEnumerable<Diagnostic> FindProblems()
    {
        var uplinksWithoutStrictArp = Uplinks.Where(uplink => uplink.ArpIgnore == 0 || uplink.ArpAnnounce < 2).ToList();
        if (uplinksWithoutStrictArp.Count > 0 && UsesIpvs)
        {
            var values = string.Join(", ", uplinksWithoutStrictArp.Select(uplink =>
                $"{uplink.Name} has arp_ignore={uplink.ArpIgnore} and arp_announce={uplink.ArpAnnounce}"));
            yield return CreateWarning(HostProblem.StrictArpDisabled, null,
                $"kube-proxy runs in IPVS mode without strictARP ({values}), so the node replies to ARP requests for "
                + "every load balancer IP");
        }

        foreach (var finding in Uplinks.SelectMany(FindInterfaceProblems))
            yield return finding;
    }

    private static Diagnostic CreateWarning(HostProblem problem, string? interfaceName, string detail) =>
        new(HostProblems.Catalog[problem], detail)
        {
            Severity = DiagnosticSeverity.Warning,
            Subject = interfaceName is null ? default : new ObjectId("Interface", interfaceName),
        };

    private static IEnumerable<Diagnostic> FindInterfaceProblems(UplinkSettings uplink)
    {
        var name = uplink.Name;
        var filterSetting = $"rp_filter={uplink.ReversePathFilter} on {name}";
        if (uplink is { DropsRemoteClients: true, HasIpv4Address: true })
        {
            yield return CreateWarning(HostProblem.ReversePathStrict, name,
                $"{filterSetting} drops requests from other subnets, because replies leave on another interface");
        }
        else if (uplink.DropsRemoteClients)
        {
            yield return CreateWarning(HostProblem.ReversePathWithoutAddress, name,
                $"{filterSetting} drops requests, because {name} has no IPv4 address");
        }

        if (!uplink.ForwardsIpv4)
        {
            yield return CreateWarning(HostProblem.Ipv4ForwardingDisabled, name,
                $"net.ipv4.conf.{name}.forwarding=0 prevents requests from reaching the pods");
        }

        if (!uplink.IsIpv6Enabled)
        {
            yield return CreateWarning(HostProblem.Ipv6Disabled, name,
                $"net.ipv6.conf.{name}.disable_ipv6=1 drops all IPv6 requests");
        }
        else if (!uplink.ForwardsIpv6)
        {
            yield return CreateWarning(HostProblem.Ipv6ForwardingDisabled, name,
                "net.ipv6.conf.all.forwarding=0 prevents requests from reaching the pods");
        }
    }
}

/// <summary>
/// The effective kernel settings of an interface. Each number is the higher of the interface's value and the value for
/// <c>all</c> in <c>net.ipv4.conf</c>.
/// </summary>
/// <param name="Name">The interface name.</param>
/// <param name="ArpIgnore">
/// The <c>arp_ignore</c> value. With 0, the interface also replies for addresses of other interfaces.
/// </param>
/// <param name="ArpAnnounce">
/// The <c>arp_announce</c> value. Below 2, ARP requests may use any address of the node as their source.
/// </param>
/// <param name="ReversePathFilter">The <c>rp_filter</c> value: 0 is off, 1 is strict and 2 is loose (RFC 3704).</param>
public sealed record UplinkSettings(string Name, int ArpIgnore, int ArpAnnounce, int ReversePathFilter)
{
    /// <summary>Whether the kernel's reverse path check fails on this interface for a client behind a router.</summary>
    public bool DropsRemoteClients { get; init; }

    public bool HasIpv4Address { get; init; } = true;

    /// <summary>Whether the kernel forwards IPv4 packets that arrive on this interface.</summary>
    public bool ForwardsIpv4 { get; init; } = true;

    /// <summary>Whether the kernel forwards IPv6 packets that arrive on this interface.</summary>
    public bool ForwardsIpv6 { get; init; } = true;

    public bool IsIpv6Enabled { get; init; } = true;
}
