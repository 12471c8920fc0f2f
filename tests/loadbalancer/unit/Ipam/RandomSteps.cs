using Clarion.Ipam.Network;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Primitives;
using Clarion.Primitives.Selectors;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>
/// Maps integers to allocator events for property tests. The address space is small, so Services often conflict, share
/// addresses, wait for an address, change address or lose their pool.
/// </summary>
internal static class RandomSteps
{
    private const int ServiceCount = 7;

    private static readonly AddressPool DualStackPool = Cluster.CreatePool("p", "10.0.0.0/30", "fd00::/127");

    private static readonly AddressPool RestrictedPool = Cluster.CreatePool("q", "10.0.1.255-10.0.2.1") with
    {
        Allocation = new PoolAllocation()
        {
            Priority = 5,
            Namespaces = ["a"],
            NamespaceSelectors = [Cluster.CreateSelector("team", "x")],
            ServiceSelectors = [Cluster.CreateSelector("app", "web")],
        },
    };

    private static readonly AddressPool ManualPool =
        Cluster.CreatePool("r", "10.0.3.0/31", "fd03::/128") with { AutoAssign = false };

    private static readonly Configuration[] Configurations =
    [
        CreateConfiguration(DualStackPool, RestrictedPool),
        CreateConfiguration(DualStackPool with { AvoidBuggyIps = true },
            RestrictedPool with { Allocation = new PoolAllocation() { Priority = 1 } }, ManualPool),
        CreateConfiguration(),
        CreateConfiguration(RestrictedPool, ManualPool)
            with { FrozenPools = [new FrozenPool(new PoolName("p"), DualStackPool.Ranges, LabelSet.Empty)] },
        CreateConfiguration(
            Cluster.CreatePool("p4", "10.0.0.0/30"), Cluster.CreatePool("p6", "fd00::/127"), ManualPool),
        CreateConfiguration(Cluster.CreatePool("p", "10.0.0.2-10.0.0.3", "10.0.0.0-10.0.0.0", "fd00::1-fd00::4")),
        CreateConfiguration(DualStackPool, RestrictedPool)
            with { HostAddresses = Cluster.CreateHostAddresses("10.0.0.0", "10.0.0.1", "10.0.1.255", "fd00::") },
        CreateConfiguration(DualStackPool with { AvoidBuggyIps = true })
            with { HostAddresses = Cluster.CreateHostAddresses("10.0.0.0", "fd00::1") },
        CreateConfiguration(ManualPool) with
        {
            FrozenPools = [new FrozenPool(new PoolName("p"), DualStackPool.Ranges, LabelSet.Empty)],
            HostAddresses = Cluster.CreateHostAddresses("10.0.0.1", "10.0.3.0", "fd00::"),
        },
    ];

    private static readonly string[][] ForeignAddresses =
        [["10.0.0.1"], ["10.0.0.2"], ["fd00::1", "10.0.0.1"], ["10.0.3.0"]];

    private static readonly string[][] SharingNamespaces = [[], ["a"], ["b"], ["*"]];

    private static readonly string[][] UnmanagedAddresses = [[], ["10.0.0.1"], ["10.0.0.2", "fd00::1"], ["10.0.2.0"]];

    /// <summary>The times by which the clock advances, in seconds.</summary>
    private static readonly int[] Delays = [4, 10, 10, 300];

    /// <summary>Outdated or forged records for a restored Service. Null stands for its own record.</summary>
    private static readonly AddressRecord?[] Records =
    [
        null,
        null,
        default(AddressRecord),
        new AddressRecord(IpAddress.ParseOrThrow("10.0.0.2"), IpAddress.ParseOrThrow("fd03::"), new PoolName("p")),
        new AddressRecord(IpAddress.ParseOrThrow("10.0.2.1"), null, new PoolName("q")),
    ];

    private static readonly NodeNetwork[] Reports =
    [
        NodeNetwork.Unknown,
        new NodeNetwork { Hosts = Cluster.CreateHostAddresses("10.0.0.1") },
        new NodeNetwork { Hosts = Cluster.CreateAdditionalAddresses("10.0.0.0", "fd00::") },
        new NodeNetwork { Hosts = Cluster.CreateAdditionalAddresses("10.0.0.1", "10.0.0.2", "10.0.3.1") },
        new NodeNetwork { Hosts = Cluster.CreateHostAddresses("10.0.0.0", "fd03::") },
    ];

