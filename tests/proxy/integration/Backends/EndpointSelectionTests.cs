using System.Collections.Concurrent;
using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Proxy.Backends;
using Clarion.Proxy.HealthChecks;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Backends;

/// <summary>Tests active health checks and consistent hashing.</summary>
public sealed class EndpointSelectionTests : ProxyTest
{
    private static readonly HealthCheckRule Check =
        new("/health", TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30), UnhealthyThreshold: 1);

    private readonly ConcurrentDictionary<string, bool> failing = [];
    private readonly List<TestBackend> backends = [];

    private int UnhealthyCount => Statistics.MeasureUnhealthyEndpoints().Sum(series => series.Value);

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        foreach (var name in (string[])["x", "y", "z"])
        {
            backends.Add(await TestBackend.StartAsync(context =>
            {
                if (context.Request.Path == "/health" && failing.ContainsKey(name))
                    context.Response.StatusCode = 500;
                return context.Response.WriteAsync(name, context.RequestAborted);
            }));
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var backend in backends)
            await backend.DisposeAsync();
    }

    [Fact]
    public async Task Unhealthy_endpoint_is_skipped_only_by_the_route_with_the_check()
    {
        failing["x"] = true;
        await ServeAsync(new UpstreamRule { HealthCheck = Check });
        await WaitUntilAsync(() => UnhealthyCount == 1);
        Assert.Equal("yz", await GetServersAsync("/"));
        Assert.Equal("xyz", await GetServersAsync("/neighbor"));
        await WaitUntilAsync(() => Logs.Warnings.Any(line => line.Contains("1 of 3", StringComparison.Ordinal)));

        failing.Clear();
        await WaitUntilAsync(() => UnhealthyCount == 0);
        Assert.Equal("xyz", await GetServersAsync("/"));

        await ServeAsync(new UpstreamRule());
        Assert.Empty(Statistics.MeasureUnhealthyEndpoints());
    }

    [Fact]
    public async Task All_endpoints_receive_traffic_if_all_are_unhealthy()
    {
        foreach (var name in (string[])["x", "y", "z"])
            failing[name] = true;
        await ServeAsync(new UpstreamRule { HealthCheck = Check });

        await WaitUntilAsync(() => UnhealthyCount == 3);

        Assert.Equal("xyz", await GetServersAsync("/"));
    }

    [Fact]
    public async Task Check_without_a_path_detects_a_closed_port()
    {
        var rule = CreateRule() with { Backends = [new WeightedBackend("partial", 1, [])] };

        await ServeAsync(new ProxyPolicy { Upstream = new() { HealthCheck = Check with { Path = null } } }, rule);

        await WaitUntilAsync(() => UnhealthyCount == 1);
    }

    [Fact]
    public void Health_changes_only_after_consecutive_results()
    {
        var health = new BackendHealth(Check with { UnhealthyThreshold = 3, HealthyThreshold = 2 });

        var states = "--+---+-++".Select(result =>
        {
            health.Record("a", result == '-' ? Failure.Silent : null);
            return health.UnhealthyCount;
        });

        Assert.Equal("0000011110", string.Concat(states));
    }

    [Fact]
    public async Task Stalled_checks_of_one_namespace_leave_slots_for_another()
    {
        var queue = HealthCheckLoop.CreateQueue();
        var started = 0;
        for (var i = 0; i < 1_000; i++)
            _ = queue.RunAsync("hostile", StallAsync, Cancellation);

        Assert.True(await queue.RunAsync("quiet", () => Task.FromResult(true), Cancellation));
        Assert.Equal(HealthCheckLoop.SlotsPerNamespace, started);

        Task<bool> StallAsync()
        {
            Interlocked.Increment(ref started);
            return new TaskCompletionSource<bool>().Task;
        }
    }

    [Theory]
    [Slow]
    [InlineData(HashSource.ClientIP)]
    [InlineData(HashSource.Host)]
    [InlineData(HashSource.Path)]
    [InlineData(HashSource.PathAndQuery)]
    [InlineData(HashSource.Header)]
    [InlineData(HashSource.Cookie)]
    [InlineData(HashSource.QueryParameter)]
    public async Task Equal_keys_reach_one_endpoint(HashSource source)
    {
        await ServeAsync(new UpstreamRule { HashBy = [new HashInput(source, "user")] });
        Client.DefaultRequestHeaders.Add("user", "ann");
        Client.DefaultRequestHeaders.Add("Cookie", "user=ann");

        Assert.Single(await GetServersAsync("/?user=ann", count: 20));
    }

    [Fact]
    public async Task Key_leaves_an_unhealthy_endpoint_and_a_missing_key_uses_all()
    {
        var hashBy = new HashInput(HashSource.QueryParameter, "user");
        await ServeAsync(new UpstreamRule { HashBy = [hashBy], HealthCheck = Check });
        Assert.Equal("xyz", await GetServersAsync("/"));
        var owner = await GetServersAsync("/?user=ann", count: 1);

        failing[owner] = true;
        await WaitUntilAsync(() => UnhealthyCount == 1);

        Assert.NotEqual(owner[0], Assert.Single(await GetServersAsync("/?user=ann", count: 20)));
    }

    [Fact]
    public async Task TCP_route_hashes_the_client_IP_and_skips_unhealthy_endpoints()
    {
        var settings = new UpstreamRule { HashBy = [new HashInput(HashSource.ClientIP)], HealthCheck = Check };
        var rule = new StreamRule("a/www", [""], [new WeightedBackend("pod", 1, [])]) { Policies = ["a/p"] };
        var listener = new GatewayListener("tcp", "", []) { Streams = [rule] };
        await ServeAsync(settings, new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Tcp));
        Client.DefaultRequestHeaders.ConnectionClose = true;
        var owner = Assert.Single(await GetServersAsync("/", count: 20));

        failing[$"{owner}"] = true;
        await WaitUntilAsync(() => UnhealthyCount == 1);

        Assert.NotEqual(owner, Assert.Single(await GetServersAsync("/", count: 20)));
    }

    [Fact]
    public async Task Hash_ring_is_balanced_ignores_the_order_and_moves_only_the_keys_of_a_removed_endpoint()
    {
        var addresses = Enumerable.Range(1, 10).Select(host => $"10.0.0.{host}:80").ToList();
        var owners = await MapKeysAsync(addresses, _ => true);

        var afterRemoval = await MapKeysAsync(addresses[1..], _ => true);

        Assert.All(owners.CountBy(owner => owner), share => Assert.InRange(share.Value, 150, 250));
        Assert.Equal(owners, await MapKeysAsync(Enumerable.Reverse(addresses), _ => true));
        Assert.All(
            owners.Zip(afterRemoval), pair => Assert.Equal(pair.First == addresses[0], pair.First != pair.Second));
        Assert.Equal(afterRemoval, await MapKeysAsync(addresses, endpoint => endpoint.Address != addresses[0]));
    }

    [Fact]
    public async Task Hash_lookup_examines_a_bounded_number_of_endpoints()
    {
        var pool = new EndpointPool();
        pool.SetAddresses(Enumerable.Range(1, 5_000).Select(port => $"10.0.0.1:{port}"), TimeProvider.System);
        var examined = 0;

        Assert.Null((await pool.GetHashRingAsync()).Find(1, _ => ++examined < 0));

        Assert.InRange(examined, 1, 1_024);
    }

    private static async Task<List<string>> MapKeysAsync(
        IEnumerable<string> addresses, Func<BackendEndpoint, bool> isUsable)
    {
        var pool = new EndpointPool();
        pool.SetAddresses(addresses, TimeProvider.System);
        var ring = await pool.GetHashRingAsync();
        var keys = Enumerable.Range(0, 2_000).Select(number => StableHash.Compute($"{number}"));
        return [.. keys.Select(key => ring.Find(key, isUsable)!.Address)];
    }

    private static Task<bool> WaitUntilAsync(Func<bool> condition) => Eventually.WaitUntilAsync(
        "the health check has a result", TimeSpan.FromMinutes(1), _ => Task.FromResult(condition()), Cancellation);

    /// <summary>Serves a route with the settings, and a route without a policy at <c>/neighbor</c>.</summary>
    private Task ServeAsync(UpstreamRule settings, GatewayPort? port = null)
    {
        var match = new HttpRouteMatch(new HttpPathMatch("PathPrefix", "/neighbor"));
        var neighbor = CreateRule() with { Route = "b/neighbor", Matches = [match] };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [port ?? CreatePort(CreateRule() with { Policies = ["a/p"] }, neighbor)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = backends.ConvertAll(pod => pod.Endpoint) })
        {
            Policies = new Dictionary<string, ProxyPolicy> { ["a/p"] = new ProxyPolicy { Upstream = settings } },
        });
    }

    /// <summary>Sends requests, and returns the sorted names of the backends that responded.</summary>
    private async Task<string> GetServersAsync(string target, int count = 80)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < count; i++)
        {
            using var response = await GetAsync(target);
            names.Add(await response.Content.ReadAsStringAsync(Cancellation));
        }

        return string.Concat(names);
    }
}
