using System.Collections.Concurrent;
using System.Net;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests which requests are sent again without a retry rule.</summary>
public sealed class FailoverTests
{
    private const int MaxReplayed = 64 * 1024;

    /// <summary>The address of the endpoint for each request that has arrived, in order.</summary>
    private readonly ConcurrentQueue<string> visits = [];

    public static TheoryData<UpstreamProtocol> Protocols => UpstreamRig.Protocols;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Idempotent_request_survives_two_endpoints_that_abort_it(UpstreamProtocol protocol)
    {
        foreach (var (method, length) in new[] { ("GET", 0), ("DELETE", 0), ("PUT", 2), ("PUT", MaxReplayed) })
        {
            await using var rig = new UpstreamRig(protocol);
            visits.Clear();
            await ServeAsync(rig, endpointCount: 3, failureCount: 2, AbortAfterBodyAsync);

            Assert.Equal($"200 {length}", await SendAsync(rig, method, length));
            Assert.Equal(3, visits.Distinct().Count());
        }
    }

    [Theory]
    [InlineData(1, null, 1)]
    [InlineData(2, null, 2)]
    [InlineData(6, null, 3)]
    [InlineData(6, 1, 1)]
    [InlineData(6, 5, 5)]
    public async Task Request_tries_each_endpoint_at_most_once(int endpointCount, int? attempts, int expected)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        SetPolicy(rig, new UpstreamRule { FailoverAttempts = attempts });
        await ServeAsync(rig, endpointCount, int.MaxValue, AbortAfterBodyAsync);

        Assert.Equal("502", await SendAsync(rig, "GET"));
        Assert.Equal(expected, visits.Count);
        Assert.Distinct(visits);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Request_that_breaks_every_reused_connection_runs_three_times(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var isBroken = false;
        await ServeAsync(rig, 3, int.MaxValue, pod => isBroken ? AbortAfterBodyAsync(pod) : EchoAsync(pod));
        while (visits.Distinct().Count() < 3)
            Assert.Equal("200 0", await SendAsync(rig, "GET"));
        isBroken = true;
        visits.Clear();

        Assert.Equal("502", await SendAsync(rig, "GET"));
        Assert.Equal(3, visits.Count);
        Assert.Distinct(visits);
    }

    [Fact]
    public async Task Request_succeeds_without_a_warning_if_all_idle_connections_are_stale()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        var used = new ConcurrentDictionary<ScriptedConnection, bool>();
        await ServeAsync(rig, 3, int.MaxValue, pod => used.TryAdd(pod, true) ? EchoAsync(pod) : pod.ResetAsync());

        for (var i = 0; i < 30; i++)
            Assert.Equal("200 0", await SendAsync(rig, "GET"));

