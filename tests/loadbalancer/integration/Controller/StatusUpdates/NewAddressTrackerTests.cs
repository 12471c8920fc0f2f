using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Controller.StatusUpdates;
using Clarion.Health;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

public sealed class NewAddressTrackerTests
{
    private const string IPv4 = "10.7.0.1";
    private const string IPv6 = "2001:db8::1";

    private static readonly Instant Later = Instant.Zero + TimeSpan.FromHours(1);

    [Fact]
    public void Adopted_IP_is_not_new_even_if_the_previous_load_balancer_clears_the_status()
    {
        var tracker = new NewAddressTracker(CreateService(null, IPv4));

        Assert.Null(tracker.Update(CreateService(null), [IPv4], Instant.Zero));
        Assert.Equal("NewIPv6", tracker.Update(CreateService(null, IPv4), [IPv4, IPv6], Instant.Zero)?.Reason);
    }

    [Fact]
    public void Each_IP_stays_new_across_a_restart_until_it_is_in_service()
    {
        var pending = CreateService(null);
        var service = CreateService(new NewAddressTracker(pending).Update(pending, [IPv4, IPv6], default), IPv4, IPv6);
        var restarted = new NewAddressTracker(service);

        restarted.Observe(CreateVerdict(IPv6, isInService: true), Instant.Zero);

        Assert.Equal("NewDualStack", restarted.Update(service, [IPv4, IPv6], Instant.Zero)?.Reason);
        Assert.Equal("NewIPv4", restarted.Update(service, [IPv4, IPv6], Later)?.Reason);
    }

    [Fact]
    public void IP_stays_new_if_a_late_reply_blocks_it()
    {
        var tracker = new NewAddressTracker(CreateService(null));
        var service = CreateService(tracker.Update(CreateService(null), [IPv4], Instant.Zero), IPv4);

        tracker.Observe(CreateVerdict(IPv4, isInService: true), Instant.Zero);
        tracker.Observe(CreateVerdict(IPv4, isInService: false), Instant.Zero);

        Assert.Equal("NewIPv4", tracker.Update(service, [IPv4], Later)?.Reason);
    }

    private static ServiceHealth CreateVerdict(string ip, bool isInService)
    {
        var address = new AddressHealth(IpAddress.ParseOrThrow(ip), HealthState.Announced, [], [], [], []);
        return new ServiceHealth(default, HealthState.Announced, [], [address with { IsInService = isInService }]);
    }

    private static Service CreateService(Condition? condition, params string[] ips) => new()
    {
        Status = new ServiceStatus
        {
            LoadBalancer = new([.. ips.Select(ip => new LoadBalancerIngress(ip))]),
            Conditions = condition is null ? null : [condition],
        },
    };
}
