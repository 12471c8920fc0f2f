using System.Net;
using Clarion.Lab.Networks;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Clients;

/// <summary>A snapshot of the measurements of <see cref="AvailabilityProbe"/>.</summary>
/// <param name="TimeSinceLastResponse">The time since the last response, or <c>null</c> if there has been none.</param>
/// <param name="Backend">The node whose web server sent the last response.</param>
/// <param name="LongestGap">The longest time without a response in the current measurement.</param>
/// <param name="ResponseCount">The total number of responses.</param>
internal readonly record struct ClientView(
    TimeSpan? TimeSinceLastResponse, string Backend, TimeSpan LongestGap, long ResponseCount);

/// <summary>
/// An HTTP client that measures outages by sending a request every 10 ms, each over a new connection.
/// </summary>
internal sealed class AvailabilityProbe(Machine client, TimeProvider time)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// The request timeout. It can be short, because a response takes milliseconds and the next request follows soon
    /// after a lost one.
    /// </summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum number of requests in flight: the timeout divided by the interval.</summary>
    private const int MaxRequestsInFlight = 50;

    private readonly Lock gate = new();
    private readonly TaskCompletionSource<Instant> firstResponse = new(
        TaskCreationOptions.RunContinuationsAsynchronously);
    private Instant? gapStartedAt;
    private TimeSpan longestGap;
    private Instant? lastResponseAt;
    private string backend = "";
    private long responseCount;
    private int requestsInFlight;

    public Task<Instant> FirstResponse => firstResponse.Task;

    public ClientView View
    {
        get
        {
            var now = Instant.Now(time);
            lock (gate)
                return new ClientView(now - lastResponseAt, backend, GetLongestGap(now), responseCount);
        }
    }

    /// <summary>Starts a new measurement of the longest gap.</summary>
    public void ResetLongestGap()
    {
        lock (gate)
        {
            gapStartedAt = Instant.Now(time);
            longestGap = TimeSpan.Zero;
        }
    }

    public async Task RunAsync(IPAddress address, CancellationToken cancellationToken)
    {
        var server = new IPEndPoint(address, 80);
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (Interlocked.Increment(ref requestsInFlight) <= MaxRequestsInFlight)
                _ = SendRequestAsync(server, cancellationToken);
            else
                Interlocked.Decrement(ref requestsInFlight);
        }
    }

    private async Task SendRequestAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        try
        {
            // A failed request is not an error. It shows up as a gap.
            if (await LabHttpClient.TryGetAsync(client, server, "/", RequestTimeout, cancellationToken) is { } body)
                OnResponse(body);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // The lab is stopping.
        }
        finally
        {
            Interlocked.Decrement(ref requestsInFlight);
        }
    }

    private void OnResponse(string body)
    {
        var now = Instant.Now(time);
        lock (gate)
        {
            longestGap = GetLongestGap(now);
            gapStartedAt = now;
            lastResponseAt = now;
            backend = body;
            responseCount++;
        }

        firstResponse.TrySetResult(now);
    }

    /// <summary>Returns the longest gap, including the one that is still open.</summary>
    private TimeSpan GetLongestGap(Instant now) => now - gapStartedAt is { } gap && gap > longestGap ? gap : longestGap;
}
