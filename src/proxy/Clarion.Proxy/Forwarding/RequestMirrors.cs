using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Forwarding;

/// <summary>Implements the <c>RequestMirror</c> filter: sends copies of requests and discards the responses.</summary>
internal sealed class RequestMirrors(ProxyCapacity capacity, FailureLog failures, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private static readonly Failure TimeoutFailure = new(
        FailureCause.RouteTimeout, $"The response was not complete within {RequestTimeout.TotalSeconds}s.");

    /// <summary>The endpoint of a copy until the mirror's name has been resolved. Nothing connects to it.</summary>
    private readonly BackendEndpoint unresolved = new("0.0.0.0:0", EndpointPool.Empty, time);

    /// <summary>
    /// Samples the mirrors for a request. Each mirror is selected independently, with its configured probability.
    /// </summary>
    /// <returns>The mirrors that receive a copy, or null if there are none.</returns>
    public static List<Mirror>? Choose(HttpRule rule, WeightedBackend backend)
    {
        if (rule.Mirrors.Count + backend.Mirrors.Count == 0)
            return null;
        var chosen = rule.Mirrors.Concat(backend.Mirrors)
            .Where(mirror => Random.Shared.Next(mirror.Denominator) < mirror.Numerator).ToList();
        return chosen.Count > 0 ? chosen : null;
    }

    /// <summary>Mirrors a completed request. A request whose body was not recorded in full is not mirrored.</summary>
    public void Send(Attempt attempt, List<Mirror> mirrors)
    {
        if (attempt.Replay is null or { IsComplete: true, IsDiscarded: false, File: null })
            mirrors.ForEach(mirror => Send(attempt, mirror));
    }

    private void Send(Attempt attempt, Mirror mirror)
    {
        var exchange = attempt.Exchange;
        var replay = attempt.Replay;
        var pool = exchange.Route.Snapshot.GetEndpoints(mirror.Name);
        if (pool.IsExpired(time))
        {
            Report(exchange.Rule!, mirror, null, Failure.BackendRemoved);
            return;
        }

        var endpoint = pool.Resolution.IsCompleted ? pool.Choose() : unresolved;
        var isLoop = LoopDetection.IsLoop(pool, exchange);
        if (endpoint is null || isLoop)
        {
            Report(exchange.Rule!, mirror, null, isLoop ? LoopDetection.Failure : pool.DescribeEmpty(mirror.Name));
            return;
        }

        var upstream = ConnectionLogins.Resolve(exchange, mirror.Name)?.Upstream
            ?? exchange.Route.GetUpstream(mirror.Name);
        var bytes = MemoryCosts.Request + exchange.HeaderBytes + (replay?.Bytes.Length ?? 0)
            + (upstream.Scheme == Uri.UriSchemeHttps ? MemoryCosts.BackendTls : 0);
        var message = HttpClientForwarder.CreateRequest(
            exchange, upstream, endpoint, EndpointRequest.GetHttpVersion(mirror.UsesHttp2),
            attempt.Target,
            replay is null ? null : new ReadOnlyMemoryContent(replay.Bytes),
            name => !ProtocolUpgrade.IsHttp1Header(name));
        LoopDetection.AddHop(pool, exchange, message);
        message.Meter = new ResponseMeter(
            capacity.Mirrors, exchange.Owner, mirror.Name, exchange.Client.Key, connection: null);
        if (capacity.Mirrors.TryAcquire(exchange.Owner, mirror.Name, exchange.Client.Key, bytes, out var permit))
            _ = SendAsync(exchange.Rule!, mirror, pool, upstream, message, permit);
        else
            message.Dispose();
    }

    private async Task SendAsync(
        HttpRule rule, Mirror mirror, EndpointPool pool, Upstream upstream, EndpointRequest message,
        Quota.Permit permit)
    {
        try
        {
            using var timeoutSource = new CancellationTokenSource(RequestTimeout, time);
            if (message.Endpoint == unresolved)
            {
                await pool.Resolution;
                message.SetEndpoint(pool.Choose() ?? throw new UpstreamException(pool.DescribeEmpty(mirror.Name)));
            }

            using var response = await upstream.Http.SendAsync(message, timeoutSource.Token);
            await response.Content.CopyToAsync(Stream.Null, timeoutSource.Token);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or OperationCanceledException or IOException
                or ObjectDisposedException)
        {
            // Gateway API requires that the result of a mirrored request does not affect the client.
            var failure = exception is OperationCanceledException ? TimeoutFailure : Failure.FromException(exception);
            Report(rule, mirror, message.Endpoint == unresolved ? null : message.Endpoint, failure);
        }
        finally
        {
            message.Dispose();
            message.Meter!.Dispose();
            permit.Dispose();
        }
    }

    private void Report(HttpRule rule, Mirror mirror, BackendEndpoint? endpoint, Failure failure) => failures.Record(
        logger, FailureKey.Create(rule, FailureLog.MirrorReason, failure), endpoint?.Address,
        $"Mirror {mirror.Name}: {failure.Detail}");
}
