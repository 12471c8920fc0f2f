using Clarion.Gateway.Proxy.Http1;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>Has a request answered by one of a backend's pods, within the limits of its rule.</summary>
internal sealed class RetryingForwarder : IDisposable
{
    /// <summary>Pods that a request is tried with while none can be connected to.</summary>
    private const int ConnectionsMax = 3;

    private readonly ConnectionWatch watch = new();
    private readonly Http1Exchange http1;
    private readonly RequestMirrors mirrors = new();

    public RetryingForwarder() => http1 = new Http1Exchange(watch);

    public void Dispose() => watch.Dispose();

    /// <param name="target">Path and query.</param>
    public async Task RunAsync(Exchange exchange, HttpRule rule, WeightedBackend backend, string target)
    {
        var attempt = exchange.Attempt;
        var copies = RequestMirrors.Choose(rule, backend);
        attempt.Target = target;
        if ((rule.Retry is not null || copies is not null) && Forwarder.HasBody(exchange.Context))
            attempt.Replay = new();
        var (left, unsent) = (rule.Retry?.Attempts ?? 0, 0);
        while (TryChoosePod(exchange, rule, backend))
        {
            attempt.Refused = left > 0 ? rule.Retry!.Codes : null;
            var outcome = Outcome.Answered;
            attempt.Pod.Begin();
            try
            {
                outcome = await TryAsync(exchange, backend);
                if (outcome == Outcome.Stale && attempt.Replay is not { IsLost: true })
                    outcome = await http1.ConnectAndTryAsync(attempt);
            }
            finally
            {
                attempt.Pod.End(hasFailed: outcome is Outcome.Failed or Outcome.Lost);
            }

            if (outcome == Outcome.Answered)
                break;
            if (outcome == Outcome.NotSent)
                attempt.Pod.MarkUnreachable();
            var isFree = outcome == Outcome.NotSent && ++unsent < ConnectionsMax;
            if (outcome is Outcome.Lost or Outcome.Malformed or Outcome.TooLarge || attempt.Replay is { IsLost: true }
                || (!isFree && left-- <= 0)
                || TimeProvider.System.GetTimestamp() >= After(rule.Timeout, exchange.Begin))
            {
                GiveUp(exchange, outcome);
                break;
            }

            if (!isFree && rule.Retry!.Backoff > TimeSpan.Zero)
            {
                await Task.Delay(rule.Retry.Backoff, TimeProvider.System, exchange.Context.RequestAborted)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        if (copies is not null)
            mirrors.Send(exchange, copies);
    }

    /// <returns>Whether there is one for the next attempt; else the request has been answered.</returns>
    private static bool TryChoosePod(Exchange exchange, HttpRule rule, WeightedBackend backend)
    {
        var last = exchange.Pod is null ? null : exchange.Attempt.Pod;
        var pod = last is null && exchange.Partner is { IsUnreachable: false } partner ? partner
            : exchange.Snapshot.PodsOf(backend.Name!).Choose(last);
        if (pod is null)
        {
            exchange.Refuse(StatusCodes.Status503ServiceUnavailable, AnswerReason.NoReadyPod);
            return false;
        }

        (exchange.Attempt.Pod, exchange.Pod) = (pod, pod.Address);
        exchange.Attempt.Deadline = Math.Min(After(rule.TryTimeout), After(rule.Timeout, exchange.Begin));
        return true;
    }

    private ValueTask<Outcome> TryAsync(Exchange exchange, WeightedBackend backend)
    {
        var upstream = exchange.Snapshot.UpstreamOf(backend.Name!, exchange.Port);
        return backend.HasHttp2 || upstream.HasTls || exchange.IsWebSocket
            ? Forwarder.TryAsync(exchange.Attempt, upstream, Forwarder.VersionOf(backend.HasHttp2))
            : http1.TryAsync(exchange.Attempt);
    }

    private static void GiveUp(Exchange exchange, Outcome outcome)
    {
        var (status, reason) = outcome switch
        {
            Outcome.Malformed => (StatusCodes.Status400BadRequest, AnswerReason.BadRequest),
            Outcome.TooLarge => (StatusCodes.Status413PayloadTooLarge, AnswerReason.BodyTooLarge),
            Outcome.TimedOut => (StatusCodes.Status504GatewayTimeout, AnswerReason.TimedOut),
            _ => (StatusCodes.Status502BadGateway, AnswerReason.PodFailed),
        };
        exchange.Refuse(status, reason);
    }

    /// <summary>A timestamp; the last there is where there is no limit.</summary>
    /// <param name="begin">The same; null: now.</param>
    private static long After(TimeSpan? time, long? begin = null) => time is null ? long.MaxValue
        : (begin ?? TimeProvider.System.GetTimestamp())
        + (long)(time.Value.TotalSeconds * TimeProvider.System.TimestampFrequency);
}
