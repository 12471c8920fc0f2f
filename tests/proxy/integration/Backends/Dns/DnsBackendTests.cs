using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Clarion.Api.Gateways;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Dns;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Backends.Dns;

/// <summary>Tests backends that are given by DNS name. The address 127.0.0.1 is exempt from blocking.</summary>
public sealed class DnsBackendTests : ProxyTest
{
    private const string Host = "web.test";

    private readonly ScriptedDnsServer dns = new();
    private readonly ManualTime time = new();
    private readonly TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The backends for the tests of TTLs. Only their TTL timers use <see cref="time"/>.</summary>
    private readonly DnsBackends manualBackends;

    public DnsBackendTests()
    {
        dns.Records[Host] = ("127.0.0.1", 60);
        var settings = dns.Settings with
        {
            Classify = address =>
                address.Equals(IPAddress.Loopback) ? DestinationKind.Private : Destinations.Classify(address),
        };
        Proxy.DnsBackends.Resolver = new AddressResolver(settings, TimeProvider.System);
        manualBackends = new DnsBackends(time, Logs) { Resolver = Proxy.DnsBackends.Resolver };
    }

    private static WeightedBackend[] ExternalBackend => [new WeightedBackend("external", 1, [])];

    private static HttpRule ExternalRule => CreateRule() with { Backends = ExternalBackend };

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        manualBackends.Dispose();
        dns.Dispose();
    }

    [Fact]
    public async Task First_request_waits_for_the_name_and_a_slow_name_delays_no_other()
    {
        dns.Delays[Host] = release.Task;
        await ServeExternalAsync(CreatePort(ExternalRule), Backend.Endpoint);
        var request = GetAsync("/");

        dns.Records["fast.test"] = ("192.0.2.1", 60);
        var other = Proxy.DnsBackends.Update("other", new ExternalEndpoint("fast.test", 80))!;
        await other.Resolution;
        Assert.Empty(Proxy.DnsBackends.FindUnresolved());
        await ReleaseSoonAsync();

        Assert.Equal("192.0.2.1:80", Describe(other));
        using var response = await request;
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task First_authorization_request_waits_for_the_name()
    {
        dns.Delays[Host] = release.Task;
        var server = new AuthServer("external", new HttpExternalAuth("HTTP", new BackendReference("")));
        await ServeExternalAsync(CreatePort(CreateRule() with { AuthServers = [server] }), Backend.Endpoint);
        var request = GetAsync("/");

        await ReleaseSoonAsync();

        using var response = await request;
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Mirror_waits_for_its_name_without_delaying_the_client()
    {
        var mirrored = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var mirror = await TestBackend.StartAsync(context =>
        {
            mirrored.TrySetResult($"{context.Request.Path}{context.Request.QueryString}");
            return Task.CompletedTask;
        });
        dns.Delays[Host] = release.Task;
        var rule = CreateRule() with { Mirrors = [new Mirror("external", 1, 1)] };
        await ServeExternalAsync(CreatePort(rule), mirror.Endpoint);

        using var response = await GetAsync("/a?b");
        await ReleaseSoonAsync();

        Assert.Equal("/a?b", await mirrored.Task.WaitAsync(TimeSpan.FromMinutes(1), Cancellation));
    }

    [Fact]
    public async Task First_TCP_connection_waits_for_the_name()
    {
        using var backend = new TcpBackend("x");
        dns.Delays[Host] = release.Task;
        await ServeExternalAsync(CreateStreamPort(PortProtocol.Tcp), backend.Endpoint);
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);

        await ReleaseSoonAsync();

        Assert.Equal(1, await client.ReceiveAsync(new byte[1], Cancellation));
    }

    [Fact]
    public async Task First_datagram_waits_for_the_name()
    {
        using var backend = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        using var client = new UdpClient();
        dns.Delays[Host] = release.Task;
        await ServeExternalAsync(CreateStreamPort(PortProtocol.Udp), $"{backend.Client.LocalEndPoint}");
        await client.SendAsync(new byte[3], new IPEndPoint(IPAddress.Loopback, Port), Cancellation);

        await ReleaseSoonAsync();

        var receiving = backend.ReceiveAsync(Cancellation).AsTask();
        var received = await receiving.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
        Assert.Equal(3, received.Buffer.Length);
    }

    [Theory]
    [InlineData(null, "DnsNameNotFound")]
    [InlineData("169.254.169.254 127.0.0.2", "ForbiddenAddress")]
    public async Task Missing_or_forbidden_address_fails_with_its_cause(string? addresses, string cause)
    {
        dns.Records.Clear();
        if (addresses is not null)
            dns.Records[Host] = (addresses, 60);
        await ServeExternalAsync(CreatePort(ExternalRule), Backend.Endpoint);

        using var response = await GetAsync("/");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        await WaitForCauseAsync(cause);
        Assert.Contains(Host, Proxy.DnsBackends.FindUnresolved()["external"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Name_that_resolves_to_a_Gateway_is_blocked()
    {
        await ServeExternalAsync(CreatePort(ExternalRule), $"127.0.0.1:{Port}");
        using var looped = await GetAsync("/");
        Assert.Equal(HttpStatusCode.LoopDetected, looped.StatusCode);

        await ServeExternalAsync(CreatePort(ExternalRule) with { Addresses = ["127.0.0.1"] }, $"127.0.0.1:{Port}");

        using var blocked = await GetAsync("/");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, blocked.StatusCode);
        await WaitForCauseAsync("ForbiddenAddress");
        Assert.Matches("requests would loop", Proxy.DnsBackends.FindUnresolved()["external"]);
    }

    [Fact]
    public async Task Name_that_resolves_to_the_API_server_is_blocked()
    {
        var endpoint = $"127.0.0.1:{Port}";
        await ServeExternalAsync(CreatePort(ExternalRule) with { ApiServerEndpoints = ["127.0.0.1:1"] }, endpoint);
        using var forwarded = await GetAsync("/");
        Assert.Equal(HttpStatusCode.LoopDetected, forwarded.StatusCode);

        await ServeExternalAsync(CreatePort(ExternalRule) with { ApiServerEndpoints = [endpoint] }, endpoint);

        using var blocked = await GetAsync("/");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, blocked.StatusCode);
        await WaitForCauseAsync("ForbiddenAddress");
    }

    [Theory]
    [InlineData("policy", "external", 2)]
    [InlineData("route", "external", 2)]
    [InlineData("route", "pod", 1)]
    public async Task Header_filter_cannot_remove_loop_entries(string owner, string backend, int expectedEntries)
    {
        var removal = new HttpHeaderFilter(Remove: ["cdn-loop"]);
        var rule = CreateRule() with { Backends = [new WeightedBackend(backend, 1, [])] };
        rule = owner == "policy"
            ? rule with { Policies = AddPolicy(new ProxyPolicy { RequestHeaders = removal }) }
            : rule with { Filters = [new HttpRouteFilter("RequestHeaderModifier", RequestHeaderModifier: removal)] };
        await ServeExternalAsync(CreatePort(rule), Backend.Endpoint);

        var echo = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\nCDN-Loop: clarion\r\n\r\n");
        var looped = await SendRawAsync(
            "GET / HTTP/1.0\r\nHost: a\r\nConnection: CDN-Loop\r\nCDN-Loop: clarion,clarion,clarion,clarion\r\n\r\n");

        var header = Assert.Single(
            echo.Split('\n'), line => line.StartsWith("CDN-Loop:", StringComparison.OrdinalIgnoreCase));
        Assert.Equal(expectedEntries, header.Split(',').Length);
        Assert.Equal(backend == "external" ? "508" : "200", looped.Split(' ')[1]);
    }

    [Fact]
    public async Task First_page_request_waits_for_the_name()
    {
        dns.Delays[Host] = release.Task;
        await ServeExternalAsync(CreatePort(CreatePageRule()), Backend.Endpoint);
        var request = GetAsync("/");

        await ReleaseSoonAsync();

        using var response = await request;
        Assert.StartsWith("GET /\n", await response.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Authorization_and_page_requests_count_their_hops_and_end_a_loop(bool isAuthorization)
    {
        var hops = new ConcurrentQueue<string>();
        await using var external = await TestBackend.StartAsync(context =>
        {
            hops.Enqueue(context.Request.Headers["CDN-Loop"].ToString());
            return Task.CompletedTask;
        });
        var server = new AuthServer("external", new HttpExternalAuth("HTTP", new BackendReference("")));
        var rule = isAuthorization ? CreateRule() with { AuthServers = [server] } : CreatePageRule();
        await ServeExternalAsync(CreatePort(rule), external.Endpoint);
        await Proxy.GetSnapshot().GetEndpoints("external").Resolution;

        await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\nCDN-Loop: clarion\r\n\r\n");
        await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\nCDN-Loop: clarion, clarion, clarion, clarion\r\n\r\n");

        Assert.Equal(["clarion, clarion"], hops);
        await WaitForCauseAsync("RequestLoop");
    }

    [Theory]
    [InlineData(60, 60)]
    [InlineData(0, 5)]
    [InlineData(86_400, 300)]
    public async Task Name_is_resolved_again_when_its_bounded_TTL_expires(int ttl, int expectedSeconds)
    {
        var expected = TimeSpan.FromSeconds(expectedSeconds);
        var pool = await ResolveAsync("192.0.2.1", ttl);
        await time.WaitForTimerAsync(due => due == expected, Cancellation);
        dns.Records[Host] = ("192.0.2.2 169.254.169.254", ttl);

        await AdvanceAsync(expected);

        Assert.Equal("192.0.2.2:80", Describe(pool));
    }

    [Fact]
    public async Task Name_cannot_be_rebound_to_a_forbidden_address()
    {
        var pool = await ResolveAsync("192.0.2.1", 60);
        dns.Records[Host] = ("169.254.169.254", 60);

        await AdvanceAsync(TimeSpan.FromSeconds(60));

        Assert.Equal("ForbiddenAddress", Describe(pool));
    }

    [Fact]
    public async Task Addresses_outlast_an_outage_for_a_bounded_time_but_not_NXDOMAIN()
    {
        var pool = await ResolveAsync("192.0.2.1", 60);
        dns.IsFailing = true;

        await AdvanceAsync(DnsBackend.MaxStaleTime);
        Assert.Equal("192.0.2.1:80", Describe(pool));
        await AdvanceAsync(TimeSpan.FromSeconds(70));
        Assert.Equal("DnsError", Describe(pool));

        dns.IsFailing = false;
        await AdvanceAsync(DnsBackend.MinTtl);
        Assert.Equal("192.0.2.1:80", Describe(pool));
        dns.Records.Clear();
        await AdvanceAsync(TimeSpan.FromSeconds(60));
        Assert.Equal("DnsNameNotFound", Describe(pool));
    }

    [Fact]
    public async Task Addresses_of_a_name_are_limited()
    {
        var pool = await ResolveAsync(string.Join(' ', Enumerable.Range(1, 50).Select(host => $"10.0.0.{host}")), 60);

        Assert.Equal(DnsBackend.MaxAddresses, pool.Endpoints.Length);
    }

    private static string Describe(EndpointPool pool) =>
        pool.Dns!.Failure?.Cause ?? string.Join(' ', pool.Endpoints.Select(endpoint => endpoint.Address));

    private HttpRule CreatePageRule()
    {
        var page = new DirectResponseRule(200, new ResponseContent(Backend: "external"));
        return CreateRule() with { Policies = AddPolicy(new ProxyPolicy { DirectResponse = page }) };
    }

    private GatewayPort CreateStreamPort(PortProtocol protocol) => new(
        "a/front", Port, Port,
        [new GatewayListener("stream", "", []) { Streams = [new StreamRule("a/www", [""], ExternalBackend)] }],
        protocol);

    /// <param name="endpoint">The address whose port the backend <c>external</c> uses.</param>
    private Task ServeExternalAsync(GatewayPort port, string endpoint) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [port],
        new Dictionary<string, IReadOnlyList<string>>
        {
            ["pod"] = [Backend.Endpoint],
            ["external"] = [$"{new ExternalEndpoint(Host, IPEndPoint.Parse(endpoint).Port)}"],
        })
    {
        Policies = Policies.ToDictionary(),
    });

    /// <summary>Lets the DNS server respond after the traffic has had time to reach the proxy.</summary>
    private async Task ReleaseSoonAsync()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, Cancellation);
        release.SetResult();
    }

    private async Task<EndpointPool> ResolveAsync(string addresses, int ttl)
    {
        dns.Records[Host] = (addresses, ttl);
        var pool = manualBackends.Update("external", new ExternalEndpoint(Host, 80))!;
        await time.WaitForTimerAsync(_ => true, Cancellation);
        return pool;
    }

    /// <summary>Advances the clock, and waits until the resolution that has become due is complete.</summary>
    private async Task AdvanceAsync(TimeSpan span)
    {
        var advanced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        dns.Delays[Host] = advanced.Task;
        time.Advance(span);
        advanced.SetResult();
        await time.WaitForTimerAsync(_ => true, Cancellation);
    }

    private Task<bool> WaitForCauseAsync(string cause) => Eventually.WaitUntilAsync(
        $"the route reports {cause}", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(
            Statistics.Failures.GetRecent(["HTTPRoute/a/www"]).Failures!.Any(failure => failure.Cause == cause)),
        Cancellation);
}
