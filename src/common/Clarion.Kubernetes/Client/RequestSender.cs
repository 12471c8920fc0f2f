using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Clarion.Kubernetes.Client;

/// <summary>Sends requests with a timeout, and retries a failed request when that is safe.</summary>
internal sealed class RequestSender(ApiTransport transport, TimeProvider time, Jitter jitter)
{
    /// <param name="timeout">The total timeout for all attempts, the delays between them and reading the body.</param>
    /// <param name="cancellationToken">Cancels the request with an <see cref="OperationCanceledException"/>.</param>
    public async Task<ApiResult<T>> SendAsync<T>(
        ApiRequest request,
        Func<HttpResponseMessage, CancellationToken, Task<T>> readBody,
        TimeSpan timeout,
        CancellationToken cancellationToken)
        where T : notnull
    {
        var deadline = Instant.Now(time) + timeout;

        // Pass the timeout to the API server, so that a write that timed out here is not applied much later.
        if (!request.IsRead)
        {
            var seconds = Math.Max(1, Math.Ceiling(timeout.TotalSeconds));
            request = request with { Query = [.. request.Query, ("timeout", $"{seconds}s")] };
        }

        var hasTimedOut = false;
        for (var attempt = 0; ; attempt++)
        {
            var remaining = deadline - Instant.Now(time);
            var shouldReserveRetryTime = request is { IsRead: true, IsRetryDisabled: false } && !hasTimedOut
                && remaining > timeout * ClientLimits.AttemptTimeoutFraction;
            var attemptTimeout = shouldReserveRetryTime ? timeout * ClientLimits.AttemptTimeoutFraction : remaining;
            var result = await AttemptAsync(request, ReadAndCloseAsync, attemptTimeout, cancellationToken);
            if (result.TryGet(out _, out var error) || attempt + 1 >= ClientLimits.MaxAttempts
                || !CanRetry(request, error))
                return result;
            hasTimedOut |= error.Reason == ApiErrorReason.Timeout;
            var delay = error.GetRetryDelay(attempt, jitter.Next());
            if (Instant.Now(time) + delay >= deadline)
                return result;
            await Task.Delay(delay, time, cancellationToken);
        }

        async Task<T> ReadAndCloseAsync(HttpResponseMessage response, CancellationToken token)
        {
            using (response)
                return await readBody(response, token);
        }
    }

    public Task<ApiResult<T>> SendAsync<T>(
        ApiRequest request, JsonTypeInfo<T> typeInfo, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class => SendAsync(
        request,
        async (response, token) =>
            await JsonSerializer.DeserializeAsync(await response.Content.ReadAsStreamAsync(token), typeInfo, token)
            ?? throw new JsonException("expected an object but found null"),
        timeout,
        cancellationToken);

    /// <summary>Starts a watch and waits for the response headers.</summary>
    public Task<ApiResult<WatchResponse>> OpenWatchAsync(ApiRequest watch, CancellationToken cancellationToken) =>
        AttemptAsync(
            watch,
            (response, _) => Task.FromResult(new WatchResponse(response, transport.Connection)),
            ClientLimits.WatchOpenTimeout,
            cancellationToken);

    /// <summary>Sends a request once, and returns the response body as a stream that the caller must dispose.</summary>
    public Task<ApiResult<Stream>> OpenStreamAsync(
        ApiRequest request, TimeSpan timeout, CancellationToken cancellationToken) =>
        AttemptAsync(
            request with { IsStream = true }, static (response, token) => response.Content.ReadAsStreamAsync(token),
            timeout, cancellationToken);

    private static bool CanRetry(ApiRequest request, ApiError error)
    {
        if (request.IsRetryDisabled)
            return false;

        // Only a 429 response guarantees that a write was not applied.
        if (!request.IsRead)
            return error.Reason == ApiErrorReason.TooManyRequests;

        return error.IsTransient && error.Reason is not (ApiErrorReason.Unreadable or ApiErrorReason.VersionTooLarge);
    }

    /// <summary>
    /// Returns whether an exception indicates invalid compression, invalid JSON, or an unexpected charset or structure.
    /// </summary>
    private static bool IsInvalidResponse(Exception exception) =>
        exception is InvalidDataException or JsonException
            or (InvalidOperationException and not ObjectDisposedException);

    /// <summary>Sends a request once. On success, <paramref name="readBody"/> must dispose the response.</summary>
    private async Task<ApiResult<T>> AttemptAsync<T>(
        ApiRequest request,
        Func<HttpResponseMessage, CancellationToken, Task<T>> readBody,
        TimeSpan timeout,
        CancellationToken cancellationToken)
        where T : notnull
    {
        if (timeout <= TimeSpan.Zero)
            return ApiResult<T>.Failure(ErrorReader.CreateTimeoutError(request.Operation, TimeSpan.Zero));
        using var timeoutSource = new TimeoutSource(timeout, time, cancellationToken);
        try
        {
            var response = await transport.SendAsync(request, timeoutSource.Token);
            if (response.IsSuccessStatusCode
                || (request.IsUpgrade && response.StatusCode == HttpStatusCode.SwitchingProtocols))
                return ApiResult<T>.Success(await readBody(response, timeoutSource.Token));
            using (response)
                return ApiResult<T>.Failure(
                    await ErrorReader.ReadAsync(request.Operation, response, timeoutSource.Token));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ApiResult<T>.Failure(ErrorReader.CreateTimeoutError(request.Operation, timeout));
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            return ApiResult<T>.Failure(transport.CreateConnectionError(request.Operation, exception));
        }
        catch (Exception exception) when (IsInvalidResponse(exception))
        {
            return ApiResult<T>.Failure(
                ErrorReader.CreateInvalidResponseError(request.Operation, 200, exception.Message));
        }
    }
}
