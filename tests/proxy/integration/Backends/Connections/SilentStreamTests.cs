using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>
/// Tests WebSockets, TCPRoutes and TLS passthrough whose endpoint drops all packets. The scenarios wait for the
/// kernel's timers, so they run concurrently.
/// </summary>
public sealed class SilentStreamTests
{
    /// <summary>An outage that ends a request. An idle stream tolerates more than the wait limit of a test.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(10);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    [NeedsTools]
    public Task Idle_stream_survives_an_outage() => RunForAllStreamsAsync(async (rig, endpoint, client) =>
    {
        await endpoint.GoSilentAsync(Outage);
        await ExchangeAsync(client);
    });

    [Fact]
    [NeedsTools]
    public Task Idle_stream_to_a_silent_endpoint_ends_when_the_endpoint_is_removed() =>
        RunForAllStreamsAsync(async (rig, endpoint, client) =>
        {
            endpoint.GoSilent();
            await rig.SetEndpointsAsync();
            await AssertEndsAsync(rig, client, "EndpointSilent");
        });

    [Fact]
    [NeedsTools]
    public Task Stream_with_unacknowledged_data_ends() => RunForAllStreamsAsync(async (rig, endpoint, client) =>
    {
        endpoint.GoSilent();
        await client.BaseStream.WriteAsync(new byte[1], Cancellation);
        await AssertEndsAsync(rig, client, "EndpointSilent");
    });

    [Fact]
    public Task Stream_to_a_removed_endpoint_continues_while_the_endpoint_is_alive() =>
        RunForAllStreamsAsync(async (rig, _, client) =>
        {
            await rig.SetEndpointsAsync();
            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, Cancellation);
            await ExchangeAsync(client);
        });

    [Fact]
    public Task Reset_of_a_stream_is_reported() => RunForAllStreamsAsync(async (rig, endpoint, client) =>
    {
        endpoint.Dispose();
        await AssertEndsAsync(rig, client, "ConnectionReset");
    });

    [Fact]
    public Task Stream_that_the_client_closes_is_not_reported() =>
        RunForAllStreamsAsync(async (rig, endpoint, client) =>
        {
            client.Dispose();
            if (rig.StreamProtocol is null)
                await rig.WaitForLogAsync(" ms, ");
            await Eventually.WaitUntilAsync(
                "the stream is closed", UpstreamRig.WaitTimeout,
                _ => Task.FromResult(rig.IsHttp2 || endpoint.ConnectionCount == 0), Cancellation);
            Assert.Empty(rig.Logs.Warnings);
        });

    private static async Task AssertEndsAsync(UpstreamRig rig, StreamReader client, string cause)
    {
        var error = await Record.ExceptionAsync(() => client.ReadToEndAsync(Cancellation));
        // A relayed connection is reset, because its protocol may have no other way to detect truncation.
        if (rig.StreamProtocol is not null)
            Assert.IsType<IOException>(error);
        Assert.Contains($"cause {cause},", await rig.WaitForLogAsync("Traffic for "), StringComparison.Ordinal);
    }

    /// <summary>Sends a byte and waits for the reply, which also acknowledges all data in flight.</summary>
    private static async Task ExchangeAsync(StreamReader client)
    {
        await client.BaseStream.WriteAsync(new byte[1], Cancellation);
        Assert.Equal("reply", await client.ReadLineAsync(Cancellation));
    }

    private static Task RunForAllStreamsAsync(Func<UpstreamRig, ScriptedEndpoint, StreamReader, Task> scenario) =>
        UpstreamRig.RunForAllProtocolsAsync(
            rig => RunAsync(rig, scenario),
            rig =>
            {
                if (rig.IsHttp2)
                    return Task.CompletedTask;
                rig.StreamProtocol = rig.Tls is null ? PortProtocol.Tcp : PortProtocol.Tls;
                return RunAsync(rig, scenario);
            });

    private static async Task RunAsync(
        UpstreamRig rig, Func<UpstreamRig, ScriptedEndpoint, StreamReader, Task> scenario)
    {
        var isWebSocket = rig.StreamProtocol is null;
        var endpoint = await rig.ServeAsync(async connection =>
        {
            if (isWebSocket)
                await connection.AcceptWebSocketAsync();
            while (true)
            {
                await connection.ReadStreamByteAsync();
                await connection.SendStreamDataAsync("reply\n");
            }
        });
        using var client = await (isWebSocket ? rig.OpenWebSocketAsync() : rig.SendRawAsync("hello\r\n\r\n"));
        // The second exchange flushes the HTTP/2 control frames that the first one triggers.
        await ExchangeAsync(client);
        await ExchangeAsync(client);
        await scenario(rig, endpoint, client);
    }
}
