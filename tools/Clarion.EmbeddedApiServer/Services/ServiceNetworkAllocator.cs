using System.Net;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Services;

/// <summary>The CIDRs for cluster IPs.</summary>
/// <param name="IPv6">The IPv6 CIDR, or <c>null</c> for an IPv4-only cluster.</param>
internal sealed record ServiceCidrs(IPNetwork IPv4, IPNetwork? IPv6)
{
    /// <summary>The same CIDRs as in the test clusters.</summary>
    public static ServiceCidrs Default { get; } = new(IPNetwork.Parse("10.96.0.0/16"), IPNetwork.Parse("fd96::/108"));
}

/// <summary>
/// The pending allocations and releases of one Service write. The caller must commit them or roll them back.
/// </summary>
internal sealed record PendingServiceAllocation(string Name)
{
    /// <summary>
    /// The validation error if allocation failed, otherwise <c>null</c>. Nothing stays allocated after a failure.
    /// </summary>
    public ApiFailure? Failure => Causes.IsEmpty ? null : ApiFailure.Invalid(CoreKinds.Service, Name, Causes.All);

    public FieldFailureList Causes { get; } = new();

    public List<(RangeAllocator Range, UInt128 Number)> Allocated { get; } = [];

    public List<(RangeAllocator Range, UInt128 Number)> PendingReleases { get; } = [];

    /// <summary>Completes a successful write by releasing the values that the Service no longer uses.</summary>
    public void Commit() => PendingReleases.ForEach(entry => entry.Range.Release(entry.Number));

    /// <summary>Releases the values that were allocated for a write that did not happen.</summary>
    public void Rollback()
    {
        Allocated.ForEach(entry => entry.Range.Release(entry.Number));
        Allocated.Clear();
    }
}

/// <summary>Allocates cluster IPs and node ports to Services. This type is not thread-safe.</summary>
internal sealed class ServiceNetworkAllocator
{
    // The default of kube-apiserver's --service-node-port-range.
    private const int MinNodePort = 30000;
    private const int MaxNodePort = 32767;

    /// <summary>The maximum number of host bits that are used from a large CIDR.</summary>
    private const int MaxHostBits = 16;

    private readonly Dictionary<IpFamily, RangeAllocator> clusterIPAllocators = [];
    private readonly RangeAllocator nodePortAllocator;

    /// <param name="random">Selects the starting point of the search for a free value.</param>
    public ServiceNetworkAllocator(ServiceCidrs ranges, Random random)
    {
        nodePortAllocator = new RangeAllocator(MinNodePort, MaxNodePort - MinNodePort + 1, random);
        foreach (var range in new[] { ranges.IPv4, ranges.IPv6 }.OfType<IPNetwork>())
        {
            // Exclude the first and last addresses, which in IPv4 are the network and broadcast addresses.
            var network = IpAddress.From(range.BaseAddress);
            var count = (1 << Math.Min(network.BitCount - range.PrefixLength, MaxHostBits)) - 2;
            clusterIPAllocators.Add(network.Family, new RangeAllocator(network.Value + 1, count, random));
        }
    }

    /// <summary>
    /// Allocates the cluster IPs and node ports that a Service needs. The caller must then call
    /// <see cref="PendingServiceAllocation.Commit"/> if it stores the Service, or
    /// <see cref="PendingServiceAllocation.Rollback"/> if it does not.
    /// </summary>
    /// <param name="service">The admitted Service, which is updated with the allocated values.</param>
    /// <param name="stored">The current Service, or <c>null</c> for a new Service. It is not modified.</param>
    public PendingServiceAllocation Allocate(JsonObject service, JsonObject? stored)
    {
        var allocation = new PendingServiceAllocation(service.GetOrAddMetadata().GetStringOrEmpty("name"));
        var causes = allocation.Causes;
        if (ServiceProperties.HasClusterIPs(service))
            AllocateClusterIPs(service, stored, allocation);
        if (causes.IsEmpty && ServiceProperties.SupportsNodePorts(service))
            AllocateNodePorts(service, stored, allocation);
        if (causes.IsEmpty && ServiceProperties.NeedsHealthCheckNodePort(service))
            AllocateHealthCheckNodePort(service.GetOrAddObject("spec"), stored, allocation);
        if (causes.IsEmpty)
            allocation.PendingReleases.AddRange(GetAllocatedValues(stored).Except(GetAllocatedValues(service)));
        else
            allocation.Rollback();
        return allocation;
    }

    /// <summary>Releases the cluster IPs and node ports of a deleted Service.</summary>
    public void Release(JsonObject service)
    {
        foreach (var (range, number) in GetAllocatedValues(service))
            range.Release(number);
    }

    private IEnumerable<(RangeAllocator Range, UInt128 Number)> GetAllocatedValues(JsonObject? service) =>
        ServiceProperties.GetClusterIPs(service).Where(address => clusterIPAllocators.ContainsKey(address.Family))
            .Select(address => (clusterIPAllocators[address.Family], address.Value))
            .Concat(ServiceProperties.GetNodePorts(service).Select(port => (nodePortAllocator, (UInt128)port)));

    private static bool TryAllocate(RangeAllocator range, UInt128 number, PendingServiceAllocation allocation)
    {
        if (!range.TryAllocate(number))
            return false;
        allocation.Allocated.Add((range, number));
        return true;
    }

