using Clarion.Api.Gateways;
using Clarion.Api.Views;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Collections;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests what ends the report about a site whose requests have all failed.</summary>
public sealed class OutageTests
{
    private static readonly Dictionary<string, Func<UpstreamRig, Task>> Changes = new()
    {
        ["nothing"] = rig =>
        {
            rig.Rule = rig.Rule with { Hostnames = [.. rig.Rule.Hostnames], Backends = [.. rig.Rule.Backends] };
            return rig.SetEndpointsAsync();
        },
        ["other backend"] = rig =>
        {
            rig.OtherBackends["other"] = ["127.0.0.1:1"];
            rig.Policies["a/other"] = ProxyPolicy.DenyAll;
            return rig.SetEndpointsAsync();
        },
        ["endpoints"] = rig => rig.SetEndpointsAsync("127.0.0.1:1"),
        ["endpoints and back"] = async rig =>
        {
            await rig.SetEndpointsAsync("127.0.0.1:1");
            await rig.SetEndpointsAsync();
        },
        ["rule"] = rig =>
        {
            rig.Rule = rig.Rule with { Backends = [new WeightedBackend("other", 1, [])] };
            return rig.SetEndpointsAsync();
        },
        ["deletion"] = rig =>
        {
            rig.Rule = rig.Rule with { Route = "a/other", Hostnames = ["other.example"] };
            return rig.SetEndpointsAsync();
        },
    };

    private readonly ManualTime time = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static IEnumerable<TheoryDataRow<PortProtocol?, string, bool>> ChangesByProtocol =>
        from protocol in new PortProtocol?[] { null, PortProtocol.Tcp }
        from change in Changes.Keys
        select new TheoryDataRow<PortProtocol?, string, bool>(protocol, change, change is "nothing" or "other backend");

