using Clarion.Api.Reports;
using Clarion.Health;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Health;

public sealed class HealthScaleTests
{
    private const int SmallSize = 50;
    private const int LargeSize = 800;

    [Theory]
    [InlineData(false, true)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public void Full_evaluation_allocates_in_proportion_to_the_cluster(bool usesBgp, bool isAnnounced)
    {
        // The pool is outside the nodes' subnet.
        var announcedState = usesBgp ? HealthState.Announced : HealthState.Unverified;

        double MeasurePerService(int size)
        {
            var input = CreateCluster(size, usesBgp, isAnnounced).CreateInput();
            Assert.All(
                HealthEvaluator.Evaluate(input).Addresses.Values,
                verdict => Assert.Equal(isAnnounced ? announcedState : HealthState.Down, verdict.State));
            return MeasureAllocations(() => HealthEvaluator.Evaluate(input)) / size;
        }

        Assert.InRange(MeasurePerService(LargeSize) / MeasurePerService(SmallSize), 0, 1.5);
    }

    [Fact]
    public void Cost_of_withdrawing_and_announcing_one_IP_does_not_grow_with_the_cluster()
    {
        static double Measure(int size)
        {
            var cluster = CreateCluster(size, usesBgp: false, isAnnounced: true);
            var tracker = cluster.CreateTracker(cluster.Reports.Values);
            tracker.Evaluate(cluster.Services.Keys.Select(GetName).ToHashSet());
            WithdrawAndAnnounce();
            return MeasureAllocations(WithdrawAndAnnounce);

            void WithdrawAndAnnounce()
            {
                Apply(cluster.Reports["n1"] with { Layer2 = new Layer2Section() }, HealthState.Down);
                Apply(cluster.Reports["n1"], HealthState.Unverified);
            }

            void Apply(SpeakerReport report, HealthState expected)
            {
                var changed = new HashSet<ServiceName>();
                Assert.True(tracker.TryUpdateReport(report, changed));
                Assert.Equal(expected, tracker.Evaluate(changed).Services[Assert.Single(changed)].State);
            }
        }

        Assert.InRange(Measure(LargeSize) / Measure(SmallSize), 0, 1.5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Tracker_agrees_with_a_full_evaluation_after_random_changes(bool usesBgp)
    {
        const int Size = 6;
        var random = new Random(1);
        var cluster = CreateCluster(Size, usesBgp, isAnnounced: true);
        var tracker = cluster.CreateTracker(cluster.Reports.Values);
        tracker.Evaluate(cluster.Services.Keys.Select(GetName).ToHashSet());
        for (var step = 0; step < 200; step++)
        {
            var service = $"s{random.Next(Size)}";
            var node = $"n{random.Next(Size)}";
            HashSet<ServiceName> changed = [GetName(service)];
            cluster.Services.Remove(service);
            if (random.Next(4) > 0)
                cluster.AddService(service, GetAddress(random.Next(Size)), node);
            Announce(cluster, node, usesBgp, [.. Enumerable.Range(0, 3).Select(_ => random.Next(Size)).Distinct()]);

            Assert.True(tracker.TryUpdateReport(cluster.Reports[node], changed));
            TestCluster.AssertSameVerdicts(HealthEvaluator.Evaluate(cluster.CreateInput()), tracker.Evaluate(changed));
        }
    }

    [Theory]
    [InlineData("10.64.0.0/24", false)]
    [InlineData("10.0.0.0-10.255.0.0", false)]
    [InlineData("2001:db8::1/128", false)]
    [InlineData("10.64.0.0/32", true)]
    public void Report_that_can_affect_other_IPs_requires_a_new_tracker(string routes, bool isKubeProxyUnhealthy)
    {
        var cluster = CreateCluster(2, usesBgp: true, isAnnounced: true);
        var tracker = cluster.CreateTracker(cluster.Reports.Values);
        var report = cluster.Reports["n0"];
        var changed = report with
        {
            Bgp = CreateBgpSection(routes),
            Speaker = report.Speaker with { KubeProxy = isKubeProxyUnhealthy ? "Unhealthy" : null },
        };

        Assert.False(tracker.TryUpdateReport(changed, new HashSet<ServiceName>()));
    }

    /// <summary>Creates a cluster with the given number of nodes and the same number of Services.</summary>
    private static TestCluster CreateCluster(int size, bool usesBgp, bool isAnnounced)
    {
        var cluster = new TestCluster([.. Enumerable.Range(0, size).Select(i => $"n{i}")]);
        var pool = TestCluster.Parse(Clarion.Api.Kinds.IPAddressPool, "main", """{"addresses":["10.64.0.0/16"]}""");
        cluster.Configuration = cluster.Configuration with { Pools = [pool] };
        cluster = usesBgp ? cluster.AddBgpAdvertisement().AddPeer("router") : cluster.AddL2Advertisement();
        var routes = CreateBgpSection(isAnnounced ? [$"{GetAddress(0)}-{GetAddress(size - 1)}"] : []);
        for (var i = 0; i < size; i++)
        {
            cluster.AddService($"s{i}", GetAddress(i), $"n{i}");
            if (usesBgp)
                cluster.ChangeReport($"n{i}", report => report with { Bgp = routes });
            else if (isAnnounced)
                cluster.Reply($"n{i}", GetAddress(i));
        }

        return cluster;
    }

    private static void Announce(TestCluster cluster, string node, bool usesBgp, List<int> numbers)
    {
        var addresses = numbers.ConvertAll(GetAddress);
        if (usesBgp)
        {
            var entries = PrefixList.Format(addresses.Select(text => Prefix.Create(IpAddress.ParseOrThrow(text), 32)));
            cluster.ChangeReport(node, report => report with { Bgp = CreateBgpSection([.. entries]) });
            return;
        }

        cluster.ChangeReport(node, report => report with { Layer2 = new Layer2Section() });
        cluster.Own(node, new Layer2Address { Address = addresses[0] });
        foreach (var address in addresses.Skip(1))
            cluster.Reply(node, address);
    }

    private static BgpSection CreateBgpSection(params string[] prefixes) => new()
    {
        Sessions = [TestCluster.Established("router") with { Routes = [new BgpRouteGroup { Prefixes = prefixes }] }],
    };

    private static string GetAddress(int number) => $"10.64.{number / 256}.{number % 256}";

    private static ServiceName GetName(string name) => new("default", name);

    private static double MeasureAllocations(Action action)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
