using Clarion.Api.Vocabulary;
using Clarion.Health.Facts;
using Clarion.Model.Hosts;
using Clarion.Model.Services;
using Clarion.Model.Validation;

namespace Clarion.Health.Addresses;

/// <summary>Checks the IPs that Services have or request.</summary>
internal sealed class AddressRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckService(ObservedService service, ObservedCluster cluster)
    {
        if (CheckMissingFamily(service, cluster) is { } finding)
            yield return finding;
        if (CheckOtherWriter(service, cluster.Input.CiliumPools) is { } writerFinding)
            yield return writerFinding;
    }

    public override IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster)
    {
        var findings = CheckSharing(address);
        return CheckHost(address, cluster) is { } finding ? findings.Append(finding) : findings;
    }

    /// <summary>
    /// Returns whether another controller has replaced the IPs that Clarion assigned. Findings about its IPs would
    /// suggest the wrong fix.
    /// </summary>
    internal static bool IsOverwrittenByOtherController(ObservedService service) =>
        HasLostRecordedAddresses(service.Request)
        && StatusWriters.IsOtherController(service.Resource.Metadata.IngressManager);

    /// <summary>Returns whether another controller keeps removing the IPs that Clarion assigns.</summary>
    internal static bool IsClearedByOtherController(ObservedService service) =>
        HasLostRecordedAddresses(service.Request) && FindConflictMessage(service) is not null;

    private static string? FindConflictMessage(ObservedService service) => service.Resource.Status.Conditions?
        .FirstOrDefault(item => item is { Type: ConditionTypes.StatusConflict, Status: ConditionTypes.True })?.Message;

    private static bool HasLostRecordedAddresses(ServiceRequest request) =>
        request.Record.HasAddresses && !request.AssignedAddresses.Any(request.Record.Contains);

    /// <summary>Reports each Service that may not share the IP with an older Service.</summary>
    private static IEnumerable<HealthFinding> CheckSharing(AddressFacts address)
    {
        if (address.Services.Count == 1)
            yield break;
        var requests = address.Services.Where(service => !IsOverwrittenByOtherController(service))
            .Select(service => service.Request).OrderBy(request => request.CreationTimestamp).ToList();
        if (requests is not [var oldest, ..])
            yield break;
        var holdersByPort = new Dictionary<PortKey, ServiceRequest>();
        foreach (var request in requests)
        {
            var holder = ReferenceEquals(request, oldest) || SharingRules.CanShare(oldest, request)
                ? request.Ports.Select(holdersByPort.GetValueOrDefault).FirstOrDefault(other => other is not null)
                : oldest;
            if (holder is null)
            {
                foreach (var port in request.Ports)
                    holdersByPort[port] = request;
                continue;
            }

            var finding = AddressHealthReason.DuplicateAllocation.ToFinding(
                DiagnosticEffect.Degraded, CauseRank.Allocation,
                $"{address.Address} is already allocated to the older Service {holder.Name}");
            yield return finding with { Service = request.Name };
        }
    }

    /// <summary>Reports an IP that also belongs to a node, a gateway, the API server or a subnet.</summary>
    private static HealthFinding? CheckHost(AddressFacts address, ObservedCluster cluster)
    {
        if (!cluster.HostsByAddress.TryGetValue(address.Address, out var host)
            || address.Services.All(IsOverwrittenByOtherController))
            return null;
        if (host.Kind == HostAddressKind.Vip)
        {
            return AddressHealthReason.AddressReserved.ToFinding(
                DiagnosticEffect.Degraded, CauseRank.Allocation, $"Load balancer IP {host}");
        }

        if (host.Kind == HostAddressKind.Subnet)
        {
            return AddressHealthReason.AddressReservedInSubnet.ToFinding(
                GetReservedEffect(host.Address), CauseRank.Allocation, $"Load balancer IP {host}");
        }

        // An IP that is only on an interface may have been left there, which the layer 2 rules report.
        if (host is { Kind: HostAddressKind.Additional, Node: null }
            && !cluster.Configuration.NamesIndividually(host.Address))
            return null;
        return HealthFinding.Create(
            DiagnosticEffect.None, CauseRank.Allocation, ValidationReasons.Catalog[ValidationReason.SharedAddress],
            host.DescribeRisk());
    }

    /// <summary>
    /// Returns only a notice for an IPv4 network address, which most clients can reach. A network address is always
    /// even, and a broadcast address is always odd.
    /// </summary>
    private static DiagnosticEffect GetReservedEffect(IpAddress address) =>
        address.Family == IpFamily.IPv4 && address.Value % 2 == 0 ? DiagnosticEffect.None : DiagnosticEffect.Degraded;

    /// <summary>
    /// Reports another controller that writes the status. The field manager identifies that controller only until
    /// Clarion writes the status again, so the StatusConflict condition covers the time in between.
    /// </summary>
    private static HealthFinding? CheckOtherWriter(ObservedService service, IReadOnlyList<string> ciliumPools)
    {
        var message = FindConflictMessage(service);
        var isOverwritten = IsOverwrittenByOtherController(service);
        if (!isOverwritten && message is null)
            return null;

        // The controller's message cannot name Cilium's pools.
        var diagnostic = isOverwritten || StatusWriters.IsCilium(service.Resource, ciliumPools)
            ? StatusWriters.Describe(service.Resource, ciliumPools)
            : Diagnostic.FromReportedText(
                AddressHealthReasons.Catalog[AddressHealthReason.StatusWriterConflict], message);
        var effect = HasLostRecordedAddresses(service.Request) ? DiagnosticEffect.Down : DiagnosticEffect.Degraded;
        return new HealthFinding(diagnostic, CauseRank.Allocation) { Effect = effect };
    }

    /// <summary>Reports a dual-stack Service that has only one IP. The second must come from the same pool.</summary>
    private static HealthFinding? CheckMissingFamily(ObservedService service, ObservedCluster cluster)
    {
        if (service.Request is not { AssignedAddresses: [var address], Families.Length: 2 }
            || cluster.Configuration.Pools.FirstOrDefault(pool => pool.Contains(address)) is not { } pool)
            return null;

        // A Service that requests its IPs gets no others, whatever the pool has.
        if (!service.Request.RequestedAddresses.IsEmpty
            || service.Request.ForeignRequest?.Addresses.SequenceEqual([address]) == true)
            return null;
        var family = service.Request.Families.First(family => family != address.Family);
        var poolHasFamily = pool.Ranges.Any(range => range.Family == family);

        // A Gateway's Service prefers dual stack only to use what the pool offers. The user has not requested it.
        var isForGateway = service.Resource.IsGenerated();
        if (isForGateway && !poolHasFamily && service.Request.FamilyPolicy == FamilyPolicy.PreferDualStack)
            return null;

        var quantifier = poolHasFamily ? "no free" : "no";
        return AddressHealthReason.FamilyMissing.ToFinding(DiagnosticEffect.None, CauseRank.Allocation,
            $"The Service has no {family} address because pool \"{pool.Name}\" has {quantifier} {family} addresses");
    }
}