        Assert.True(visits.Count > 30);
        Assert.Empty(rig.Logs.Warnings);
    }

    [Theory]
    [InlineData(UpstreamProtocol.Http1, "POST", 0, false)]
    [InlineData(UpstreamProtocol.Http1, "POST", 2, true)]
    [InlineData(UpstreamProtocol.Http1, "PATCH", 300_000, true)]
    [InlineData(UpstreamProtocol.Http1, "PUT", MaxReplayed + 1, false)]
    [InlineData(UpstreamProtocol.H2c, "POST", 0, false)]
    [InlineData(UpstreamProtocol.H2c, "POST", 2, false)]
    [InlineData(UpstreamProtocol.H2c, "PUT", MaxReplayed + 1, true)]
    public async Task Other_request_runs_only_once(UpstreamProtocol protocol, string method, int length, bool buffers)
    {
        await using var rig = new UpstreamRig(protocol);
        rig.Rule = rig.Rule with { BuffersBody = buffers };
        await ServeAsync(rig, endpointCount: 2, failureCount: 1, AbortAfterBodyAsync);

        Assert.Equal("502", await SendAsync(rig, method, length));
        Assert.Single(visits);
    }

    [Theory]
    [InlineData(MaxReplayed + 1, true)]
    [InlineData(3_000_000, true)]
    [InlineData(30_000_000, false)]
    public async Task Buffered_body_of_any_size_is_sent_again_and_then_deleted(int length, bool failsAfterBody)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        rig.Rule = rig.Rule with { BuffersBody = true };
        await ServeAsync(
            rig, endpointCount: 3, failureCount: 2, failsAfterBody ? AbortAfterBodyAsync : pod => pod.ResetAsync());

        Assert.Equal($"200 {length}", await SendAsync(rig, "PUT", length));
        await Testing.Waiting.Eventually.WaitUntilAsync(
            "the file is deleted", UpstreamRig.WaitTimeout, _ => Task.FromResult(rig.Capacity.Bodies.Used == 0),
            Cancellation);
    }

    [Theory]
    [InlineData("H")]
    [InlineData("HTTP/1.1 102 Processing\r\n\r\n")]
    [InlineData("garbage\r\n\r\n")]
    public async Task Request_with_a_part_of_a_response_runs_only_once(string response)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await ServeAsync(rig, endpointCount: 2, failureCount: 1, async pod =>
        {
            await pod.SendRawAsync(response);
            await pod.CloseAsync();
        });

        Assert.Equal("502", await SendAsync(rig, "GET"));
        Assert.Single(visits);
    }

    [Theory]
    [InlineData(null, false, "200 0")]
    [InlineData(null, true, "200 0")]
    [InlineData(FailoverCondition.Never, false, "502")]
    [InlineData(FailoverCondition.Never, true, "504")]
    [InlineData(FailoverCondition.Error, false, "200 0")]
    [InlineData(FailoverCondition.Error, true, "504")]
    [InlineData(FailoverCondition.Timeout, false, "502")]
    [InlineData(FailoverCondition.Timeout, true, "200 0")]
    public async Task Policy_selects_the_failures(FailoverCondition? condition, bool hangs, string expected)
    {
        var time = new Testing.Clocks.ManualTime();
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1, time: time);
        SetPolicy(rig, new UpstreamRule { FailoverAfter = condition, ReadTimeout = TimeSpan.FromSeconds(10) });
        await ServeAsync(rig, endpointCount: 2, failureCount: 1, pod =>
        {
            if (!hangs)
                return pod.CloseAsync();
            _ = ExpireAsync(pod.DiscardAsync());
            return Task.Delay(UpstreamRig.WaitTimeout, TimeProvider.System, Cancellation);
        });

        Assert.Equal(expected, await SendAsync(rig, "GET"));

        // The clock stops as soon as the first attempt has ended, so the second one cannot time out.
        async Task ExpireAsync(Task closed)
        {
            var pause = TimeSpan.FromMilliseconds(200);
            while (true)
            {
                await closed.WaitAsync(pause).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                if (closed.IsCompleted)
                    return;
                time.Advance(TimeSpan.FromSeconds(4));
            }
        }
    }

    [Fact]
    public async Task Request_with_incomplete_HTTP2_response_headers_runs_only_once()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        await ServeAsync(rig, endpointCount: 2, failureCount: 1, async pod =>
        {
            await ((ScriptedHttp2Connection)pod).SendIncompleteHeadersAsync();
            await pod.CloseAsync();
        });

        Assert.Equal("502", await SendAsync(rig, "GET"));
        Assert.Single(visits);
    }

    [Fact]
    public async Task Retry_rule_counts_the_attempt_on_a_reused_HTTP2_connection()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        rig.Rule = rig.Rule with { Retry = new RetryRule([], 1, TimeSpan.Zero) };
        await ServeAsync(rig, 1, int.MaxValue, pod => visits.Count == 1 ? EchoAsync(pod) : AbortAfterBodyAsync(pod));

        Assert.Equal("200 0", await SendAsync(rig, "GET"));
        Assert.Equal("502", await SendAsync(rig, "GET"));
        Assert.Equal(3, visits.Count);
    }

    [Fact]
    public async Task Retry_rule_alone_limits_the_attempts_after_an_abort()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        rig.Rule = rig.Rule with { Retry = new RetryRule([], 1, TimeSpan.Zero) };
        await ServeAsync(rig, endpointCount: 4, int.MaxValue, AbortAfterBodyAsync);

        Assert.Equal("502", await SendAsync(rig, "GET"));
        Assert.Equal(2, visits.Count);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Idempotent_request_is_resent_to_the_only_endpoint_if_it_closes_a_reused_connection(
        UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var count = 0;
        await rig.ServeAsync(pod => Interlocked.Increment(ref count) == 2 ? AbortAfterBodyAsync(pod) : EchoAsync(pod));

        Assert.Equal("200 1", await SendAsync(rig, "PUT", 1));
        Assert.Equal("200 500", await SendAsync(rig, "PUT", 500));
        Assert.Equal(3, count);
    }

    [Fact]
    public async Task Idempotent_request_is_resent_to_the_only_endpoint_if_it_closes_after_GOAWAY()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        await ServeAsync(rig, endpointCount: 1, failureCount: 2, async pod =>
        {
            if (visits.Count == 1)
            {
                await EchoAsync(pod);
                return;
            }

            await ((ScriptedHttp2Connection)pod).GoAwayAsync();
            await pod.CloseAsync();
        });

        Assert.Equal("200 0", await SendAsync(rig, "GET"));
        Assert.Equal("200 0", await SendAsync(rig, "GET"));
    }

    [Fact]
    public async Task Request_whose_stream_is_reset_runs_once_on_the_only_endpoint()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        await ServeAsync(
            rig, endpointCount: 1, failureCount: 2,
            pod => visits.Count == 1 ? EchoAsync(pod) : ((ScriptedHttp2Connection)pod).FailStreamAsync());

        Assert.Equal("200 0", await SendAsync(rig, "GET"));
        Assert.Equal("502", await SendAsync(rig, "GET"));
    }

    [Theory]
    [InlineData(true, 0, 1)]
    [InlineData(true, 300, 1)]
    [InlineData(true, MaxReplayed, 3)]
    [InlineData(false, 300, 1)]
    [InlineData(true, 300, 4)]
    [InlineData(false, 300, 4)]
    public async Task Request_that_an_HTTP2_endpoint_refuses_is_sent_again(bool goesAway, int length, int refusals)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        await ServeAsync(rig, endpointCount: 2, refusals, async pod =>
        {
            await pod.ReadBodyAsync();
            var connection = (ScriptedHttp2Connection)pod;
            await (goesAway ? connection.RefuseWithGoAwayAsync() : connection.RefuseStreamAsync());
        });

        Assert.Equal($"200 {length}", await SendAsync(rig, "POST", length));
        Assert.Equal(refusals + 1, visits.Count);
    }

    [Fact]
    public async Task Refused_request_continues_with_the_data_that_the_client_sends_later()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        var count = 0;
        var isResent = new TaskCompletionSource();
        await rig.ServeAsync(async pod =>
        {
            if (Interlocked.Increment(ref count) > 1)
            {
                isResent.SetResult();
                await EchoAsync(pod);
                return;
            }

            await pod.ReadStreamByteAsync();
            await ((ScriptedHttp2Connection)pod).RefuseWithGoAwayAsync();
            await pod.CloseAsync();
        });

        var client = await rig.SendRawAsync("POST / HTTP/1.0\r\nHost: a\r\nContent-Length: 8\r\n\r\nhalf");
        await isResent.Task.WaitAsync(UpstreamRig.WaitTimeout, Cancellation);
        await client.BaseStream.WriteAsync("rest"u8.ToArray(), Cancellation);

        Assert.EndsWith("\r\n\r\n8", await client.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_request_with_a_large_body_is_never_completed_without_its_start()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        await ServeAsync(rig, endpointCount: 2, failureCount: 1, async pod =>
        {
            await pod.ReadBodyAsync();
            await ((ScriptedHttp2Connection)pod).RefuseWithGoAwayAsync();
        });

        Assert.Equal("502", await SendAsync(rig, "POST", MaxReplayed + 1));
    }

    private static void SetPolicy(UpstreamRig rig, UpstreamRule settings)
    {
        rig.Policies["a/policy"] = new ProxyPolicy { Upstream = settings };
        rig.Rule = rig.Rule with { Policies = ["a/policy"] };
    }

    private static async Task AbortAfterBodyAsync(ScriptedConnection pod)
    {
        await pod.ReadBodyAsync();
        await pod.CloseAsync();
    }

    /// <summary>Responds with the length of the request's body.</summary>
    private static async Task EchoAsync(ScriptedConnection pod) =>
        await pod.RespondAsync($"{await pod.ReadBodyAsync()}");

    /// <summary>Returns the status, followed by the body of a successful response.</summary>
    private static async Task<string> SendAsync(UpstreamRig rig, string method, int length = 0)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), "/");
        request.Content = length > 0 ? new ByteArrayContent(new byte[length]) : null;
        using var response = await rig.Client.SendAsync(request, Cancellation);
        return response.StatusCode == HttpStatusCode.OK
            ? $"200 {await response.Content.ReadAsStringAsync(Cancellation)}"
            : $"{(int)response.StatusCode}";
    }

    /// <summary>Starts endpoints that together fail the given number of requests, and then work.</summary>
    private Task ServeAsync(UpstreamRig rig, int endpointCount, int failureCount, Func<ScriptedConnection, Task> fail)
    {
        var addresses = new string[endpointCount];
        foreach (var index in Enumerable.Range(0, endpointCount))
        {
            addresses[index] = rig.CreateEndpoint(pod =>
            {
                visits.Enqueue(addresses[index]);
                return visits.Count <= failureCount ? fail(pod) : EchoAsync(pod);
            }).Address;
        }

        return rig.SetEndpointsAsync(addresses);
    }
}
