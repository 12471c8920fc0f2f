using System.Collections.Immutable;
using Clarion.Ipam;
using Clarion.Ipam.Network;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Model.Hosts;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Primitives;
using Clarion.Primitives.Selectors;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>
/// A test harness with an allocator and a set of Services. Like the controller, it writes the allocator's outcomes to
/// each Service, and the allocator receives the updated Service.
/// </summary>
internal sealed class Cluster
{
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    private readonly Outbox<AllocationOutcome> outbox = new();
    private readonly Dictionary<string, ServiceRequest> requests = [];
    private readonly Dictionary<string, AllocationOutcome> outcomes = [];
    private readonly Dictionary<string, NodeNetwork> reports = [];
    private int createdCount;

    private readonly Dictionary<string, LabelSet> namespaces = [];

    public Allocator Allocator { get; private set; } = new(GracePeriod);

    public Configuration Configuration { get; private set; } = Configuration.Empty;

    public IReadOnlyDictionary<string, LabelSet> Namespaces => namespaces;

    /// <summary>The addresses in the status of Services that other load balancers manage.</summary>
    public Dictionary<string, ImmutableArray<IpAddress>> UnmanagedServices { get; } = [];

    public Instant Now { get; private set; } = Instant.Zero;

    /// <summary>The time of the last restart or configuration change.</summary>
    public Instant LastReconfiguredAt { get; private set; }

    /// <summary>Whether the current allocator has received a configuration with a pool.</summary>
    public bool HasSeenPool { get; private set; }

    public IReadOnlyDictionary<string, NodeNetwork> Reports => reports;

    public IReadOnlyDictionary<string, ServiceRequest> Requests => requests;

    public IReadOnlyDictionary<string, AllocationOutcome> Outcomes => outcomes;

    /// <summary>The number of outcomes that the last event produced.</summary>
    public int LastOutcomeCount { get; private set; }

    /// <summary>Creates a synced cluster with the given pools and the namespace <c>shop</c>.</summary>
    public static Cluster Create(params AddressPool[] pools)
    {
        var cluster = new Cluster();
        cluster.SetNamespaceLabels("shop", LabelSet.Empty);
        cluster.SetPools(pools);
        cluster.Send(new Synced());
        return cluster;
    }

    public static AddressPool CreatePool(string name, params string[] ranges) => new(
        new PoolName(name), [.. ranges.Select(ParseRange)]);

    public static IpRange ParseRange(string text)
    {
        if (Prefix.TryParse(text, out var prefix))
            return IpRange.FromPrefix(prefix);
        var bounds = text.Split('-');
        return new IpRange(IpAddress.ParseOrThrow(bounds[0]), IpAddress.ParseOrThrow(bounds[^1]));
    }

    /// <summary>Creates protected addresses that belong to node <c>n1</c>, in the given order.</summary>
    public static ImmutableArray<HostAddress> CreateHostAddresses(params string[] addresses) =>
    [
        .. addresses.Select(IpAddress.ParseOrThrow)
            .Select(address => new HostAddress(address, "node \"n1\"", HostAddressKind.Protected)),
    ];

    /// <summary>Creates addresses of node <c>n1</c> that are assigned last.</summary>
    public static ImmutableArray<HostAddress> CreateAdditionalAddresses(params string[] addresses) =>
        [.. CreateHostAddresses(addresses).Select(host => host with { Kind = HostAddressKind.Additional })];

    public static LabelSet CreateLabels(string key, string value) => LabelSet.From([KeyValuePair.Create(key, value)]);

    public static Selector CreateSelector(string key, string value) =>
        new([new Requirement(key, SelectorOperator.In, [value])]);

    public static ServiceRequest CreateRequest(string name) => new(new ServiceName("shop", name))
    {
        Uid = name,
        IsLoadBalancer = true,
        Families = [IpFamily.IPv4],
        Ports = [new PortKey(TransportProtocol.Tcp, 80)],
    };

    public void SetPools(params AddressPool[] pools) =>
        Configure(new Configuration() { Pools = [.. pools.OrderBy(pool => pool.Name)] });

    public void Configure(Configuration configuration)
    {
        Configuration = configuration;
        Send(new ConfigurationChanged(configuration));
    }

    public void SetNamespaceLabels(string name, LabelSet labels)
    {
        namespaces[name] = labels;
        Send(new NamespaceChanged(name, labels));
    }

    /// <summary>
    /// Simulates a controller restart, in which a new allocator receives all objects in random order.
    /// </summary>
    public void Restart(Random random)
    {
        Allocator = new(GracePeriod);
        outcomes.Clear();
        HasSeenPool = false;
        AllocatorEvent[] events =
        [
            .. namespaces.Select(pair => new NamespaceChanged(pair.Key, pair.Value)),
            .. requests.Values.Select(request => new ServiceChanged(request)),
            .. UnmanagedServices.Select(
                pair => new UnmanagedServiceChanged(new ServiceName("other", pair.Key), pair.Value)),
            .. reports.Select(pair => new NodeNetworkChanged(new NodeName(pair.Key), pair.Value)),
            new ConfigurationChanged(Configuration),
        ];
        random.Shuffle(events);
        foreach (var input in events)
            Send(input);
        Send(new Synced());
    }

