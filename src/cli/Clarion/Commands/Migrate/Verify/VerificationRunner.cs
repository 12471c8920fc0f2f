using System.Net;
using Clarion.Migration.Verification;

namespace Clarion.Commands.Migrate.Verify;

/// <summary>Sends the requests of a plan to both proxies, one at a time.</summary>
/// <param name="requestsPerSecond">The rate limit for both proxies together, because they share the backends.</param>
internal sealed class VerificationRunner(
    ProxyClient oldProxy, ProxyClient newProxy, int requestsPerSecond, Invocation invocation)
{
    /// <summary>The number of requests between two lines of progress if standard error is not a terminal.</summary>
    private const int ProgressInterval = 50;

    private readonly HashSet<ProxyClient> responsiveProxies = [];
    private string? stopReason;

    /// <summary>Runs the plan. After a cancellation, the report has the results so far.</summary>
    public async Task<VerificationReport> RunAsync(RequestPlan plan, CancellationToken cancellationToken)
    {
        var comparisons = plan.Requests.Select(request => new RequestComparison(request)).ToList();
        using var progress = new ProgressLine(invocation.Terminal, invocation.Time, "");
        progress.Start();
        try
        {
            foreach (var (index, comparison) in comparisons.Index().TakeWhile(_ => stopReason is null))
            {
                var activity = $"Comparing request {index + 1} of {comparisons.Count}";
                progress.Report($"{activity}: {comparison.Request}");
                if (!invocation.Terminal.ShowsProgress && index % ProgressInterval == 0)
                    await invocation.Terminal.Error.WriteLineAsync(activity, CancellationToken.None);
                await CompareAsync(comparison, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            stopReason = "The command was interrupted.";
        }

        return new VerificationReport(plan, comparisons.FindAll(item => item.AttemptCount > 0), stopReason);
    }

    private async Task CompareAsync(RequestComparison comparison, CancellationToken cancellationToken)
    {
        while (comparison.NeedsAttempt)
        {
            // In a fixed order, an application that fails every second request would always fail for the same proxy.
            ProxyClient[] order = comparison.AttemptCount % 2 == 0 ? [oldProxy, newProxy] : [newProxy, oldProxy];
            Dictionary<ProxyClient, SampleResponse> responses = [];
            foreach (var proxy in order)
            {
                await Task.Delay(TimeSpan.FromSeconds(1) / requestsPerSecond, invocation.Time, cancellationToken);
                responses[proxy] = await proxy.SendAsync(comparison.Request, cancellationToken);
                stopReason = FindStopReason(proxy, comparison.Request, responses[proxy]);
                if (stopReason is not null)
                    return;
            }

            comparison.AddAttempt(responses[oldProxy], responses[newProxy]);
        }
    }

    private string? FindStopReason(ProxyClient proxy, SampleRequest request, SampleResponse response)
    {
        var name = proxy == oldProxy ? "The old proxy" : "Clarion";
        if (response.Status > 0)
            responsiveProxies.Add(proxy);
        if (response.Failure == SampleFailure.Timeout && !responsiveProxies.Contains(proxy))
            return $"{name} has sent no response, and {request} timed out. Check the proxy, or use --exclude-host.";
        if (response.Status == (int)HttpStatusCode.TooManyRequests)
            return $"{name} responded to {request} with 429. Lower --rate, or use --exclude-host.";
        return proxy.ConnectionError is { } error
            ? $"{name} no longer accepts connections: {error}. Check whether it has banned this machine."
            : null;
    }
}
