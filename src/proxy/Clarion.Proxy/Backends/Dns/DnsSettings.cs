using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Clarion.Routing.Addresses;

namespace Clarion.Proxy.Backends.Dns;

/// <summary>The environment in which a proxy resolves the names of backends.</summary>
/// <param name="NameServers">The recursive DNS servers, in the order in which they are tried.</param>
/// <param name="ClusterDomain">The cluster's domain, such as <c>cluster.local</c>, or null if it is unknown.</param>
internal sealed record DnsSettings(IReadOnlyList<IPEndPoint> NameServers, string? ClusterDomain = null)
{
    private const string ResolvConfPath = "/etc/resolv.conf";
    private const int DnsPort = 53;
    private const string ServiceDomainPrefix = "svc.";

    /// <summary>Whether AAAA records take precedence over A records.</summary>
    public bool PrefersIPv6 { get; init; }

    /// <summary>Classifies an address that a name has resolved to.</summary>
    public Func<IPAddress, DestinationKind> Classify { get; init; } = Destinations.Classify;

    /// <summary>The timeout for one query to one server, in real time. Each server gets two attempts.</summary>
    public TimeSpan QueryTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The timeout for all queries for one name, in real time.</summary>
    public TimeSpan ResolutionTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Reads the pod's settings, which do not change while the pod runs.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="NetworkInformationException">The pod's addresses cannot be read.</exception>
    public static DnsSettings ReadFromSystem() => Create(
        File.ReadAllText(ResolvConfPath),
        [
            .. NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses, (_, unicast) => unicast.Address),
        ]);

    /// <summary>
    /// Creates the settings from a resolv.conf(5) file. DnsClient's own discovery is not used, because it falls back to
    /// public DNS servers.
    /// </summary>
    /// <param name="ownAddresses">The proxy's addresses, which are forbidden in addition to the fixed ranges.</param>
    public static DnsSettings Create(string resolvConf, IReadOnlyList<IPAddress> ownAddresses)
    {
        var servers = new List<IPEndPoint>();
        string? clusterDomain = null;
        foreach (var line in resolvConf.Split('\n'))
        {
            var words = line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries);
            if (words is ["nameserver", var text, ..] && IPAddress.TryParse(text, out var server))
                servers.Add(new IPEndPoint(server, DnsPort));
            if (words is not ["search", .. var domains])
                continue;
            var serviceDomain = Array.Find(
                domains, domain => domain.StartsWith(ServiceDomainPrefix, StringComparison.Ordinal));
            clusterDomain = serviceDomain?[ServiceDomainPrefix.Length..].TrimEnd('.');
        }

        return new DnsSettings(servers, clusterDomain)
        {
            PrefersIPv6 = !ownAddresses.Any(address => address.AddressFamily == AddressFamily.InterNetwork
                && Destinations.Classify(address) != DestinationKind.Forbidden),
            Classify = address => ownAddresses.Select(Destinations.Unwrap).Contains(Destinations.Unwrap(address))
                ? DestinationKind.Forbidden
                : Destinations.Classify(address),
        };
    }
}
