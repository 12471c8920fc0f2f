using System.Globalization;
using System.Security.Cryptography;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Selectors;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.EmbeddedApiServer.Watches;

/// <summary>The parameters of a watch request.</summary>
internal sealed record WatchQuery
{
    private const int MinDefaultTimeoutSeconds = 1800;
    private const int MaxDefaultTimeoutSeconds = 3600;

    public required ObjectSelector Selector { get; init; }

    /// <summary>
    /// The watch sends the changes after this resource version. It is <c>null</c> if the client specified no version or
    /// 0.
    /// </summary>
    public long? Version { get; private init; }

    /// <summary>Whether the watch starts with an ADDED event for every existing object.</summary>
    public bool SendsInitialEvents { get; private init; }

    /// <summary>Whether the client requested a streaming list with <c>sendInitialEvents=true</c>.</summary>
    public bool IsWatchList { get; private init; }

    public bool AllowsBookmarks { get; private init; }

    public TimeSpan Timeout { get; private init; }

    /// <summary>Parses the query parameters. Contradictory combinations are not rejected.</summary>
    public static ApiOutcome<WatchQuery> Parse(ResourceRequest request)
    {
        if (!ParseSelector(request).TryGetValue(out var selector, out var failure))
            return failure;
        var version = request.GetQueryParameter("resourceVersion");
        var sendInitialEvents = request.GetQueryParameter("sendInitialEvents");
        long parsedVersion = 0;
        if (version.Length > 0 && !ResourceVersions.TryParse(version, out parsedVersion))
            return ApiFailure.Internal($"strconv.ParseUint: parsing \"{version}\": invalid syntax");
        return new WatchQuery
        {
            Selector = selector,
            Version = parsedVersion == 0 ? null : parsedVersion,
            SendsInitialEvents = sendInitialEvents.Length > 0 ? IsTrue(sendInitialEvents) : parsedVersion == 0,
            IsWatchList = sendInitialEvents.Length > 0 && IsTrue(sendInitialEvents),
            AllowsBookmarks = IsTrue(request.GetQueryParameter("allowWatchBookmarks")),
            Timeout = ParseTimeout(request.GetQueryParameter("timeoutSeconds")),
        };
    }

    private static ApiOutcome<ObjectSelector> ParseSelector(ResourceRequest request)
    {
        var fields = request.GetQueryParameter("fieldSelector");
        // The deprecated path /watch/.../NAME watches a single object.
        if (request.Path.Name is { } name)
            fields = $"metadata.name={name},{fields}";
        return ObjectSelector.Parse(
            request.Kind, request.Path.Namespace, request.GetQueryParameter("labelSelector"), fields);
    }

    private static TimeSpan ParseTimeout(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) && seconds > 0
            ? TimeSpan.FromSeconds(Math.Min(seconds, ApiServerLimits.MaxWatchSeconds))
            : TimeSpan.FromSeconds(RandomNumberGenerator.GetInt32(MinDefaultTimeoutSeconds, MaxDefaultTimeoutSeconds));

    private static bool IsTrue(string text) => text is not ("" or "0" or "false");
}

/// <summary>Handles watch requests, up to <see cref="ApiServerLimits.MaxWatches"/> concurrently.</summary>
/// <param name="stoppingToken">Ends all watches when the server stops.</param>
internal sealed class WatchHandler(ObjectStore store, TimeProvider time, CancellationToken stoppingToken)
{
    private static readonly ApiFailure TooManyWatches = new(
        429, "TooManyRequests", $"more than {ApiServerLimits.MaxWatches} watches are open, please try again later",
        new FailureDetails() { RetryAfterSeconds = 1 });

    private int openWatches;

    public async Task<ApiFailure?> WatchAsync(ResourceRequest request)
    {
        if (!request.Format.TryGetValue(out var format, out var failure)
            || !WatchQuery.Parse(request).TryGetValue(out var query, out failure))
            return failure;
        try
        {
            if (Interlocked.Increment(ref openWatches) > ApiServerLimits.MaxWatches)
                return TooManyWatches;
            await RunAsync(request, format, query);
            return null;
        }
        finally
        {
            Interlocked.Decrement(ref openWatches);
        }
    }

    private async Task RunAsync(ResourceRequest request, ResponseFormat format, WatchQuery query)
    {
        ApiResponses.SetHeaders(request.Context, 200, ApiResponses.JsonContentType);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(request.RequestAborted, stoppingToken);
        try
        {
            await new WatchStream(store, request.Kind, query, new WatchEventWriter(request, format, time), time)
                .RunAsync(linked.Token);
        }
        catch (OperationCanceledException) when (linked.IsCancellationRequested)
        {
            // The client disconnected or the server is stopping. In both cases the stream ends without an error.
        }
    }
}
