using Clarion.Ipam;
using Clarion.Ipam.Network;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using FsCheck.Fluent;

namespace Clarion.Tests.Unit.Ipam;

public sealed class AllocatorPropertyTests
{
    [Fact]
    public void Allocator_invariants_hold_after_every_random_event() =>
        ForAll((_, oracle, _) => oracle.Check());

    /// <summary>
    /// Regression test: a Service held 10.0.0.0 when its pool enabled avoidBuggyIPs, and the count of free addresses
    /// was one too low.
    /// </summary>
    [Fact]
    public void Free_count_is_correct_when_a_pool_starts_avoiding_an_assigned_address()
    {
        var pool = Cluster.CreatePool("p", "10.0.0.0/30");
        var cluster = Cluster.Create(pool);
        cluster.PutUnmanaged("other", "10.0.0.0");
        cluster.SetPools(pool with { AvoidBuggyIps = true });
        Assert.Equal(3, cluster.GetUsage("p").AvailableIPv4);
    }

    [Fact]
    public void Adding_or_changing_a_foreign_request_never_moves_an_assigned_address() =>
        ForAllFinalStates((cluster, random) =>
        {
            var expected = GetSatisfiedServices(cluster);
            foreach (var request in expected)
            {
                var foreignRequest = RandomSteps.CreateForeignRequest(random.Next());
                cluster.Put(request.Name.Name, current => current with { ForeignRequest = foreignRequest });
                AssertAddressesKept(cluster, expected);
            }

            cluster.Restart(random);
            AssertAddressesKept(cluster, expected);
        });

