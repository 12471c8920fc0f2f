using System.Net;
using System.Net.Sockets;
using Clarion.Api.Gateways;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>
/// Tests that the proxy distinguishes an endpoint that drops all packets from one that is only slow or busy. The
/// scenarios wait for the kernel's timers, so they run concurrently.
/// </summary>
public sealed class SilentEndpointTests
{
    /// <summary>A size that exceeds the socket buffers of an endpoint that does not read.</summary>
    private const int LargeBodyLength = 8_000_000;

    /// <summary>A delay that exceeds the time in which the proxy detects silence.</summary>
    private static readonly TimeSpan LongDelay = TimeSpan.FromSeconds(10);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    [NeedsTools]
    public Task Request_to_a_silent_endpoint_ends() => UpstreamRig.RunForAllProtocolsAsync(
        UnacknowledgedRequestFailsAsync, AcknowledgedRequestFailsAsync, NewConnectionsFailTogetherAsync,
        IdempotentRequestMovesAsync, RequestToARemovedEndpointFailsAsync);

    [Fact]
    [NeedsTools]
    public Task Slow_or_busy_endpoint_is_not_cut_off() => UpstreamRig.RunForAllProtocolsAsync(
        RemovedEndpointFinishesAsync, EndpointThatDoesNotReadFinishesAsync, FullAcceptQueuesDelayRequestsAsync);

    [Fact]
    [NeedsTools]
    public async Task Data_that_an_endpoint_sent_before_it_went_silent_is_still_delivered()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var removed = new BackendEndpoint($"{listener.LocalEndPoint}", EndpointPool.Empty, TimeProvider.System);
        using var unread = await EndpointConnector.ConnectAsync(removed, isLastResort: true, Cancellation);
        using var sender = await listener.AcceptAsync(Cancellation);
        await sender.SendAsync("response"u8.ToArray(), Cancellation);
        PacketFilter.DropAll(sender);

        // The second connection goes silent later, so its detection shows that enough time has passed.
        using var empty = await EndpointConnector.ConnectAsync(removed, isLastResort: true, Cancellation);
        using var idle = await listener.AcceptAsync(Cancellation);
        PacketFilter.DropAll(idle);
        await Eventually.WaitUntilAsync(
            "the silence is detected", UpstreamRig.WaitTimeout, _ => Task.FromResult(empty.IsSilent), Cancellation);
        unread.CloseIfSilent(onlyIfRemoved: false);
        Assert.Equal("response".Length, await unread.ReadAsync(new byte[100], Cancellation));
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Hanging_authorization_server_times_out(UpstreamProtocol protocol)
    {
        var time = new ManualTime();
        await using var rig = new UpstreamRig(protocol, time: time);
        var hasArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var endpoint = rig.CreateEndpoint(connection =>
        {
            hasArrived.TrySetResult();
            return connection.DiscardAsync();
        });
        rig.OtherBackends["auth"] = [endpoint.Address];
        var server = new AuthServer("auth", new HttpExternalAuth("HTTP", new BackendReference("")), rig.IsHttp2);
        rig.Rule = rig.Rule with { AuthServers = [server] };
        await rig.SetEndpointsAsync();

        var request = rig.GetAsync();
        await hasArrived.Task.WaitAsync(UpstreamRig.WaitTimeout, Cancellation);
        await time.ExpireAsync(request, TimeSpan.FromSeconds(10), Cancellation);

        await rig.AssertFailureAsync(request, 503, "AuthTimeout");
    }

    private static async Task UnacknowledgedRequestFailsAsync(UpstreamRig rig)
    {
        var endpoint = await rig.ServeAsync(connection => connection.RespondAsync("alive"));
        await rig.GetStringAsync();
        endpoint.GoSilent();
        await rig.AssertFailureAsync(rig.PostAsync(10), 502, "EndpointSilent");
    }

    private static async Task AcknowledgedRequestFailsAsync(UpstreamRig rig)
    {
        var (endpoint, request) = await StartPendingRequestAsync(rig, () => rig.PostAsync(0));
        // The endpoint's kernel sends its delayed acknowledgment even though it drops incoming packets.
        endpoint.GoSilent();
        await rig.AssertFailureAsync(request, 502, "EndpointSilent");
    }

    private static async Task NewConnectionsFailTogetherAsync(UpstreamRig rig)
    {
        var endpoint = await rig.ServeAsync(connection => connection.RespondAsync("alive"));
        endpoint.GoSilent();
        await Task.WhenAll(
            Enumerable.Range(0, 60).Select(_ => rig.AssertFailureAsync(rig.GetAsync(), 502, "ConnectTimeout")));
    }

    private static async Task IdempotentRequestMovesAsync(UpstreamRig rig)
    {
        var (endpoint, request) = await StartPendingRequestAsync(rig, rig.GetStringAsync);
        var replacement = rig.CreateEndpoint(connection => connection.RespondAsync("replacement"));
        await rig.SetEndpointsAsync(endpoint.Address, replacement.Address);
        endpoint.GoSilent();
        Assert.Equal("replacement", await request);
    }

    /// <summary><see cref="SilenceRuleTests"/> checks that the removal makes the request fail sooner.</summary>
    private static async Task RequestToARemovedEndpointFailsAsync(UpstreamRig rig)
    {
        var (endpoint, request) = await StartPendingRequestAsync(rig, () => rig.PostAsync(0));
        endpoint.GoSilent();
        await rig.SetEndpointsAsync();
        await rig.AssertFailureAsync(request, 502, "EndpointSilent");
    }

    private static async Task RemovedEndpointFinishesAsync(UpstreamRig rig)
    {
        await rig.ServeAsync(async connection =>
        {
            await rig.SetEndpointsAsync();
            await Task.Delay(LongDelay, TimeProvider.System, Cancellation);
            await connection.RespondAsync("finished");
        });
        Assert.Equal("finished", await rig.GetStringAsync());
    }

    private static async Task EndpointThatDoesNotReadFinishesAsync(UpstreamRig rig)
    {
        await rig.ServeAsync(async connection =>
        {
            await Task.Delay(LongDelay, TimeProvider.System, Cancellation);
            await connection.RespondAsync($"{await connection.ReadBodyAsync()}");
        });
        using var response = await rig.PostAsync(LargeBodyLength);
        Assert.Equal($"{LargeBodyLength}", await response.Content.ReadAsStringAsync(Cancellation));
    }

    private static async Task FullAcceptQueuesDelayRequestsAsync(UpstreamRig rig)
    {
        var endpoints = Enumerable.Range(0, 4)
            .Select(_ => rig.CreateEndpoint(connection => connection.RespondAsync("accepted"))).ToList();
        await rig.SetEndpointsAsync([.. endpoints.Select(endpoint => endpoint.Address)]);
        var burst = Task.WhenAll(endpoints.Select(endpoint => endpoint.DropSynsAsync(TimeSpan.FromSeconds(3.5))));
        var responses = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => rig.GetAsync()));
        await burst;
        Assert.All(responses, response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
    }

    /// <summary>Sends a request to a new endpoint that never responds, and waits until it has arrived.</summary>
    private static async Task<(ScriptedEndpoint Endpoint, Task<T> Request)> StartPendingRequestAsync<T>(
        UpstreamRig rig, Func<Task<T>> send)
    {
        var hasArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var endpoint = await rig.ServeAsync(async connection =>
        {
            await connection.ReadBodyAsync();
            hasArrived.TrySetResult();
            await connection.DiscardAsync();
        });
        var request = send();
        await hasArrived.Task;
        return (endpoint, request);
    }
}
