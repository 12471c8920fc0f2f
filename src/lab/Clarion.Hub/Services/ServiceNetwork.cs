using System.Net;
using System.Text.Json.Nodes;
using Clarion.Hub.Kinds;
using Clarion.Hub.Schemas;
using Clarion.Schemas;

namespace Clarion.Hub.Services;

/// <summary>What Services are given cluster IPs from.</summary>
/// <param name="IPv6">Cluster IPs of the second; null: the cluster has IPv4 only.</param>
internal sealed record ServiceRanges(IPNetwork IPv4, IPNetwork? IPv6)
{
    /// <summary>As on the clusters that the tests run on.</summary>
    public static ServiceRanges Default { get; } = new(IPNetwork.Parse("10.96.0.0/16"), IPNetwork.Parse("fd96::/108"));
}

/// <summary>What a write of a Service takes and gives back, until it is committed or undone.</summary>
internal sealed record ServiceAssignment(string Name)
{
    /// <summary>Why the Service cannot have what it asks for; nothing is held then.</summary>
    public ApiFailure? Refusal => Causes.IsEmpty ? null : ApiFailure.Invalid(CoreKinds.Service, Name, Causes.All);

    public CauseList Causes { get; } = new();

    public List<(NumberRange Range, UInt128 Number)> Taken { get; } = [];

    public List<(NumberRange Range, UInt128 Number)> Freed { get; } = [];

    /// <summary>The write happened: what the Service no longer uses is free.</summary>
    public void Commit() => Freed.ForEach(held => held.Range.Free(held.Number));

    /// <summary>The write did not happen: what it took is free.</summary>
    public void Undo()
    {
        Taken.ForEach(held => held.Range.Free(held.Number));
        Taken.Clear();
    }
}

/// <summary>Gives Services their cluster IPs and ports. It is not safe for several threads.</summary>
internal sealed class ServiceNetwork
{
    // kube-apiserver's --service-node-port-range.
    private const int NodePortMin = 30000;
    private const int NodePortMax = 32767;

    /// <summary>Of a wide range of addresses no more than this is used, as kube-apiserver has it.</summary>
    private const int AddressBitsMax = 16;

    private readonly Dictionary<IpFamily, NumberRange> addresses = [];
    private readonly NumberRange ports;

    /// <param name="random">Picks where to begin looking.</param>
    public ServiceNetwork(ServiceRanges ranges, Random random)
    {
        ports = new(NodePortMin, NodePortMax - NodePortMin + 1, random);
        foreach (var range in new[] { ranges.IPv4, ranges.IPv6 }.OfType<IPNetwork>())
        {
            // The first is the network, the last of IPv4 the broadcast: neither is given.
            var network = IpAddress.From(range.BaseAddress);
            var count = (1 << Math.Min(network.BitCount - range.PrefixLength, AddressBitsMax)) - 2;
            addresses.Add(network.Family, new(network.Value + 1, count, random));
        }
    }

    /// <summary>
    /// Fills in what an admitted Service lacks, and reserves it. Afterwards the write either happens, then
    /// <see cref="ServiceAssignment.Commit"/>, or does not, then <see cref="ServiceAssignment.Undo"/>.
    /// </summary>
    /// <param name="service">The Service as admission made it; filled in.</param>
    /// <param name="stored">The Service as it is, or null for a new one; not changed.</param>
    public ServiceAssignment Assign(JsonObject service, JsonObject? stored)
    {
        var assignment = new ServiceAssignment(service.Metadata().TextOrEmpty("name"));
        var causes = assignment.Causes;
        if (ServiceShape.HasClusterIPs(service))
            AssignAddresses(service, stored, assignment);
        if (causes.IsEmpty && ServiceShape.MayHaveNodePorts(service))
            AssignNodePorts(service, stored, assignment);
        if (causes.IsEmpty && ServiceShape.HasHealthCheckPort(service))
            AssignHealthCheckPort(service.Make("spec"), stored, assignment);
        if (causes.IsEmpty)
            assignment.Freed.AddRange(HeldBy(stored).Except(HeldBy(service)));
        else
            assignment.Undo();
        return assignment;
    }

    /// <summary>A Service is gone: all it had is free.</summary>
    public void Release(JsonObject service)
    {
        foreach (var (range, number) in HeldBy(service))
            range.Free(number);
    }

    private IEnumerable<(NumberRange Range, UInt128 Number)> HeldBy(JsonObject? service) =>
        ServiceShape.Addresses(service).Where(address => addresses.ContainsKey(address.Family))
            .Select(address => (addresses[address.Family], address.Value))
            .Concat(ServiceShape.Ports(service).Select(port => (ports, (UInt128)port)));

