using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Matching;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Matching;

/// <summary>Tests the limits on the work of matching one request against the rules.</summary>
public sealed class MatchCostTests : ProxyTest
{
    private const string Selected = "Selected";

    [Theory]
    [InlineData(10, 403)]
    [InlineData(1_000, 403)]
    [InlineData(60_000, 400)]
    public async Task Long_path_never_skips_an_expensive_rule_with_an_access_control(int length, int status)
    {
        await ServeAsync(CreatePort(CreateExpensiveRule() with { Policies = AllowOnly() }, CreateRule()));

        using var response = await GetAsync($"/{new string('a', length)}");

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task Many_query_matches_against_a_long_query_are_limited()
    {
        var matches = Enumerable.Range(0, 128)
            .Select(i => new HttpRouteMatch(QueryParams: [new HttpValueMatch($"q{i}", "1")]));
        await ServeAsync(CreatePort(CreateRule() with { Matches = [.. matches] }, CreateRule()));

        using var ordinary = await GetAsync($"/?{new string('a', 2_000)}");
        using var hostile = await GetAsync($"/?{new string('a', 60_000)}");

        Assert.Equal(200, (int)ordinary.StatusCode);
        Assert.Equal(400, (int)hostile.StatusCode);
    }

    [Theory]
    [InlineData("StringPrefix")]
    [InlineData("RegexPrefix")]
    [InlineData("RegularExpression")]
    [InlineData("LastElement")]
    [InlineData("PathPrefix")]
    [InlineData("header")]
    [InlineData("host")]
    public void Matching_is_charged_for_the_characters_that_it_examines(string kind)
    {
        Assert.InRange(CountSteps(segments: 120), (3 * CountSteps(segments: 4)) + 1, long.MaxValue);

        long CountSteps(int segments)
        {
            var path = string.Concat(Enumerable.Repeat("/abcdefg", segments));
            var match = kind switch
            {
                "header" => new HttpRouteMatch(Headers: [new HttpValueMatch(path.Replace('/', 'x'), "1")]),
                "host" => new HttpRouteMatch(),
                _ => new HttpRouteMatch(new HttpPathMatch(kind, $"{path}/x")),
            };
            var table = new RouteTable(CreatePort(CreateRule() with { Matches = [match] }));
            var host = kind == "host" ? path.Replace('/', '.') : "a";
            var meter = new MatchMeter(MatchMeter.MaxRequestSteps);
            table.Find(new CanonicalRequest("GET", host, $"{path}/y"), meter);
            return MatchMeter.MaxRequestSteps - meter.RemainingSteps;
        }
    }

    [Theory]
    [InlineData("/a")]
    [InlineData(@"/%41/;x//./%2C/%2F/\a/..")]
    public void Work_and_memory_for_an_odd_path_are_a_small_multiple_of_its_length(string unit)
    {
        var table = new RouteTable(CreatePort(CreateRule()));
        var path = @"/%41/;x//./%2C/%2F/\" + string.Concat(Enumerable.Repeat(unit, 1_000 / unit.Length));
        var meter = new MatchMeter(0);

        var bytes = MeasureAllocations(() =>
        {
            meter.Reset(RuleSelector.MaxInlineSteps);
            return table.Select(new CanonicalRequest("GET", "a", path), Policies, meter).Spelling;
        });

        Assert.InRange(bytes, 0, 3 * sizeof(char) * path.Length);
    }

    [Fact]
    public void Selecting_the_rule_for_a_plain_request_does_not_allocate()
    {
        var admin = new HttpRouteMatch(new HttpPathMatch("PathPrefix", "/admin"));
        var table = new RouteTable(
            CreatePort(CreateRule(), CreateRule() with { Matches = [admin], Policies = AllowOnly() }));
        var request = new CanonicalRequest("GET", "a.example:8080", "/files/.index?a=%20");
        var meter = new MatchMeter(RuleSelector.MaxInlineSteps);

        Assert.Equal(0, MeasureAllocations(() => table.Select(request, Policies, meter).Spelling));
    }

    [Fact]
    public async Task Expensive_match_leaves_the_calling_thread_and_a_cheap_match_does_not()
    {
        var selector = new RuleSelector(RuleSelector.CreateQueue());
        var route = CreateRoute(CreateExpensiveRule());
        var cheap = CreateExchange(route, "/a");
        using var release = new ManualResetEventSlim();
        var expensive = CreateExchange(route, $"/{new string('a', 1_000)}", release);

        var cheapSelection = selector.SelectAsync(cheap).AsTask();
        var expensiveSelection = selector.SelectAsync(expensive).AsTask();
        var completed = (cheapSelection.IsCompleted, expensiveSelection.IsCompleted);
        release.Set();

        Assert.Equal((true, false), completed);
        Assert.Equal(Selected, Describe(await expensiveSelection));
    }

    [Fact]
    public async Task Full_match_queue_rejects_only_the_requests_of_its_namespace()
    {
        var selector = new RuleSelector(RuleSelector.CreateQueue());
        using var release = new ManualResetEventSlim();
        var path = $"/{new string('a', 1_000)}";
        var route = CreateRoute(CreateExpensiveRule());
        var neighborRoute = CreateRoute(CreateExpensiveRule() with { Route = "b/www" });
        var running = CreateExchange(route, path, release);

        var selections = Enumerable.Range(0, 129).Select(_ => CreateExchange(route, path)).Prepend(running)
            .Select(exchange => selector.SelectAsync(exchange).AsTask()).ToList();
        var neighborSelection = selector.SelectAsync(CreateExchange(neighborRoute, path)).AsTask();
        release.Set();

        Assert.Equal(Selected, Describe(await neighborSelection));
        Assert.Equal(
            [.. Enumerable.Repeat(Selected, 129), "MatchQueueFull"],
            (await Task.WhenAll(selections)).Select(Describe));
    }

    [Fact]
    public async Task Request_that_overflows_the_match_queue_gets_503()
    {
        await ServeAsync(CreatePort(CreateExpensiveRule()));
        var request = Encoding.ASCII.GetBytes($"GET /{new string('a', 30_000)} HTTP/1.1\r\nHost: a.example\r\n\r\n");
        var sockets = new List<Socket>();
        try
        {
            // A request takes 100 times as many steps to leave the queue as to enter it.
            await Eventually.WaitUntilAsync(
                "a 503 response", TimeSpan.FromMinutes(1), _ => Task.FromResult(SendRequestsAndFind503()),
                Cancellation);
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }

        await Eventually.WaitUntilAsync(
            "the reason in the access log", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(Logs.Lines.Any(line => line.Contains("MatchQueueFull", StringComparison.Ordinal))),
            Cancellation);

        bool SendRequestsAndFind503()
        {
            var buffer = new byte["HTTP/1.1 503".Length];
            foreach (var socket in sockets.Where(socket => socket.Available >= buffer.Length))
            {
                socket.Receive(buffer, SocketFlags.Peek);
                if (buffer.AsSpan().EndsWith("503"u8))
                    return true;
            }

            for (var i = 0; i < 150 && sockets.Count < 900; i++)
            {
                sockets.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                sockets[^1].Connect(IPAddress.Loopback, Port);
                sockets[^1].Send(request);
            }

            return false;
        }
    }

    private static long MeasureAllocations(Func<SafeSpelling> select)
    {
        Assert.Equal(SafeSpelling.Client, select());
        return Allocations.Measure(() => select());
    }

    private static HttpRule CreateExpensiveRule() => CreateRule() with
    {
        Matches =
        [
            new HttpRouteMatch(
                new HttpPathMatch("RegularExpression", "/(.*){100}"), [new HttpValueMatch("Host", "a.example")]),
        ],
    };

    private static string Describe(RoutingResult selection) =>
        selection.Failure?.Reason ?? (selection.Route.Rule is null ? "NoRoute" : Selected);

    private RequestRoute CreateRoute(HttpRule rule)
    {
        var port = CreatePort(rule);
        var table = new RouteTable(port);
        return new RequestRoute(Proxy.GetSnapshot(), port, table, table.FindListener("a.example")!);
    }

    private static Exchange CreateExchange(RequestRoute route, string target, ManualResetEventSlim? release = null) =>
        new Exchange(new RequestChannel(new DefaultHttpContext().Features), TimeProvider.System)
        {
            Routing = new RoutingResult(
                new BlockingRequest(target, Environment.CurrentManagedThreadId, release), target)
            {
                Route = route,
            },
        };

    /// <summary>Makes other threads wait when they read a header, so that they cannot finish early.</summary>
    private sealed class BlockingRequest(string target, int ownerThread, ManualResetEventSlim? release)
        : CanonicalRequest("GET", "a.example", target)
    {
        public override string GetHeader(string name)
        {
            if (Environment.CurrentManagedThreadId != ownerThread)
                release?.Wait(Cancellation);
            return "a.example";
        }
    }
}
