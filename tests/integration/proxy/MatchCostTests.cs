using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Matching;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Tests the limits on the work of matching one request against the rules.</summary>
public sealed class MatchCostTests : ProxyTest
{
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

    [Fact]
    public async Task Expensive_match_leaves_the_calling_thread_and_a_cheap_match_does_not()
    {
        var selector = new RuleSelector(RuleSelector.CreateQueue());
        var table = new RouteTable(CreatePort(CreateExpensiveRule()));
        var cheap = CreateExchange("/a");
        var expensive = CreateExchange($"/{new string('a', 1_000)}");
        using var release = new ManualResetEventSlim();
        var headers = new BlockingHeaders(Environment.CurrentManagedThreadId, release);
        expensive.Context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpRequestFeature>()!.Headers = headers;

        var cheapSelection = selector.SelectAsync(cheap, table).AsTask();
        var expensiveSelection = selector.SelectAsync(expensive, table).AsTask();
        var completed = (cheapSelection.IsCompleted, expensiveSelection.IsCompleted);
        release.Set();

        Assert.Equal((true, false), completed);
        Assert.Equal(RuleSelection.Selected, await expensiveSelection);
    }

    [Fact]
    public async Task Full_match_queue_rejects_only_the_requests_of_its_namespace()
    {
        var selector = new RuleSelector(RuleSelector.CreateQueue());
        using var release = new ManualResetEventSlim();
        var path = $"/{new string('a', 1_000)}";
        var table = new RouteTable(CreatePort(CreateExpensiveRule()));
        var neighborTable = new RouteTable(CreatePort(CreateExpensiveRule() with { Route = "b/www" }));
        var running = CreateExchange(path);
        running.Context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpRequestFeature>()!.Headers =
            new BlockingHeaders(Environment.CurrentManagedThreadId, release);

        var selections = Enumerable.Range(0, 129).Select(_ => CreateExchange(path)).Prepend(running)
            .Select(exchange => selector.SelectAsync(exchange, table).AsTask()).ToList();
        var neighborSelection = selector.SelectAsync(CreateExchange(path), neighborTable).AsTask();
        release.Set();

        Assert.Equal(RuleSelection.Selected, await neighborSelection);
        Assert.Equal(
            [.. Enumerable.Repeat(RuleSelection.Selected, 129), RuleSelection.QueueFull],
            await Task.WhenAll(selections));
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

    private static HttpRule CreateExpensiveRule() => CreateRule() with
    {
        Matches = [new HttpRouteMatch(new HttpPathMatch("RegularExpression", "/(.*){100}"))],
    };

    private static Exchange CreateExchange(string target) =>
        new Exchange(new RequestChannel(new DefaultHttpContext().Features), TimeProvider.System)
        {
            Target = target,
            ForwardedTarget = target,
        };

    /// <summary>Makes other threads wait when they read the host, so that they cannot finish early.</summary>
    private sealed class BlockingHeaders(int ownerThread, ManualResetEventSlim release)
        : HeaderDictionary, IHeaderDictionary
    {
        Microsoft.Extensions.Primitives.StringValues IHeaderDictionary.Host
        {
            get
            {
                if (Environment.CurrentManagedThreadId != ownerThread)
                    release.Wait(Cancellation);
                return "a.example";
            }

            set => throw new NotSupportedException();
        }
    }
}
