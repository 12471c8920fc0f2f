using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Forwarding;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests which requests the proxy retries.</summary>
public sealed class RetryTests : ScriptedBackendTest
{
    private static readonly RetryRule RetryTwice = new([503], 2, TimeSpan.Zero);

    [Theory]
    [InlineData("503 503 200", "", 200)]
    [InlineData("503 503 503 200", "", 503)]
    [InlineData("500 200", "", 500)]
    [InlineData("reset reset 200", "", 200)]
    [InlineData("reset reset reset", "", 502)]
    [InlineData("503 200", "body", 200)]
    [InlineData("reset 200", "body", 200)]
    public async Task Retry_rule_sets_the_retriable_failures_and_the_number_of_attempts(
        string responses, string body, int expected)
    {
        using var backend = new ScriptedBackend(responses.Split(' '));
        await ServeAsync(CreateRule() with { Retry = RetryTwice, Backends = [new WeightedBackend("scripted", 1, [])] },
            backend.Endpoint, backend.Endpoint);
        using var response = await PostAsync(body);
        Assert.Equal(expected, (int)response.StatusCode);
        Assert.All(backend.Requests, request => Assert.EndsWith($"\r\n\r\n{body}", request, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Retry_forwards_body_data_that_arrives_after_the_first_attempt_failed()
    {
        var requestReceived = new SemaphoreSlim(0);
        var count = 0;
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            requestReceived.Release();
            if (Interlocked.Increment(ref count) == 1)
            {
                context.Response.StatusCode = 503;
                return;
            }

            using var body = new StreamReader(context.Request.Body);
            await context.Response.WriteAsync(await body.ReadToEndAsync(Cancellation), Cancellation);
        });
        await ServeAsync(CreateRule() with { Retry = RetryTwice, Backends = [new WeightedBackend("scripted", 1, [])] },
            backend.Endpoint, backend.Endpoint);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await using var client = new NetworkStream(socket);
        await client.WriteAsync(
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 8\r\n\r\nhalf"u8.ToArray(),
            Cancellation);
        await requestReceived.WaitAsync(Cancellation);
        await requestReceived.WaitAsync(Cancellation);
        await client.WriteAsync("rest"u8.ToArray(), Cancellation);
        using var reader = new StreamReader(client);
        Assert.Contains("\r\nhalfrest", await reader.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public void Data_that_arrives_after_the_decision_for_a_retry_does_not_prevent_it()
    {
        var part = new ReadOnlySequence<byte>(new byte[ReplayBuffer.MaxLength]);
        using var replay = new ReplayBuffer(_ => { });
        replay.Add(part, isLast: false);

        Assert.True(replay.TryReserve());
        replay.Add(part, isLast: false);
        replay.EndReservation();
        Assert.Equal(2 * part.Length, replay.Bytes.Length);

        replay.Add(part, isLast: false);
        Assert.False(replay.TryReserve());
    }

    [Fact]
    public async Task Request_too_large_to_buffer_is_not_retried()
    {
        using var backend = new ScriptedBackend(["503", "200"]);
        await ServeAsync(CreateRule() with { Retry = RetryTwice, Backends = [new WeightedBackend("scripted", 1, [])] },
            backend.Endpoint, backend.Endpoint);
        using var response = await PostAsync(new string('x', 100_000));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
    }

    [Fact]
    public async Task Request_that_reached_a_backend_is_not_retried_without_a_retry_rule()
    {
        using var backend = new ScriptedBackend(["reset", "200"]);
        await ServeAsync(
            CreateRule() with { Backends = [new WeightedBackend("scripted", 1, [])] }, backend.Endpoint,
            backend.Endpoint);
        using var response = await PostAsync("");
        Assert.Equal(HttpStatusCode.BadGateway, response.StatusCode);
        Assert.Single(backend.Requests);
    }
}
