using Clarion.Controller.Conditions;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Controller.Conditions;

public sealed class HealthDebouncerTests
{
    private static readonly ServiceName Name = new("default", "web");

    private readonly HealthDebouncer debouncer = new(TimeSpan.FromSeconds(10), []);

    [Theory]
    [InlineData(HealthState.Down, false, 10)]
    [InlineData(HealthState.Degraded, false, 30)]
    [InlineData(HealthState.Degraded, true, 60)]
    [InlineData(HealthState.Unknown, false, 60)]
    public void Problem_is_published_after_its_grace_period(HealthState state, bool isTransient, int seconds)
    {
        Assert.Null(Update(0, state, "Cause", isTransient: isTransient));
        Assert.Null(Update(seconds - 1, state, "Cause", isTransient: isTransient));
        Assert.Equal($"{state}: Cause.", Update(seconds, state, "Cause", isTransient: isTransient));
        Assert.Null(Update(seconds + 1, HealthState.Announced, ""));
    }

    [Fact]
    public void Unverified_IP_causes_no_condition()
    {
        Assert.Null(Update(0, HealthState.Unverified, "NoNodeOnSubnet"));
        Assert.Null(Update(600, HealthState.Unverified, "NoNodeOnSubnet"));
    }

    [Fact]
    public void Steps_of_a_new_Service_do_not_add_up_to_a_grace_period()
    {
        Assert.Null(Update(0, HealthState.Down, "NoEndpoints"));
        Assert.Null(Update(9, HealthState.Down, "AnnouncementMissing"));
        Assert.Null(Update(11, HealthState.Down, "AnnouncementMissing"));
    }

    [Fact]
    public void Rolling_restart_does_not_add_up_to_a_grace_period()
    {
        for (var second = 0; second < 1000; second++)
            Assert.Null(Update(second, HealthState.Degraded, "SessionDown", node: $"node-{second / 10}"));
    }

    [Theory]
    [InlineData(HealthState.Down, 60)]
    [InlineData(HealthState.Degraded, 120)]
    public void Problem_with_a_changing_cause_is_published_after_a_longer_period(HealthState state, int seconds)
    {
        for (var second = 0; second < seconds; second++)
            Assert.Null(Update(second, state, $"Cause{second % 2}"));

        Assert.Equal($"{state}: Cause0.", Update(seconds, state, "Cause0"));
    }

    [Fact]
    public void Published_problem_stays_during_a_brief_change_and_improves_at_once()
    {
        Update(0, HealthState.Down, "NoEndpoints");
        Update(10, HealthState.Down, "NoEndpoints");

        Assert.Equal("Down: NoEndpoints.", Update(20, HealthState.Down, "AnnouncementMissing"));
        Assert.Equal("Degraded: SessionDown.", Update(21, HealthState.Degraded, "SessionDown"));
        Assert.Equal("Degraded: SessionDown.", Update(22, HealthState.Unknown, "HealthDataMissing"));
    }

    [Fact]
    public void Mass_failure_is_published_in_batches_and_skips_the_Services_that_have_recovered()
    {
        const int Limit = HealthDebouncer.MaxChangesPerUpdate;
        var down = CreateHealth(HealthState.Down, "NoEndpoints", "a", isTransient: false);
        var names = Enumerable.Range(0, 10 * Limit).Select(i => new ServiceName("default", $"s{i}")).ToList();
        var verdict = down.Services[Name];
        down = down with { Services = names.ToDictionary(name => name, name => verdict with { Name = name }) };
        var healthy = down with
        {
            Services = names.ToDictionary(name => name, name => new ServiceHealth(name, HealthState.Announced, [], [])),
        };
        int CountChanges(int second, ClusterHealth health, List<ServiceName> evaluated) =>
            debouncer.Update(health, evaluated, Instant.Zero + TimeSpan.FromSeconds(second)).Count;

        Assert.Equal(0, CountChanges(0, down, names));
        Assert.Equal(0, CountChanges(9, down, []));
        Assert.Equal(Limit, CountChanges(10, down, []));
        Assert.Equal(Limit, CountChanges(11, down, []));
        Assert.Equal(Limit, CountChanges(12, healthy, names));
        Assert.Equal(Limit, CountChanges(13, healthy, []));
        Assert.Empty(debouncer.Conditions);
    }

    /// <summary>Applies a verdict and returns the message of the Healthy condition.</summary>
    private string? Update(int second, HealthState state, string reason, string node = "a", bool isTransient = false)
    {
        var health = CreateHealth(state, reason, node, isTransient);
        debouncer.Update(health, [Name], Instant.Zero + TimeSpan.FromSeconds(second));
        return debouncer.Conditions.GetValueOrDefault(Name)?.Healthy?.Message;
    }

    private static ClusterHealth CreateHealth(HealthState state, string reason, string node, bool isTransient)
    {
        var effect = state == HealthState.Announced ? DiagnosticEffect.None : Enum.Parse<DiagnosticEffect>($"{state}");
        var finding = HealthFinding.Create(effect, CauseRank.Node, new ReasonText(reason, "", "", ""), reason) with
        {
            Node = new NodeName(node),
            IsTransient = isTransient,
        };
        var address = new AddressHealth(IpAddress.ParseOrThrow("192.0.2.1"), state, [finding], [Name], [], []);
        return new ClusterHealth(
            new Dictionary<IpAddress, AddressHealth> { [address.Address] = address },
            new Dictionary<ServiceName, ServiceHealth> { [Name] = new(Name, state, [finding], [address]) },
            new Dictionary<NodeName, ObservedNode>(), [], []);
    }
}