    [Fact]
    public void Conflicts_on_every_assigned_address_never_leave_a_Service_with_fewer_addresses() =>
        ForAllFinalStates((cluster, _) =>
        {
            var expected = GetSatisfiedServices(cluster);
            var oracle = new AllocationOracle(cluster);
            for (var round = 0; round <= Allocator.MaxConflicts; round++)
            {
                var assigned = cluster.Requests.Values.SelectMany(request => request.AssignedAddresses);
                cluster.Report("proxied", new NodeNetwork { Conflicts = [.. assigned] });
                cluster.Advance(Allocator.ConflictConfirmationTime);
                oracle.Check();
                Assert.All(expected, request =>
                    Assert.Equal(request.AssignedAddresses.Length, cluster.GetAddresses(request.Name.Name).Length));
            }
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_host_or_conflict_changes_an_adopted_or_announced_address(bool isAdopted) =>
        ForAllFinalStates((cluster, random) =>
        {
            var expected = GetSatisfiedServices(cluster);
            var assigned = expected.SelectMany(request => request.AssignedAddresses).Distinct().Order().ToList();
            var names = assigned.Select(address => $"{address}").ToArray();
            if (isAdopted)
                cluster.Restart(random);
            else
                cluster.Report("owner", new NodeNetwork { Announced = [.. names.Select(Cluster.ParseRange)] });

            var hosts = Cluster.CreateHostAddresses(names);
            cluster.Report("first", new NodeNetwork { Hosts = Cluster.CreateAdditionalAddresses(names) });
            cluster.Report("second", new NodeNetwork { Hosts = hosts, Conflicts = [.. assigned] });
            cluster.Configure(cluster.Configuration with { HostAddresses = hosts });
            cluster.Advance(TimeSpan.FromHours(1));
            AssertAddressesKept(cluster, expected);
        });

    [Fact]
    public void Replaying_the_current_state_changes_no_outcome() => ForAll((cluster, _, _) =>
    {
        var outcomesBefore = cluster.Outcomes.ToDictionary();
        AllocatorEvent[] replayedEvents =
        [
            new ConfigurationChanged(cluster.Configuration),
            .. cluster.Namespaces.Select(pair => new NamespaceChanged(pair.Key, pair.Value)),
            .. cluster.Requests.Values.Select(request => new ServiceChanged(request)),
        ];
        foreach (var input in replayedEvents)
        {
            cluster.Send(input);
            Assert.Equal(outcomesBefore, cluster.Outcomes);
            Assert.Equal(0, cluster.LastOutcomeCount);
        }
    });

    [Fact]
    public void Restart_gives_the_same_outcomes_for_any_event_order() => ForAll((cluster, oracle, step) =>
    {
        // A restart forgets the holds, and a hold can keep a Service from regaining its recorded address.
        if (cluster.Requests.Values.Any(request => IsWaitingForRecordedAddress(cluster, request)))
            cluster.Advance(Allocator.HoldTime);
        var outcomesBefore = cluster.Outcomes.Values.OrderBy(outcome => outcome.Service).ToList<AllocationOutcome>();
        cluster.Restart(new Random(step));
        oracle.ResetGracePeriods();

        Assert.Equal(
            outcomesBefore.Select(outcome => (outcome.Service, outcome.Addresses, outcome.Pool)),
            cluster.Outcomes.Values.OrderBy(outcome => outcome.Service)
                .Select(outcome => (outcome.Service, outcome.Addresses, outcome.Pool)));
        Assert.Equal(0, cluster.Allocator.DuplicateCount);
        oracle.Check();
    });

    [Fact]
    public void Reinstallation_changes_no_address_when_the_pools_return_late_and_one_at_a_time() =>
        ForAllFinalStates((cluster, random) =>
        {
            var configuration = cluster.Configuration;
            var expected = GetSatisfiedServices(cluster);
            cluster.Reinstall(random);
            cluster.Advance(TimeSpan.FromHours(1));
            AssertAddressesKept(cluster, expected);

            var pools = configuration.Pools.ToArray();
            random.Shuffle(pools);
            for (var count = 1; count <= pools.Length; count++)
            {
                cluster.Configure(configuration with { Pools = [.. pools.Take(count)] });
                cluster.Advance(TimeSpan.FromMinutes(4));
                AssertAddressesKept(cluster, expected);
            }
        });

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    public void Renaming_a_pool_changes_no_address(int gapSeconds) => ForAllFinalStates((cluster, random) =>
    {
        // An earlier grace period must not end during the gap.
        cluster.Advance(Allocator.HoldTime);
        var configuration = cluster.Configuration;
        if (configuration.Pools.IsEmpty)
            return;
        var pool = configuration.Pools[random.Next(configuration.Pools.Length)];
        var expected = GetSatisfiedServices(cluster);
        if (gapSeconds > 0)
            cluster.Configure(configuration with { Pools = configuration.Pools.Remove(pool) });
        cluster.Advance(TimeSpan.FromSeconds(gapSeconds));
        var renamed = pool with { Name = new PoolName("renamed") };
        RequestRenamedPool(cluster, pool.Name, renamed.Name);
        cluster.Configure(configuration with { Pools = configuration.Pools.Replace(pool, renamed) });

        AssertAddressesKept(cluster, expected, canBeRequestedByAnother: gapSeconds > 0);
    });

    [Fact]
    public void Renaming_a_pool_by_creating_the_new_one_first_changes_no_address() =>
        ForAllFinalStates((cluster, random) =>
        {
            var configuration = cluster.Configuration;
            if (configuration.Pools.IsEmpty)
                return;
            var pool = configuration.Pools[random.Next(configuration.Pools.Length)];
            var renamed = pool with { Name = new PoolName("renamed") };
            var expected = GetSatisfiedServices(cluster);
            cluster.Configure(configuration with { StandbyPools = [new StandbyPool(renamed, pool.Name)] });
            RequestRenamedPool(cluster, pool.Name, renamed.Name);
            cluster.Advance(TimeSpan.FromHours(1));
            AssertAddressesKept(cluster, expected);

            cluster.Configure(configuration with { Pools = configuration.Pools.Replace(pool, renamed) });
            cluster.Advance(TimeSpan.FromHours(1));
            AssertAddressesKept(cluster, expected);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Restore_in_any_order_returns_the_recorded_addresses(bool arePoolsRestoredLast) =>
        ForAllFinalStates((original, random) =>
        {
            var expected = GetSatisfiedServices(original)
                .FindAll(request => MayRegain(request, original.Configuration));
            var cluster = CreateWithNamespaces(original);
            if (!arePoolsRestoredLast)
                cluster.Configure(original.Configuration);
            RestoreInRandomOrder(cluster, expected, random);
            cluster.Configure(original.Configuration);

            AssertAddressesKept(cluster, expected);
        });

    [Fact]
    public void Restored_Services_regain_their_addresses_before_older_Services_without_a_record_are_served() =>
        ForAllFinalStates((original, random) =>
        {
            var expected = GetSatisfiedServices(original)
                .FindAll(request => MayRegain(request, original.Configuration));
            var cluster = CreateWithNamespaces(original);
            // The pools are too small for all Services, so the newcomers would also take reserved addresses.
            for (var index = 0; index < 8; index++)
                cluster.Put($"newcomer{index}");
            RestoreInRandomOrder(cluster, expected, random);
            cluster.Configure(original.Configuration);

            AssertAddressesKept(cluster, expected);
        });

    private static bool IsWaitingForRecordedAddress(Cluster cluster, ServiceRequest request) =>
        request.IsLoadBalancer && request.Families.Any(family =>
            request.Record.Find(family) is { } address && !request.AssignedAddresses.Contains(address)
            && cluster.Configuration.FindPool(address, request.Record.Pool) is { IsFrozen: false });

    private static Cluster CreateWithNamespaces(Cluster original)
    {
        var cluster = Cluster.Create();
        foreach (var (name, labels) in original.Namespaces)
            cluster.SetNamespaceLabels(name, labels);
        return cluster;
    }

    private static void RestoreInRandomOrder(Cluster cluster, List<ServiceRequest> services, Random random)
    {
        var backup = services.Select(request => request with { ExternalAddresses = [] }).ToArray();
        random.Shuffle(backup);
        foreach (var request in backup)
            cluster.Restore(request);
    }

    private static void RequestRenamedPool(Cluster cluster, PoolName oldName, PoolName newName)
    {
        foreach (var request in cluster.Requests.Values.Where(request => request.RequestedPool == oldName).ToList())
            cluster.Put(request with { RequestedPool = newName });
    }

    /// <summary>Returns the Services that have all their addresses from an active pool.</summary>
    private static List<ServiceRequest> GetSatisfiedServices(Cluster cluster) =>
    [
        .. cluster.Requests.Values.Where(request =>
            cluster.GetReason(request.Name.Name) == AllocationReason.Allocated
            && request.AssignedAddresses.Length == request.Families.Length
            && request.AssignedAddresses.All(
                address => cluster.Configuration.FindPool(address, request.RecordedPool) is { IsFrozen: false })),
    ];

    /// <summary>Returns whether the Service could get an address from its pool without a record.</summary>
    private static bool MayRegain(ServiceRequest request, Configuration configuration) =>
        !HasUnappliedForeignRequest(request)
        && request.AssignedAddresses.All(address => configuration.FindHost(address) is null)
        && (request.RequestedPool is not null || !request.RequestedAddresses.IsEmpty
            || request.ForeignRequest is not null
            || configuration.Pools.Single(pool => pool.Name == request.RecordedPool).AutoAssign);

    /// <summary>Returns whether the Service may get other addresses once it has released its current ones.</summary>
    private static bool HasUnappliedForeignRequest(ServiceRequest request) =>
        request.ForeignRequest is { } foreign && !foreign.Addresses.ToHashSet().SetEquals(request.AssignedAddresses);

    /// <param name="canBeRequestedByAnother">
    /// Whether the addresses were released for a while, in which case they can be lost to an explicit request, to
    /// another load balancer or to a protected host.
    /// </param>
    private static void AssertAddressesKept(
        Cluster cluster, List<ServiceRequest> expected, bool canBeRequestedByAnother = false)
    {
        foreach (var request in expected.Where(item => !canBeRequestedByAnother || !HasUnappliedForeignRequest(item)))
        {
            var contested = cluster.Requests.Values.Where(other => other.Name != request.Name)
                .SelectMany(other => other.RequestedAddresses.Concat(other.ForeignRequest?.Addresses ?? []))
                .Concat(cluster.UnmanagedServices.Values.SelectMany(addresses => addresses))
                .Concat(request.AssignedAddresses.Where(new AllocationOracle(cluster).IsProtected));
            if (!canBeRequestedByAnother || !contested.Intersect(request.AssignedAddresses).Any())
                Assert.Equal(request.AssignedAddresses.Order(), cluster.GetAddresses(request.Name.Name).Order());
        }
    }

    /// <summary>Runs a scenario on the state that results from random events.</summary>
    private static void ForAllFinalStates(Action<Cluster, Random> scenario) =>
        Prop.ForAll(Arb.From(Gen.Choose(0, int.MaxValue).ArrayOf(40), Shrink), steps =>
        {
            var cluster = Cluster.Create();
            foreach (var step in steps)
                RandomSteps.Apply(cluster, step);
            scenario(cluster, new Random(steps.FirstOrDefault()));
        }).Verify(cases: 300);

    /// <summary>Runs a check after each random event. The check also receives the number of that event.</summary>
    private static void ForAll(Action<Cluster, AllocationOracle, int> check) =>
        Prop.ForAll(Arb.From(Gen.Choose(0, int.MaxValue).ArrayOf(60), Shrink), steps => Run(steps, check))
            .Verify(cases: 150);

    private static void Run(int[] steps, Action<Cluster, AllocationOracle, int> check)
    {
        var cluster = Cluster.Create();
        var oracle = new AllocationOracle(cluster);
        foreach (var step in steps)
        {
            RandomSteps.Apply(cluster, step);
            check(cluster, oracle, step);
        }
    }

    private static IEnumerable<int[]> Shrink(int[] steps)
    {
        for (var size = steps.Length / 2; size > 0; size /= 2)
        {
            for (var start = 0; start + size <= steps.Length; start += size)
                yield return [.. steps[..start], .. steps[(start + size)..]];
        }
    }
}
