using System.Buffers;
using System.IO.Pipelines;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// The only reader of a client's request body. It enforces the timeout, the size limit and the declared length, whether
/// the body is buffered, copied for an authorization server or streamed to an endpoint.
/// </summary>
internal sealed class ClientBody(Exchange exchange)
{
    /// <summary>The limit on a buffered upload's <see cref="ClientTransfer.Delay"/>, in body timeouts.</summary>
    private const int MaxDelayFactor = 10;

    /// <summary>The longest pause in an upload, which equals nginx's default <c>client_body_timeout</c>.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    private readonly PipeReader reader = exchange.Context.Request.BodyReader;
    private long consumedBytes;
    private TimeSpan earlierWaitTime;

    /// <summary>The timestamp at which the pending read started, or null if no read is pending.</summary>
    private long? waitingSince;

    /// <summary>The time spent waiting for data, including the pending read.</summary>
    public TimeSpan WaitTime =>
        waitingSince is { } start ? earlierWaitTime + exchange.Time.GetElapsedTime(start) : earlierWaitTime;

    /// <summary>The number of bytes that have been read so far.</summary>
    public long Length { get; private set; }

    /// <summary>Whether the end of the body has been read.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>
    /// Whether the body is one direction of a stream, in which a pause is normal. A content type alone is not enough,
    /// because any client can claim to send gRPC.
    /// </summary>
    private bool IsStream => exchange.HasEndpointResponse
        || exchange is { Backend.Reference.UsesHttp2: true, EndpointAddress: not null, RoutableRequest.IsGrpc: true };

    /// <summary>Returns the failure for an exception from a read, or null if the client has aborted.</summary>
    public static Failure? Classify(Exception exception) => exception switch
    {
        BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge } => Failure.BodyTooLarge,
        BadHttpRequestException { StatusCode: StatusCodes.Status408RequestTimeout } => Failure.BodyTimeout,
        // Kestrel reports a chunk size of 2 GiB or more as an overflow.
        BadHttpRequestException or { InnerException: OverflowException } => Failure.BadRequest,
        _ => null,
    };

    /// <summary>Ends a request whose body has failed before it was forwarded.</summary>
    public void Reject(Exception exception)
    {
        if (Classify(exception) is { } failure)
            exchange.Fail(failure);
        else
            exchange.Abort();
    }

    /// <summary>
    /// Waits for new data or for the end, and returns all data that has not been consumed. The caller must then call
    /// <see cref="Advance"/>.
    /// </summary>
    /// <exception cref="IOException">The body has failed. See <see cref="Classify"/>.</exception>
    /// <exception cref="OperationCanceledException">The token is canceled, or the request is aborted.</exception>
    public ValueTask<ReadOnlySequence<byte>> ReadAsync(CancellationToken cancellationToken = default) =>
        TryRead(out var data) ? ValueTask.FromResult(data) : WaitForDataAsync(cancellationToken);

    /// <summary>Reads like <see cref="ReadAsync"/>, but returns false instead of waiting.</summary>
    public bool TryRead(out ReadOnlySequence<byte> data)
    {
        var hasData = reader.TryRead(out var result);
        data = hasData ? Accept(result) : default;
        return hasData;
    }

    /// <summary>Consumes the first bytes of the last read. The next read returns the other bytes again.</summary>
    public void Advance(ReadOnlySequence<byte> data, long bytes)
    {
        consumedBytes += bytes;
        reader.AdvanceTo(data.GetPosition(bytes), data.End);
    }

    /// <summary>Drops the rest of the body until it ends or fails, or until the time has passed.</summary>
    public async Task DiscardAsync(TimeSpan maxDuration)
    {
        using var timeout = new CancellationTokenSource(maxDuration, RealTime.Clock);
        using var registration = timeout.Token.UnsafeRegister(CancelRead, reader);
        try
        {
            ReadResult result;
            do
            {
                result = await reader.ReadAsync(CancellationToken.None);
                reader.AdvanceTo(result.Buffer.End);
            }
            while (!result.IsCompleted && !timeout.IsCancellationRequested);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The response is complete, so the client's reset or invalid data changes nothing.
        }
    }

    /// <summary>
    /// Cancels a read without throwing. An exception would reach the code that cancels the token, which can be a timer.
    /// </summary>
    private static void CancelRead(object? reader)
    {
        try
        {
            ((PipeReader)reader!).CancelPendingRead();
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The request has been aborted, so the pending read ends with the same cause.
        }
    }

    private async ValueTask<ReadOnlySequence<byte>> WaitForDataAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            using var timeout =
                IsStream ? null : new TimeoutSource(exchange.BodyTimeout, exchange.Time, cancellationToken);
            ReadResult result;
            waitingSince = exchange.Time.GetTimestamp();
            try
            {
                // Passing the token to Kestrel's reader would leave the reader permanently in the reading state.
                using ((timeout?.Token ?? cancellationToken).UnsafeRegister(CancelRead, reader))
                    result = await reader.ReadAsync(CancellationToken.None);
            }
            finally
            {
                earlierWaitTime = WaitTime;
                waitingSince = null;
            }

            if (!result.IsCanceled && !cancellationToken.IsCancellationRequested)
                return Accept(result);

            reader.AdvanceTo(result.Buffer.Start);
            cancellationToken.ThrowIfCancellationRequested();
            if (timeout is { IsCancellationRequested: true } && !IsStream)
                throw new BadHttpRequestException("The request body timed out.", StatusCodes.Status408RequestTimeout);
        }
    }

    private ReadOnlySequence<byte> Accept(ReadResult result)
    {
        var length = consumedBytes + result.Buffer.Length;
        if (IsStream)
            exchange.Transfer.OnActivity();
        else
            exchange.Transfer.OnTransferred(length - Length);
        Length = length;
        IsComplete = result.IsCompleted;
        if (CheckLimits() is not { } error)
            return result.Buffer;
        reader.AdvanceTo(result.Buffer.End);
        throw error;
    }

    private BadHttpRequestException? CheckLimits()
    {
        if (Length > exchange.MaxBodyLength)
            return new BadHttpRequestException("The request body is too large.", StatusCodes.Status413PayloadTooLarge);
        // The minimum rate still applies after a full disk has turned the upload into a stream.
        var hasMinimumRate = exchange.BufferedBody is not null && !IsComplete;
        if (hasMinimumRate && exchange.Transfer.Delay > MaxDelayFactor * exchange.BodyTimeout)
            return new BadHttpRequestException("The request body is too slow.", StatusCodes.Status408RequestTimeout);
        var declaredLength = exchange.Framing.Length;
        return Length > declaredLength || (IsComplete && Length < declaredLength)
            ? new BadHttpRequestException($"The request body does not have the declared {declaredLength} bytes.")
            : null;
    }
}
