using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Primitives;
using Clarion.Routing.Distribution;
using Clarion.Translation.Results;

namespace Clarion.Tests.Unit.Translation.Results;

/// <summary>Tests when a proxy counts as stale, and how that affects the <c>Programmed</c> condition.</summary>
public sealed class StaleProxyTests
{
    private readonly RoutingTestCluster cluster =
        new RoutingTestCluster().AddGateway("one", "80").AddGateway("two", "80");

    private readonly List<Pod> pods = [CreatePod("p")];
    private readonly Dictionary<string, ReceivedReport> reports = [];
    private readonly StaleProxyDetector detector = new(new Instant(0));
    private Instant now = new(0);

    [Theory]
    [InlineData(StaleCause.NotConnected, 40, "is ready, but not connected")]
    [InlineData(StaleCause.NotAcknowledged, 40, "is connected, but has not acknowledged")]
    [InlineData(StaleCause.Rejected, 11, "rejected the configuration: Too long.")]
    public void Stale_proxy_is_reported_on_every_Gateway_until_it_recovers(StaleCause cause, int seconds, string text)
    {
        Report("p", "v1");
        Run(5, "v1");
        reports["p"] = new ReceivedReport(
            new ProxyReport("p", "v1", [], cause == StaleCause.Rejected ? "Too long." : null),
            IsConnected: cause == StaleCause.NotAcknowledged);
        Assert.Empty(Run(seconds - 1, "v2").Stale);
        var health = Run(1, "v2");
        Assert.Equal(cause, Assert.Single(health.Stale).Cause);
        var condition = GetProgrammed(health, 1);
        Assert.Equal("Programmed False ProxyStale", RoutingTestCluster.FormatCondition(condition));
        Assert.StartsWith($"Proxy gateway/p on node n {text}", condition.Message, StringComparison.Ordinal);

        // A message that changed with the time or the version would cause status writes.
        Assert.Equal(condition, GetProgrammed(Run(100, "v3"), 1));
        Report("p", "v3");
        Assert.Equal("True", GetProgrammed(Run(1, "v3"), 1).Status);
    }

    [Fact]
    public void Errors_of_an_unready_proxy_count_only_while_no_proxy_is_ready()
    {
        pods.Add(CreatePod("unready") with { Status = new PodStatus() });
        Report("p", "v1");
        Report("unready", "v1", new ProxyError(cluster.Gateways[0].Metadata.Key.ToString(), "Cannot listen."));
        Assert.Empty(Run(20, "v1").Stale);

        pods.RemoveAt(0);

        Assert.Contains("Cannot listen.", GetProgrammed(Run(20, "v1"), 0).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Ready_proxy_that_never_connects_is_stale() =>
        Assert.Equal(StaleCause.NotConnected, Assert.Single(Run(41, "v1").Stale).Cause);

    [Fact]
    public void Part_that_is_not_applied_affects_only_its_Gateway()
    {
        Report("p", "v1", new ProxyError("a/two", "Cannot listen."));
        var health = Run(11, "v1");
        Assert.Equal("True", GetProgrammed(health, 0).Status);
        Assert.Contains("Cannot listen.", GetProgrammed(health, 1).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Errors_of_one_namespace_neither_hide_an_error_of_another_nor_affect_its_other_Gateways()
    {
        var flood = Enumerable.Range(0, 5_000).Select(i => new ProxyError($"hostile/g{i}", "Broken."));
        Report("p", "v1", [.. flood, new ProxyError("a/two", "Cannot listen.")]);
        var health = Run(11, "v1");
        Assert.Equal("True", GetProgrammed(health, 0).Status);
        Assert.Contains("Cannot listen.", GetProgrammed(health, 1).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200, "a/two", "False")]
    [InlineData(200, "b/two", "True")]
    [InlineData(5_000, "a/two", "False")]
    public void Gateway_whose_error_may_be_missing_from_the_report_is_not_programmed(
        int namespaceCount, string failingGateway, string expected)
    {
        var flood = Enumerable.Range(0, namespaceCount).Select(i => new ProxyError($"hostile-{i}/g", "Broken."));
        Report("p", "v1", [.. flood, new ProxyError(failingGateway, "Cannot listen.")]);
        var health = Run(11, "v1");
        Assert.Equal(expected, GetProgrammed(health, 1).Status);
        Assert.InRange(health.Stale.Length, 1, 1_100);
    }

    [Fact]
    public void Proxy_that_follows_continuous_changes_is_never_stale()
    {
        for (var i = 0; i < 200; i++)
        {
            Report("p", $"v{i}");
            Assert.Empty(Run(1, $"v{i + 1}").Stale);
        }
    }

    [Fact]
    public void Rolling_update_makes_no_proxy_stale()
    {
        Report("p", "v1");
        pods.Add(CreatePod("new") with { Status = new PodStatus() });
        Assert.Empty(Run(100, "v1").Stale);

        // The new proxy becomes ready through a follower, and the old proxy drains without a connection.
        pods[1] = CreatePod("new");
        pods[0] = pods[0] with { Metadata = pods[0].Metadata with { DeletionTimestamp = DateTimeOffset.UnixEpoch } };
        reports.Clear();
        Assert.Empty(Run(10, "v1").Stale);
        Report("new", "v1");
        Assert.Empty(Run(300, "v1").Stale);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void New_leader_keeps_the_condition_until_it_has_its_own_verdict(bool hasRecovered)
    {
        var previous = GetProgrammed(new ProxyHealth([new StaleProxy("p", StaleCause.NotConnected, "Old.")], true), 0);
        cluster.Gateways[0] = cluster.Gateways[0] with { Status = new(Conditions: [previous]) };
        Assert.Equal(previous, GetProgrammed(ProxyHealth.Unknown, 0));
        Assert.Equal(previous, GetProgrammed(Run(40, "v1"), 0));
        if (hasRecovered)
            Report("p", "v1");
        Assert.Equal(hasRecovered ? "True" : "False", GetProgrammed(Run(1, "v1"), 0).Status);
    }

    private static Pod CreatePod(string name) => new()
    {
        Metadata = new ObjectMeta { Namespace = "gateway", Name = name },
        Spec = new PodSpec("n"),
        Status = new PodStatus(Conditions: [new Condition { Type = "Ready", Status = "True" }]),
    };

    /// <summary>Delivers a report, which both the proxy and the controller truncate.</summary>
    private void Report(string pod, string version, params ProxyError[] errors) => reports[pod] =
        new ReceivedReport(new ProxyReport(pod, version, errors).Truncate().Truncate(), IsConnected: true);

    /// <summary>Evaluates the proxies once per second, and returns the last result.</summary>
    private ProxyHealth Run(int seconds, string version)
    {
        var health = ProxyHealth.Unknown;
        for (var i = 0; i < seconds; i++)
        {
            now += TimeSpan.FromSeconds(1);
            health = detector.Evaluate(version, pods, reports, now);
        }

        return health;
    }

    private Condition GetProgrammed(ProxyHealth health, int gatewayIndex)
    {
        var gateway = cluster.Gateways[gatewayIndex];
        var desired = cluster.Translate().Gateways[gateway.Metadata.Key];
        return health.ApplyTo(gateway, desired, pods.Any(StaleProxyDetector.ReceivesTraffic)).Conditions!
            .Single(condition => condition.Type == "Programmed");
    }
}
