using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Controller.StatusUpdates;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

public sealed class StatusConflictDetectorTests
{
    private static readonly string[] Desired = ["10.0.0.1"];
    private static readonly Service Intact = CreateService("10.0.0.1", "clarion-controller");

    private readonly StatusConflictDetector detector = new(Intact);
    private Instant now;

    [Fact]
    public void Conflict_lasts_until_the_status_has_been_intact_for_the_quiet_period()
    {
        Assert.Null(Update(Intact));
        Assert.Contains("\"k3s\"", Update(CreateService("192.0.2.11", "k3s"))?.Message, StringComparison.Ordinal);
        now += TimeSpan.FromMinutes(1);
        Assert.NotNull(Update(CreateService("192.0.2.11", "k3s")));
        Assert.NotNull(Update(Intact));
        Assert.Equal(now + StatusConflictDetector.QuietPeriod, detector.EndsAt);

        now += StatusConflictDetector.QuietPeriod;
        Assert.Null(Update(Intact));
        Assert.Null(detector.EndsAt);
    }

    [Theory]
    [InlineData("kubectl-patch")]
    [InlineData("clarion-controller")]
    [InlineData(null)]
    public void Overwrite_that_may_be_a_single_event_counts_only_when_it_is_repeated(string? manager)
    {
        var overwritten = CreateService("192.0.2.11", manager);
        Update(Intact);
        Assert.Null(Update(overwritten));
        Assert.Null(Update(overwritten));
        detector.OnWritten(Desired);
        Assert.NotNull(Update(overwritten));
    }

    [Fact]
    public void Addresses_of_a_previous_load_balancer_and_own_changes_are_no_conflict()
    {
        var adopted = CreateService("192.0.2.11", "k3s");
        Assert.Null(detector.Update(adopted, ["192.0.2.11"], now));
        Assert.Null(Update(adopted));
    }

    [Fact]
    public void New_leader_keeps_the_condition_for_the_quiet_period()
    {
        Update(Intact);
        var condition = Update(CreateService("192.0.2.11", "k3s"))!;
        var service = Intact with { Status = Intact.Status with { Conditions = [condition] } };
        var successor = new StatusConflictDetector(service);
        Assert.Equal(condition, successor.Update(service, Desired, now));
        Assert.Null(successor.Update(service, Desired, now + StatusConflictDetector.QuietPeriod));
    }

    private static Service CreateService(string ip, string? manager) => new()
    {
        Metadata = new ObjectMeta { IngressManager = manager },
        Status = new ServiceStatus { LoadBalancer = new LoadBalancerStatus([new LoadBalancerIngress(ip)]) },
    };

    private Condition? Update(Service service) => detector.Update(service, Desired, now);
}