    public static void Apply(Cluster cluster, int step)
    {
        var numbers = new NumberSequence(step);
        var index = numbers.Next(ServiceCount);
        var name = $"s{index}";
        switch (numbers.Next(14))
        {
            case < 7:
                cluster.Put(CreateRandomRequest(cluster, name, index, ref numbers));
                break;
            case 7 when cluster.Requests.ContainsKey(name):
                cluster.Delete(name);
                break;
            case 8:
                cluster.Configure(Configurations[numbers.Next(Configurations.Length)]);
                break;
            case 9:
                var labels = numbers.Next(2) == 0 ? LabelSet.Empty : Cluster.CreateLabels("team", "x");
                cluster.SetNamespaceLabels(index % 2 == 0 ? "a" : "b", labels);
                break;
            case 10:
                cluster.Advance(TimeSpan.FromSeconds(Delays[numbers.Next(Delays.Length)]));
                break;
            case 11:
                cluster.PutUnmanaged($"o{index % 2}", UnmanagedAddresses[numbers.Next(UnmanagedAddresses.Length)]);
                break;
            case 12 when cluster.Requests.TryGetValue(name, out var backup):
                cluster.Delete(name);
                cluster.Restore(backup with { Record = Records[numbers.Next(Records.Length)] ?? backup.Record });
                break;
            case 13:
                cluster.Report($"n{index % 2}", Reports[numbers.Next(Reports.Length)]);
                break;
        }
    }

    private static ServiceRequest CreateRandomRequest(
        Cluster cluster, string name, int index, ref NumberSequence numbers)
    {
        var previous = cluster.Requests.GetValueOrDefault(name);
        return new ServiceRequest(new ServiceName(index % 2 == 0 ? "a" : "b", name))
        {
            Uid = previous?.Uid ?? name,
            CreationTimestamp = previous?.CreationTimestamp ?? DateTimeOffset.UnixEpoch.AddSeconds(index / 2),
            IsLoadBalancer = numbers.Next(8) > 0,
            Families = numbers.Next(6) switch
            {
                0 => [],
                1 => [IpFamily.IPv6],
                2 => [IpFamily.IPv4, IpFamily.IPv6],
                3 => [IpFamily.IPv6, IpFamily.IPv4],
                _ => [IpFamily.IPv4],
            },
            FamilyPolicy = numbers.Next(2) == 0 ? FamilyPolicy.PreferDualStack : FamilyPolicy.RequireDualStack,
            SharingKey = numbers.Next(3) == 0 ? null : "k",
            BackendKey = numbers.Next(4) == 0 ? "app=web" : "",
            Ports = [new PortKey(TransportProtocol.Tcp, numbers.Next(4))],
            Labels = numbers.Next(2) == 0 ? LabelSet.Empty : Cluster.CreateLabels("app", "web"),
            RequestedPool = numbers.Next(5) switch { 0 => new PoolName("p"), 1 => new PoolName("r"), _ => null },
            RequestedAddresses = numbers.Next(7) switch
            {
                0 => [IpAddress.ParseOrThrow("10.0.0.1")],
                1 => [IpAddress.ParseOrThrow("fd00::1"), IpAddress.ParseOrThrow("10.0.0.1")],
                2 => [IpAddress.ParseOrThrow("10.0.2.0")],
                _ => [],
            },
            AssignedAddresses = previous?.AssignedAddresses ?? [],
            RecordedPool = previous?.RecordedPool,
            Record = previous?.Record ?? default,
            ExternalAddresses = numbers.Next(10) == 0 ? [IpAddress.ParseOrThrow("10.0.0.3")] : [],
            ForeignRequest = numbers.Next(4) == 0 ? CreateForeignRequest(numbers.Next(ForeignAddresses.Length)) : null,
            SharingScope = numbers.Next(5) switch
            {
                0 => SharingScope.Cilium,
                1 => SharingScope.KubeVip,
                _ => SharingScope.MetalLb,
            },
            SharingNamespaces = [.. SharingNamespaces[numbers.Next(SharingNamespaces.Length)]],
        };
    }

    /// <summary>Creates one of four requests in Cilium's annotation.</summary>
    public static ForeignRequest CreateForeignRequest(int number) => new(
        "lbipam.cilium.io/ips",
        [.. ForeignAddresses[number % ForeignAddresses.Length].Select(IpAddress.ParseOrThrow)],
        null);

    private static Configuration CreateConfiguration(params AddressPool[] pools) => new() { Pools = [.. pools] };

    /// <summary>Derives a deterministic sequence of small numbers from a seed.</summary>
    private ref struct NumberSequence(int seed)
    {
        private ulong state = (ulong)seed;

        public int Next(int count)
        {
            state = (state * 6364136223846793005) + 1442695040888963407;
            return (int)((state >> 33) % (ulong)count);
        }
    }
}
