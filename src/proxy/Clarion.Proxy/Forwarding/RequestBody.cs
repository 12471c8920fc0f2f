using System.Buffers;
using System.Net;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Forwarding;

/// <summary>
/// Streams the client's request body to an endpoint. It fails instead of sending a body that does not have the declared
/// length. Every failure outside a write is attributed to the client, so that it does not count against the endpoint.
/// </summary>
/// <param name="declaredLength">See <see cref="RequestFraming.Length"/>.</param>
/// <param name="replay">
/// Records the body, and supplies the part that an earlier attempt has read. Null disables recording.
/// </param>
/// <param name="maxLength">The body size limit, in bytes.</param>
internal sealed class RequestBody(HttpRequest request, long? declaredLength, ReplayBuffer? replay, long maxLength)
    : HttpContent
{
    private readonly CancellationTokenSource stopSource = new();
    private readonly TaskCompletionSource copyFinished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int hasStarted;
    private bool isWriting;

    /// <summary>The timer that measures the writes to the endpoint, or null.</summary>
    public TransferTimer? Timer { get; init; }

    /// <inheritdoc cref="Exchange.BufferedBody"/>
    public BufferedBody? Buffered { get; init; }

    /// <summary>Whether the body can be sent again, because it has not been read yet or has been recorded.</summary>
    public bool IsReplayable =>
        Fault is null && (Volatile.Read(ref hasStarted) == 0 || replay is { IsDiscarded: false });

    /// <summary>The error in the client's body, or null if there is none.</summary>
    public AttemptResult? Fault { get; private set; }

    /// <summary>Whether the client reset its connection or its stream during the upload.</summary>
    public bool IsAbandoned { get; private set; }

    /// <summary>
    /// Stops copying the body. This is necessary if the endpoint responds before it has received the whole body. After
    /// this method completes, nothing reads from the request, so Kestrel can safely reuse its buffers.
    /// </summary>
    public async Task StopAsync()
    {
        await stopSource.CancelAsync();
        if (Interlocked.Exchange(ref hasStarted, 1) != 0)
            await copyFinished.Task;
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref hasStarted, 1) != 0)
            throw new OperationCanceledException("The request has already completed.");
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopSource.Token);
        try
        {
            Timer?.SetUploading(true);
            await CopyAsync(TimedStream.Wrap(stream, Timer), linkedSource.Token);
        }
        catch (Exception exception) when (!isWriting)
        {
            if (exception is not OperationCanceledException || !linkedSource.IsCancellationRequested)
                RecordClientFailure(exception);
            throw;
        }
        finally
        {
            Timer?.SetUploading(false);
            copyFinished.SetResult();
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = declaredLength ?? 0;
        return declaredLength is not null;
    }

    /// <summary>
    /// Copies the body without delay: the headers are flushed first, and each part is flushed as it arrives.
    /// </summary>
    private async Task CopyAsync(Stream stream, CancellationToken cancellationToken)
    {
        if (replay is { Bytes.Length: > 0 })
            await WriteAsync(stream, new ReadOnlySequence<byte>(replay.Bytes), cancellationToken);
        long length = replay?.Bytes.Length ?? 0;
        while (Buffered is { Length: > 0 })
        {
            var segment = Buffered.Take();
            length += segment.Length;
            replay?.Add(segment, isLast: Buffered is { Length: 0, IsComplete: true });
            await WriteAsync(stream, segment, cancellationToken);
        }

        if (replay?.IsComplete == true || Buffered?.IsComplete == true)
            return;
        var reader = request.BodyReader;
        if (!reader.TryRead(out var readResult))
        {
            await WriteAsync(stream, ReadOnlySequence<byte>.Empty, cancellationToken);
            readResult = await reader.ReadMoreAsync(cancellationToken);
        }

        while (true)
        {
            try
            {
                length += readResult.Buffer.Length;
                CheckLength(length, readResult.IsCompleted);
                replay?.Add(readResult.Buffer, readResult.IsCompleted);
                await WriteAsync(stream, readResult.Buffer, cancellationToken);
            }
            finally
            {
                reader.AdvanceTo(readResult.Buffer.End);
            }

            if (readResult.IsCompleted)
                return;
            readResult = await reader.ReadMoreAsync(cancellationToken);
        }
    }

    /// <summary>Writes and flushes data. If that fails, <see cref="isWriting"/> remains set.</summary>
    private async ValueTask WriteAsync(Stream stream, ReadOnlySequence<byte> data, CancellationToken cancellationToken)
    {
        isWriting = true;
        foreach (var segment in data)
            await stream.WriteAsync(segment, cancellationToken);
        await stream.FlushAsync(cancellationToken);
        isWriting = false;
    }

    private void CheckLength(long length, bool isComplete)
    {
        if (length > maxLength)
        {
            throw new BadHttpRequestException(
                $"The request body exceeds the limit of {maxLength} bytes.", StatusCodes.Status413PayloadTooLarge);
        }

        if (length > declaredLength || (isComplete && length < declaredLength))
            throw new BadHttpRequestException($"The request body does not have the declared {declaredLength} bytes.");
    }

    private void RecordClientFailure(Exception exception)
    {
        Fault = exception switch
        {
            BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge } => AttemptResult.BodyTooLarge,
            // Kestrel reports a chunk size of 2 GiB or more as an overflow.
            BadHttpRequestException or { InnerException: OverflowException } => AttemptResult.MalformedBody,
            _ => null,
        };
        IsAbandoned = Fault is null;
        replay?.IsDiscarded = true;
    }
}