    private static bool TryTake(NumberRange range, UInt128 number, ServiceAssignment assignment)
    {
        if (!range.TryAllocate(number))
            return false;
        assignment.Taken.Add((range, number));
        return true;
    }

    private static UInt128? AllocateAny(NumberRange range, ServiceAssignment assignment)
    {
        var number = range.AllocateAny();
        if (number is { } taken)
            assignment.Taken.Add((range, taken));
        return number;
    }

    private void AssignAddresses(JsonObject service, JsonObject? stored, ServiceAssignment assignment)
    {
        if (stored is not null)
            ServiceFamilies.Narrow(service, stored);
        ServiceFamilies.FillIn(service, addresses.ContainsKey(IpFamily.IPv6), assignment.Causes);
        if (!assignment.Causes.IsEmpty || ServiceShape.IsHeadless(service))
            return;
        var spec = service.Make("spec");
        var had = ServiceShape.Addresses(stored).ToHashSet();
        var given = ServiceShape.Addresses(service).ToList();
        foreach (var address in given.Where(address => !had.Contains(address)))
        {
            var problem = addresses.GetValueOrDefault(address.Family) is not { } range || !range.Contains(address.Value)
                ? "the provided network does not match the current range"
                : TryTake(range, address.Value, assignment) ? null : "provided IP is already allocated";
            if (problem is not null)
                assignment.Causes.Invalid(
                    "spec.clusterIPs", spec["clusterIPs"], $"failed to allocate IP {address}: {problem}");
        }

        foreach (var family in spec.Array("ipFamilies").Texts().Skip(given.Count).Select(Enum.Parse<IpFamily>))
        {
            if (addresses.GetValueOrDefault(family) is not { } range)
                assignment.Causes.Invalid("spec.ipFamilies[0]", family.ToString(), "not configured on this cluster");
            else if (AllocateAny(range, assignment) is { } number)
                given.Add(new(family, number));
            else
                assignment.Causes.Invalid("spec.clusterIPs", null, "failed to allocate a serviceIP: range is full");
        }

        if (given.Count == 0)
            return;
        spec["clusterIPs"] = given.Select(address => address.ToString()).ToJson();
        spec["clusterIP"] = given[0].ToString();
    }

    private void AssignNodePorts(JsonObject service, JsonObject? stored, ServiceAssignment assignment)
    {
        var all = service.Object("spec").Array("ports").Objects().ToList();
        // One number may serve TCP and UDP of the same Service.
        HashSet<(long Number, string Protocol)> used = [];
        for (var i = 0; i < all.Count; i++)
        {
            var (port, path) = (all[i], $"{FieldPath.Item("spec.ports", i)}.nodePort");
            if (port.Number("nodePort") is { } asked and > 0)
            {
                var isOwn = assignment.Taken.Contains((ports, (UInt128)asked));
                if (!used.Add((asked, port.TextOf("protocol") ?? "TCP")))
                    assignment.Causes.Invalid(path, asked, "provided port is already allocated");
                else if (!isOwn)
                    AllocatePort((int)asked, path, stored, assignment);
            }
            else if (ServiceShape.WantsNodePorts(service))
            {
                var twin = all.Find(other => other != port && other.Number("port") == port.Number("port")
                    && other.TextOf("protocol") != port.TextOf("protocol") && other.Number("nodePort") is > 0);
                if (twin is not null)
                    port.CopyFrom(twin, "nodePort");
                else
                    GiveAnyPort(port, "nodePort", path, assignment);
            }
        }
    }

    private void AssignHealthCheckPort(JsonObject spec, JsonObject? stored, ServiceAssignment assignment)
    {
        const string Field = "healthCheckNodePort";
        if (spec.Number(Field) is { } asked and not 0)
            AllocatePort((int)asked, $"spec.{Field}", stored, assignment);
        else
            GiveAnyPort(spec, Field, $"spec.{Field}", assignment);
    }

    private void AllocatePort(int number, string path, JsonObject? stored, ServiceAssignment assignment)
    {
        if (ServiceShape.Ports(stored).Contains(number))
            return;
        if (!ports.Contains((UInt128)number))
            assignment.Causes.Invalid(path, number, "provided port is not in the valid range. The range of valid ports "
                + $"is {NodePortMin}-{NodePortMax}");
        else if (!TryTake(ports, (UInt128)number, assignment))
            assignment.Causes.Invalid(path, number, "provided port is already allocated");
    }

    private void GiveAnyPort(JsonObject fields, string name, string path, ServiceAssignment assignment)
    {
        if (AllocateAny(ports, assignment) is { } number)
            fields[name] = (int)number;
        else
            assignment.Causes.Invalid(path, 0, $"failed to allocate a {name}: range is full");
    }
}
