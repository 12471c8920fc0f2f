using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>Tests the time between the abort of a request and its end, which is long in a busy proxy.</summary>
public sealed class AbortedRequestTests : ProxyTest
{
    private const int MemoryBytes = 8 << 20;

    /// <summary>While the clock is stopped, an aborted request keeps waiting for its backend.</summary>
    private readonly ManualTime time;
    private readonly StalledBackend stalled = new();

    public AbortedRequestTests()
        : this(new ManualTime())
    {
    }

    private AbortedRequestTests(ManualTime time)
        : base(time, memoryBytes: MemoryBytes) => this.time = time;

    private MemoryBudget Budget => Proxy.Capacity.Connections.Budget;

    private Quota Requests => Proxy.Capacity.Requests;

    private bool HasRequests => Proxy.Capacity.Connections.All.Any(connection => connection.HasRequests);

    public override ValueTask DisposeAsync()
    {
        stalled.Dispose();
        return base.DisposeAsync();
    }

    [Fact]
    public async Task Evicted_request_leaves_the_quota_at_once_but_stays_in_the_memory_budget_until_it_ends()
    {
        using var socket = await SendAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray());
        var connection = Proxy.Capacity.Connections.All.Single();
        var request = connection.GetRequests().Single();

        connection.Evict(request);

        Assert.Equal(0, Requests.Used);
        await WaitUntilAsync(() => socket.Poll(0, SelectMode.SelectRead));
        await WaitUntilAsync(() => Budget.UsedBytes - connection.ChargedBytes >= MemoryCosts.Request);
        await AdvanceTimeUntilNothingIsChargedAsync();
    }

    [Fact]
    public async Task Connection_with_an_Http2_protocol_error_stays_charged_until_its_requests_end()
    {
        const byte Flags = Http2Frames.EndHeadersFlag | Http2Frames.EndStreamFlag;
        // The header block is GET http://a/ (RFC 7541, appendix A).
        var request = Http2Frames.Encode(Http2Frames.HeadersFrame, Flags, 1, [0x82, 0x86, 0x84, 1, 1, (byte)'a']);
        using var socket = await SendAsync([.. Http2Frames.Preface, .. request]);

        // DATA on stream 0 is a connection error (RFC 9113, section 6.1).
        await socket.SendAsync(Http2Frames.Encode(Http2Frames.DataFrame, 0, 0, []), Cancellation);

        await WaitUntilAsync(() => !Proxy.Capacity.Connections.All.Any());
        Assert.InRange(Budget.UsedBytes, MemoryCosts.Connection + MemoryCosts.Request, MemoryBytes);
        await AdvanceTimeUntilNothingIsChargedAsync();
    }

    [Fact]
    public async Task New_request_waits_while_the_memory_budget_is_exhausted_and_then_succeeds()
    {
        await ExhaustBudgetAsync();

        var response = GetAsync("/");

        await WaitUntilAsync(() => HasRequests);
        Assert.Equal(0, Requests.Used);
        Assert.False(response.IsCompleted);
        Budget.Charge(-2 * MemoryBytes);
        Assert.Equal(HttpStatusCode.OK, (await response).StatusCode);
    }

    [Fact]
    public async Task Waiting_request_ends_without_a_warning_when_its_client_disconnects()
    {
        await ExhaustBudgetAsync();
        var response = GetAsync("/");
        await WaitUntilAsync(() => HasRequests);

        Client.CancelPendingRequests();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => response);
        await WaitUntilAsync(() => Budget.UsedBytes == 2 * MemoryBytes);
        Assert.Empty(Logs.Warnings);
    }

    private static async Task WaitUntilAsync(
        Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        await Eventually.WaitUntilAsync(
            text, TimeSpan.FromSeconds(30), _ => Task.FromResult(condition()), Cancellation);

    private Task AdvanceTimeUntilNothingIsChargedAsync() => WaitUntilAsync(() =>
    {
        time.Advance(TimeSpan.FromSeconds(1));
        return Budget.UsedBytes == 0;
    });

    /// <summary>Opens the client's connection, and then charges the budget as many aborted requests would.</summary>
    private async Task ExhaustBudgetAsync()
    {
        await ServeAsync(new ProxyPolicy());
        using var response = await GetAsync("/");
        await WaitUntilAsync(() => !HasRequests);
        Budget.Charge(2 * MemoryBytes);
    }

    /// <summary>Sends a request, and waits until the proxy has forwarded it to the stalled backend.</summary>
    private async Task<Socket> SendAsync(byte[] request)
    {
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule())],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [stalled.Endpoint] }));
        var socket = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await socket.SendAsync(request, Cancellation);
        await WaitUntilAsync(() => stalled.HasReceivedData);
        return socket;
    }
}
