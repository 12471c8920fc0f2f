using System.Net;

namespace Clarion.Tests.E2E.Faults;

/// <summary>
/// The Service, the pool and the advertisement of one fault. The texts can use the variables of functions.sh, and the
/// manifest fields are in YAML flow style.
/// </summary>
public sealed record ServiceSetup
{
    /// <summary>
    /// A dual-stack Service that n1 announces to a client on the LAN. The pod runs on n3, so n2 sends the probes.
    /// </summary>
    public static ServiceSetup Layer2 { get; } = new();

    /// <summary>A dual-stack Service that all nodes advertise to the router, for a client behind the router.</summary>
    public static ServiceSetup Bgp { get; } = new()
    {
        AdvertisementKind = "BGPAdvertisement",
        Advertisement = "",
        Client = "far",
        IPv4 = "198.18.$N.1",
        IPv6 = "2001:db8:$N::1",
    };

    /// <summary>The host that sends the requests and runs step 5.</summary>
    public string Client { get; init; } = "client";

    /// <summary>The client's timeout for a request. The default allows for the retransmission of a SYN.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(2.5);

    /// <summary>The IPv4 address that the client connects to. <c>$N</c> is unique, from 101 to 250.</summary>
    public string IPv4 { get; init; } = "10.89.0.$N";

    /// <summary>The IPv6 address that the client connects to, or null for a single-stack Service.</summary>
    public string? IPv6 { get; init; } = "fd89::$N";

    /// <summary>The addresses of the pool. By default, the pool has only the IPs that the client connects to.</summary>
    public string? Pool { get; init; }

    /// <summary>The reason codes that the pool acknowledges, in addition to that of being full.</summary>
    public string Acknowledge { get; init; } = "";

    public string AdvertisementKind { get; init; } = "L2Advertisement";

    /// <summary>Additional fields of the advertisement's spec.</summary>
    public string Advertisement { get; init; } = "$PREFER_N1";

    /// <summary>The label of the pods: <c>n1</c>, <c>n2</c>, <c>n3</c>, <c>n1-n2</c> or <c>all</c>.</summary>
    public string Endpoints { get; init; } = "n3";

    /// <summary>Whether the Service uses UDP port 80 instead of TCP port 80.</summary>
    public bool IsUdp { get; init; }

    /// <summary>Whether the client's HTTP requests, and therefore the responses, need full-size packets.</summary>
    public bool SendsLargeRequests { get; init; }

    /// <summary>Additional fields of the Service's spec.</summary>
    public string Spec { get; init; } = "";

    /// <summary>Additional annotations of the Service.</summary>
    public string Annotations { get; init; } = "";

    public IReadOnlyList<IPAddress> GetAddresses(int number) =>
    [
        .. new[] { IPv4, IPv6 }.OfType<string>()
            .Select(text => IPAddress.Parse(text.Replace("$N", $"{number}", StringComparison.Ordinal))),
    ];

    /// <summary>Returns the assignments of the variables that functions.sh expects.</summary>
    public string FormatVariables(int number) =>
        $"""
         N={number} NAME=fault-{number} CLIENT={Client}
         IP4="{IPv4}" IP6="{IPv6}" ACKNOWLEDGE="{Acknowledge}"
         POOL="{Pool ?? (IPv6 is null ? "$IP4/32" : "$IP4/32, '$IP6/128'")}"
         ADVERTISEMENT_KIND={AdvertisementKind} ADVERTISEMENT="{Advertisement}"
         ENDPOINTS={Endpoints} PROTOCOL={(IsUdp ? "UDP" : "TCP")} SPEC="{Spec}" ANNOTATIONS="{Annotations}"
         """;
}
