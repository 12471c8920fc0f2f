using System.Buffers;
using System.Net;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Forwarding;

/// <summary>
/// Streams the client's request body to an endpoint. Every failure outside a write is attributed to the client, so
/// that it does not count against the endpoint.
/// </summary>
/// <param name="replay">
/// Records the body, and supplies the part that an earlier attempt has read. Null disables recording.
/// </param>
internal sealed class RequestBody(Exchange exchange, ReplayBuffer? replay) : HttpContent
{
    private const int FileReadBytes = 64 * 1024;

    private static readonly Failure TooLargeToResend = new(
        FailureCause.ConnectionClosed, "The endpoint refused the stream, and the body is too large to be sent again.");

    /// <summary>The latest upload, or null if none has started.</summary>
    private Upload? upload;

    private bool isWriting;

    /// <summary>The timer that measures the writes to the endpoint, or null.</summary>
    public TransferTimer? Timer { get; init; }

    /// <summary>Whether an upload has started, which happens as soon as the headers are sent.</summary>
    public bool HasStarted => upload is not null;

    /// <summary>Whether the HTTP client has started another upload after a refused stream.</summary>
    public bool IsResent { get; private set; }

    /// <summary>Whether the body can be sent again, because it has not been read yet or has been recorded.</summary>
    public bool IsReplayable => Fault is null && (!HasStarted || replay is { IsDiscarded: false });

    /// <summary>The error in the client's body or in the file that buffers it, or null if there is none.</summary>
    public Failure? Fault { get; private set; }

    /// <summary>Whether the client reset its connection or its stream during the upload.</summary>
    public bool IsAbandoned { get; private set; }

    /// <summary>
    /// Returns whether a response may be dropped for a retry. If so, the data that is read until
    /// <see cref="StopAsync"/> cannot make the body too long to replay.
    /// </summary>
    public bool TryReserveReplay() => IsReplayable && (replay is null || replay.TryReserve());

    /// <summary>
    /// Stops copying the body. This is necessary if the endpoint responds before it has received the whole body. After
    /// this method completes, nothing reads from the request, so Kestrel can safely reuse its buffers.
    /// </summary>
    public async Task StopAsync()
    {
        if (upload is not null)
            await upload.StopAsync();
        replay?.EndReservation();
    }

    /// <remarks>
    /// The HTTP client calls this method again if it resends a request that an HTTP/2 endpoint has refused with GOAWAY
    /// or REFUSED_STREAM.
    /// </remarks>
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context)
    {
        IsResent = HasStarted;
        var stopSource = new CancellationTokenSource();
        upload = new Upload(UploadAsync(stream, upload, stopSource.Token), stopSource);
        return upload.Completion;
    }

    protected override bool TryComputeLength(out long length)
    {
        length = exchange.Framing.Length ?? 0;
        return exchange.Framing.Length is not null;
    }

    /// <summary>
    /// A failed write is reported only after <see cref="StopAsync"/>. The HTTP client would otherwise prefer it to the
    /// response, and to the proof that the endpoint has not processed the request.
    /// </summary>
    private async Task UploadAsync(Stream stream, Upload? refused, CancellationToken stopToken)
    {
        if (refused is not null)
        {
            await refused.StopAsync();
            if (!IsReplayable)
                throw new UpstreamException(TooLargeToResend);
        }

        try
        {
            isWriting = false;
            Timer?.SetUploading(true);
            await CopyAsync(TimedStream.Wrap(stream, Timer), stopToken);
        }
        catch (Exception exception) when (!isWriting)
        {
            if (exception is not OperationCanceledException || !stopToken.IsCancellationRequested)
                RecordReadFailure(exception);
            throw;
        }
        catch (Exception) when (!stopToken.IsCancellationRequested)
        {
            Timer?.SetUploading(false);
            await Task.Delay(Timeout.InfiniteTimeSpan, exchange.Time, stopToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        finally
        {
            Timer?.SetUploading(false);
        }
    }

    /// <summary>
    /// Copies the body without delay: the headers are flushed first, and each part is flushed as it arrives.
    /// </summary>
    private async Task CopyAsync(Stream stream, CancellationToken cancellationToken)
    {
        // An early response can discard the recording during the copy.
        var recorded = new ReadOnlySequence<byte>(replay?.Bytes ?? default);
        if (replay?.File is { } keptFile)
        {
            keptFile.Rewind();
            await CopyFileAsync(keptFile, stream, recording: null, cancellationToken);
        }

        if (recorded.Length > 0)
            await WriteAsync(stream, recorded, cancellationToken);
        if (replay?.IsComplete == true)
            return;
        if (exchange.BufferedBody is { } file)
            await CopyFileAsync(file, stream, replay, cancellationToken);

        var body = exchange.Body;
        if (!body.TryRead(out var data))
        {
            await WriteAsync(stream, ReadOnlySequence<byte>.Empty, cancellationToken);
            data = await body.ReadAsync(cancellationToken);
        }

        while (true)
        {
            try
            {
                replay?.Add(data, body.IsComplete);
                await WriteAsync(stream, data, cancellationToken);
            }
            finally
            {
                body.Advance(data, data.Length);
            }

            if (body.IsComplete)
                return;
            data = await body.ReadAsync(cancellationToken);
        }
    }

    private async Task CopyFileAsync(
        BufferedBody file, Stream stream, ReplayBuffer? recording, CancellationToken cancellationToken)
    {
        if (!file.HasUnreadData)
            return;
        using var buffer = new MeteredMemoryPool(exchange.Downstream.Connection).Rent(FileReadBytes);
        while (file.HasUnreadData)
        {
            var length = await file.ReadAsync(buffer.Memory);
            var data = new ReadOnlySequence<byte>(buffer.Memory[..length]);
            recording?.Add(data, isLast: false);
            await WriteAsync(stream, data, cancellationToken);
            exchange.Transfer.OnActivity();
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

    private void RecordReadFailure(Exception exception)
    {
        Fault = exception is InvalidDataException
            ? Failure.InternalError.WithDetail(exception.Message)
            : ClientBody.Classify(exception);
        IsAbandoned = Fault is null;
        replay?.Discard();
    }

    private sealed record Upload(Task Completion, CancellationTokenSource StopSource)
    {
        public async Task StopAsync()
        {
            await StopSource.CancelAsync();
            await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
