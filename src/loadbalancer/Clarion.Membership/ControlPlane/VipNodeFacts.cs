namespace Clarion.Membership.ControlPlane;

/// <summary>The observations that an agent shares with its peers.</summary>
public readonly record struct VipNodeFacts
{
    /// <summary>The number of peers whose probe results fit into a hello message.</summary>
    public const int MaxProbedPeers = 8;

    /// <summary>The MAC address of the interface in the subnet of the virtual IP (VIP).</summary>
    public MacAddress Mac { get; init; }

    /// <summary>The last certificate that the API server has presented, or null if it has presented none.</summary>
    public ApiServerCertificate? Certificate { get; init; }

    /// <summary>The addresses of the VIP that another program has added to the node.</summary>
    public ValueArray<IpAddress> BlockedAddresses { get; init; }

    /// <summary>Whether any agent has held the second address. Until then, each new owner probes it first.</summary>
    public bool IsSecondAddressInService { get; init; }

    /// <summary>The addresses of the VIP for whose IP family the node has no default route.</summary>
    public ValueArray<IpAddress> UnroutedAddresses { get; init; }

    /// <summary>The peers that responded to the latest request on the API port.</summary>
    public ValueArray<IpAddress> ReachablePeers { get; init; }

    /// <summary>The peers that failed several consecutive requests on the API port.</summary>
    public ValueArray<IpAddress> UnreachablePeers { get; init; }
}

/// <summary>The properties of a serving certificate that decide whether clients accept it.</summary>
/// <param name="IsCurrent">Whether the node's time is within the validity period.</param>
/// <param name="NamedAddresses">The addresses of the VIP that are among the subject alternative names.</param>
/// <param name="IssuerName">A hash of the issuer's name.</param>
/// <param name="IssuerKey">A hash of the authority key identifier, or 0 if the certificate has none.</param>
public sealed record ApiServerCertificate(
    bool IsCurrent, ValueArray<IpAddress> NamedAddresses, ulong IssuerName, ulong IssuerKey)
{
    /// <summary>The number of <see cref="DnsNames"/> that fit into a hello message.</summary>
    public const int MaxDnsNames = 32;

    /// <summary>
    /// The hashes of the DNS names among the subject alternative names. It is null if they cannot be compared, because
    /// there are too many or one is a wildcard.
    /// </summary>
    public ValueArray<uint>? DnsNames { get; init; }

    /// <summary>Also compares the keys, because all CAs that kubeadm creates have the same name.</summary>
    public bool HasSameIssuer(ApiServerCertificate? other) =>
        IssuerName == other?.IssuerName && (IssuerKey == other.IssuerKey || IssuerKey == 0 || other.IssuerKey == 0);
}