    [Theory]
    [MemberData(nameof(ChangesByProtocol))]
    public async Task Outage_lasts_until_the_site_changes(PortProtocol? protocol, string change, bool lasts)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1, time: time) { StreamProtocol = protocol };
        await rig.SetEndpointsAsync();
        var failedAt = time.GetUtcNow();
        await SendAsync(rig, FailingRouteView.MinFailures, () => rig.Statistics.FailingRoutes.Find().Count > 0);
        time.Advance(TimeSpan.FromHours(1));
        var outage = Assert.Single(rig.Statistics.FailingRoutes.FindQuietOutages()).Outage!;
        Assert.Equal((protocol is null ? "*" : "a/www", failedAt), (outage.Site, outage.LastFailureTime));

        await Changes[change](rig);

        Assert.Equal(lasts, rig.Statistics.FailingRoutes.FindQuietOutages().Count > 0);
    }

    [Theory]
    [InlineData(null, "*")]
    [InlineData(PortProtocol.Tcp, "a/www")]
    public async Task Success_is_reported_for_the_other_proxies(PortProtocol? protocol, string site)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1, time: time) { StreamProtocol = protocol };
        await rig.ServeAsync(connection => connection.RespondAsync("alive"));
        var listener = new GatewayListener("main", "", [rig.Rule]) { Streams = [new StreamRule("a/www", [""], [])] };
        var sites = rig.Statistics.Sites;
        sites.Sample([new GatewayPort("a/front", 80, 80, [listener])]);
        Assert.Empty(sites.GetSuccessAges());

        await SendAsync(rig, 1, () => sites.GetSuccessAges().Count > 0);
        time.Advance(TimeSpan.FromHours(1));

        Assert.Equal(KeyValuePair.Create(site, 3_600_000L), Assert.Single(sites.GetSuccessAges()));
    }

    [Fact]
    public void Outage_is_as_old_as_the_failures_that_show_it()
    {
        var routes = new FailingRoutes(time);
        for (var i = 0; i < 20; i++)
        {
            routes.RecordFailure(new SiteRoute("HTTPRoute", "a/www", "a.example"), Failure.InvalidBackend);
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(8_000, Assert.Single(routes.Find()).Outage!.AgeMilliseconds);
    }

    [Fact]
    public void Change_does_not_end_the_report_of_a_partly_failing_route()
    {
        var routes = new FailingRoutes(time);
        var partial = new SiteRoute("HTTPRoute", "a/partial", "a.example");
        for (var i = 0; i < FailingRouteView.MinFailures; i++)
        {
            routes.RecordFailure(partial with { Name = "a/down" }, Failure.InvalidBackend);
            routes.RecordFailure(partial, Failure.InvalidBackend);
            routes.RecordSuccess(partial);
        }

        routes.EndOutages(sites => sites);

        Assert.Equal("HTTPRoute/a/partial", Assert.Single(routes.Find()).Route.ToString());
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("endpoints of b", "b.example")]
    [InlineData("timeout of b", "b.example")]
    [InlineData("policy of a", "a.example")]
    [InlineData("login of a", "a.example")]
    [InlineData("TLS of a", "a.example")]
    [InlineData("trusted proxies", "a.example b.example")]
    [InlineData("load balancer IP", "")]
    public void Change_concerns_only_the_hosts_that_depend_on_it(string change, string expected)
    {
        var changed = SiteChanges.Find(CreateSnapshot(""), CreateSnapshot(change), ["a.example", "b.example"]);

        Assert.Equal(expected, string.Join(' ', changed.Order(StringComparer.Ordinal)));
    }

    private static RoutingSnapshot CreateSnapshot(string change)
    {
        static HttpRule CreateRule(string name) =>
            new($"shop/{name} (Ingress)", [""], [new()], [], [new WeightedBackend(name, 1, [])]);
        static (string, GatewayListener?) CreateHost(string host, HttpRule rule) =>
            (host, new GatewayListener(host, host, [rule]));

        var port = new GatewayPort("shop/class", 80, 8080, [])
        {
            Hosts = new TrieDictionary<GatewayListener>().Update(
            [
                CreateHost("a.example", CreateRule("a") with { Policies = ["shop/login"] }),
                CreateHost(
                    "b.example", CreateRule("b") with { Timeout = change == "timeout of b" ? TimeSpan.Zero : null }),
            ]),
            TrustedProxies = change == "trusted proxies" ? [] : null,
            Addresses = change == "load balancer IP" ? ["192.0.2.1"] : null,
        };
        var endpoints = new Dictionary<string, IReadOnlyList<string>>
        {
            ["a"] = ["10.0.0.1:80"],
            ["b"] = change == "endpoints of b" ? [] : ["10.0.0.2:80"],
            ["login"] = change == "login of a" ? [] : ["10.0.0.3:80"],
        };
        var policy = new ProxyPolicy
        {
            ExternalAuth = new AuthServer("login", new HttpExternalAuth("HTTP", new BackendReference("login"))),
            RedirectsToHttps = change == "policy of a",
        };
        return new RoutingSnapshot([port], endpoints)
        {
            Policies = new Dictionary<string, ProxyPolicy> { ["shop/login"] = policy },
            BackendTls = new Dictionary<string, BackendTlsSettings>
            {
                ["a"] = new(change == "TLS of a" ? "new.example" : "old.example", null),
            },
        };
    }

    /// <summary>Sends requests on separate connections, and waits until the proxy has recorded their results.</summary>
    private static async Task SendAsync(UpstreamRig rig, int count, Func<bool> isRecorded)
    {
        for (var i = 0; i < count; i++)
        {
            using var client = await rig.SendRawAsync("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
            await Record.ExceptionAsync(() => client.ReadLineAsync(Cancellation).AsTask());
        }

        await Eventually.WaitUntilAsync(
            "the proxy has recorded the results", UpstreamRig.WaitTimeout, _ => Task.FromResult(isRecorded()),
            result => result, Cancellation);
    }
}