    private static UInt128? AllocateAny(RangeAllocator range, PendingServiceAllocation allocation)
    {
        var number = range.AllocateAny();
        if (number is { } allocated)
            allocation.Allocated.Add((range, allocated));
        return number;
    }

    private void AllocateClusterIPs(JsonObject service, JsonObject? stored, PendingServiceAllocation allocation)
    {
        if (stored is not null)
            ServiceFamilies.DowngradeToSingleStack(service, stored);
        ServiceFamilies.ApplyDefaults(service, clusterIPAllocators.ContainsKey(IpFamily.IPv6), allocation.Causes);
        if (!allocation.Causes.IsEmpty || ServiceProperties.IsHeadless(service))
            return;
        var spec = service.GetOrAddObject("spec");
        var storedClusterIPs = ServiceProperties.GetClusterIPs(stored).ToHashSet();
        var clusterIPs = ServiceProperties.GetClusterIPs(service).ToList();
        foreach (var address in clusterIPs.Where(address => !storedClusterIPs.Contains(address)))
        {
            string? error = null;
            if (clusterIPAllocators.GetValueOrDefault(address.Family) is not { } range
                || !range.Contains(address.Value))
                error = "the provided network does not match the current range";
            else if (!TryAllocate(range, address.Value, allocation))
                error = "provided IP is already allocated";
            if (error is not null)
                allocation.Causes.AddInvalid(
                    "spec.clusterIPs", spec["clusterIPs"], $"failed to allocate IP {address}: {error}");
        }

        foreach (var family in spec.GetArray("ipFamilies").EnumerateStrings().Skip(clusterIPs.Count).Select(
            Enum.Parse<IpFamily>))
        {
            if (clusterIPAllocators.GetValueOrDefault(family) is not { } range)
                allocation.Causes.AddInvalid("spec.ipFamilies[0]", family.ToString(), "not configured on this cluster");
            else if (AllocateAny(range, allocation) is { } number)
                clusterIPs.Add(new IpAddress(family, number));
            else
                allocation.Causes.AddInvalid("spec.clusterIPs", null, "failed to allocate a serviceIP: range is full");
        }

        if (clusterIPs.Count == 0)
            return;
        spec["clusterIPs"] = clusterIPs.Select(address => address.ToString()).ToJson();
        spec["clusterIP"] = clusterIPs[0].ToString();
    }

    private void AllocateNodePorts(JsonObject service, JsonObject? stored, PendingServiceAllocation allocation)
    {
        var servicePorts = service.GetObject("spec").GetArray("ports").EnumerateObjects().ToList();
        // A Service can use the same node port for TCP and UDP.
        HashSet<(long Number, string Protocol)> usedNodePorts = [];
        for (var i = 0; i < servicePorts.Count; i++)
        {
            var port = servicePorts[i];
            var path = $"{FieldPath.AppendIndex("spec.ports", i)}.nodePort";
            if (port.GetInt64("nodePort") is { } requested and > 0)
            {
                var isAllocatedByThisWrite = allocation.Allocated.Contains((nodePortAllocator, (UInt128)requested));
                if (!usedNodePorts.Add((requested, port.GetString("protocol") ?? "TCP")))
                    allocation.Causes.AddInvalid(path, requested, "provided port is already allocated");
                else if (!isAllocatedByThisWrite)
                    AllocatePort((int)requested, path, stored, allocation);
            }
            else if (ServiceProperties.NeedsNodePorts(service))
            {
                var sibling = servicePorts.Find(
                    candidate => candidate != port && candidate.GetInt64("port") == port.GetInt64("port")
                    && candidate.GetString("protocol") != port.GetString("protocol")
                    && candidate.GetInt64("nodePort") is > 0);
                if (sibling is not null)
                    port.CopyFrom(sibling, "nodePort");
                else
                    AllocateAnyPort(port, "nodePort", path, allocation);
            }
        }
    }

    private void AllocateHealthCheckNodePort(JsonObject spec, JsonObject? stored, PendingServiceAllocation allocation)
    {
        const string Field = "healthCheckNodePort";
        if (spec.GetInt64(Field) is { } requested and not 0)
            AllocatePort((int)requested, $"spec.{Field}", stored, allocation);
        else
            AllocateAnyPort(spec, Field, $"spec.{Field}", allocation);
    }

    private void AllocatePort(int number, string path, JsonObject? stored, PendingServiceAllocation allocation)
    {
        if (ServiceProperties.GetNodePorts(stored).Contains(number))
            return;
        if (!nodePortAllocator.Contains((UInt128)number))
            allocation.Causes.AddInvalid(
                path, number, "provided port is not in the valid range. The range of valid ports "
                + $"is {MinNodePort}-{MaxNodePort}");
        else if (!TryAllocate(nodePortAllocator, (UInt128)number, allocation))
            allocation.Causes.AddInvalid(path, number, "provided port is already allocated");
    }

    private void AllocateAnyPort(JsonObject fields, string name, string path, PendingServiceAllocation allocation)
    {
        if (AllocateAny(nodePortAllocator, allocation) is { } number)
            fields[name] = (int)number;
        else
            allocation.Causes.AddInvalid(path, 0, $"failed to allocate a {name}: range is full");
    }
}