    /// <summary>Simulates a reinstallation, in which a new controller starts before any pool exists.</summary>
    public void Reinstall(Random random)
    {
        Configuration = Configuration.Empty;
        Restart(random);
    }

    /// <summary>Creates a Service from a backup, which has the annotations but no status or UID.</summary>
    public void Restore(ServiceRequest backup) => Put(backup with
    {
        Uid = $"restored-{createdCount}",
        CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(createdCount++),
        AssignedAddresses = [],
        HasAllocationCondition = false,
    });

    /// <summary>Sets the facts that the speaker on a node reports.</summary>
    public void Report(string node, NodeNetwork network)
    {
        reports[node] = network;
        Send(new NodeNetworkChanged(new NodeName(node), network));
    }

    /// <summary>
    /// Creates or updates a Service in namespace <c>shop</c>. Returns its addresses, or the reason why it has none.
    /// </summary>
    public string Put(string name, Func<ServiceRequest, ServiceRequest>? change = null)
    {
        if (!requests.TryGetValue(name, out var request))
            request = CreateRequest(name)
                with { CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(createdCount++) };
        Put(change is null ? request : change(request));
        return this[name];
    }

    public void Put(ServiceRequest request)
    {
        requests[request.Name.Name] = request;
        Send(new ServiceChanged(request));
        // The controller also corrects a record that differs from an unchanged outcome.
        var name = request.Name.Name;
        if (outcomes.TryGetValue(name, out var outcome) && outcome.Record != requests[name].Record)
        {
            Write(outcome);
            Allocator.Handle(new ServiceChanged(requests[name]), Now, outbox);
        }
    }

    /// <summary>Sets the addresses of a Service that another load balancer manages.</summary>
    public void PutUnmanaged(string name, params IEnumerable<string> addresses)
    {
        UnmanagedServices[name] = [.. addresses.Select(IpAddress.ParseOrThrow)];
        Send(new UnmanagedServiceChanged(new ServiceName("other", name), UnmanagedServices[name]));
    }

    public void Delete(string name)
    {
        var service = requests[name].Name;
        requests.Remove(name);
        outcomes.Remove(name);
        Send(new ServiceDeleted(service));
    }

    public void Advance(TimeSpan time)
    {
        var end = Now + time;
        LastOutcomeCount = 0;
        while (Allocator.NextDeadline is { } deadline && deadline <= end)
        {
            Now = deadline > Now ? deadline : Now;
            outbox.Clear();
            Allocator.OnDeadline(Now, outbox);
            ApplyOutcomes();
        }

        Now = end;
    }

    public void Send(AllocatorEvent input)
    {
        if (input is ConfigurationChanged { Configuration: var configuration })
        {
            LastReconfiguredAt = Now;
            HasSeenPool |= !configuration.Pools.IsEmpty || !configuration.FrozenPools.IsEmpty;
        }

        outbox.Clear();
        Allocator.Handle(input, Now, outbox);
        ApplyOutcomes();
    }

    /// <summary>The addresses of a Service, or the reason why it has none.</summary>
    public string this[string name] => outcomes[name] is { Addresses.Count: > 0 } outcome
        ? outcome.Addresses.ToString()
        : GetReason(name).ToString();

    public AllocationReason GetReason(string name) => outcomes[name].Reason;

    public ImmutableArray<IpAddress> GetAddresses(string name)
    {
        var pair = outcomes.TryGetValue(name, out var outcome) ? outcome.Addresses : AddressPair.None;
        return [.. Enumerable.Range(0, pair.Count).Select(i => pair[i])];
    }

    public PoolUsage GetUsage(string pool) => Allocator.Usage.Single(usage => usage.Pool.Value == pool);

    private void ApplyOutcomes()
    {
        LastOutcomeCount = outbox.Count;
        while (outbox.Count > 0)
        {
            var written = outbox.Items.ToArray();
            outbox.Clear();
            foreach (var outcome in written)
                Write(outcome);
            foreach (var name in written.Select(outcome => outcome.Service.Name).Distinct())
                Allocator.Handle(new ServiceChanged(requests[name]), Now, outbox);
        }
    }

    private void Write(AllocationOutcome outcome)
    {
        var name = outcome.Service.Name;
        outcomes[name] = outcome;
        requests[name] = requests[name] with
        {
            AssignedAddresses = GetAddresses(name),
            RecordedPool = outcome.Pool,
            Record = AddressRecord.Parse(outcome.Record.Format(outcome.Service), outcome.Service),
            HasAllocationCondition = outcome.Reason != AllocationReason.NotLoadBalancer,
        };
    }
}
