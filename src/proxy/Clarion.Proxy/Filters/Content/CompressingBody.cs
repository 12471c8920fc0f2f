using System.Buffers;
using System.IO.Pipelines;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding.Http1;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Filters.Content;

/// <summary>
/// Takes the place of Kestrel's response body for one request. It collects what is written until the next flush, and
/// then compresses it or passes it on. The forwarders flush before they wait for the backend, so no data is held back.
/// </summary>
/// <remarks>
/// The first flush starts the response, which runs the <c>OnStarting</c> callbacks. If none of them calls
/// <see cref="TryStartEncoder"/>, later writes go directly to Kestrel.
/// </remarks>
/// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
internal sealed class CompressingBody(
    Exchange exchange, IHttpResponseBodyFeature original, string coding, string owner, Quota encoders)
    : PipeWriter, IHttpResponseBodyFeature, IDisposable
{
    /// <summary>The largest input that is compressed on the loop. It takes less than 0.1 ms.</summary>
    private const int MaxInlineBytes = 4 * 1024;

    private const int MinBufferBytes = 4 * 1024;

    private readonly PipeWriter output = original.Writer;
    private State state;
    private byte[] buffer = [];
    private int pendingBytes;
    private BodyEncoder? encoder;
    private Quota.Permit reservation;

    /// <summary>The bytes that the original <c>Content-Length</c> still promises, or null if it had none.</summary>
    private long? remainingBytes;

    private enum State
    {
        Undecided,
        PassingThrough,
        Compressing,

        /// <summary>The compressed stream has ended, or the request has ended without a body.</summary>
        Finished,
    }

    public string Coding => coding;

    public Stream Stream => AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    /// <summary>Compresses the body from its start, unless there is no body or no capacity for an encoder.</summary>
    public bool TryStartEncoder()
    {
        if (state != State.Undecided)
            return false;
        var backend = exchange.Backend?.Name;
        if (!encoders.TryAcquire(owner, backend, exchange.Client.Key, BodyEncoder.MemoryBytes, out var permit))
            return false;
        reservation = permit.ChargeTo(exchange.Downstream.Connection, BodyEncoder.MemoryBytes);
        remainingBytes = exchange.Context.Response.ContentLength;
        state = State.Compressing;
        return true;
    }

    /// <summary>Sends the rest of the body. A truncated body does not get the end of a compressed stream.</summary>
    public async Task FinishAsync()
    {
        var hasNothingToSend = state != State.Compressing && pendingBytes == 0;
        if (hasNothingToSend || exchange.IsAborted)
            return;
        exchange.Transfer.OnBlocked();
        if ((await SendAsync(isFinal: true, CancellationToken.None)).IsCompleted)
            exchange.Abort();
    }

    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        if (state != State.Undecided)
            return;
        await original.StartAsync(cancellationToken);
        if (state == State.Compressing)
            return;
        state = State.PassingThrough;
        ResponseBody.Write(output, buffer.AsSpan(0, pendingBytes));
        ReturnBuffer();
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (state == State.PassingThrough)
            return output.GetMemory(sizeHint);
        var length = pendingBytes + Math.Max(sizeHint, 1);
        if (length > buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(length, MinBufferBytes));
            buffer.AsSpan(0, pendingBytes).CopyTo(larger);
            if (buffer.Length > 0)
                ArrayPool<byte>.Shared.Return(buffer);
            buffer = larger;
        }

        return buffer.AsMemory(pendingBytes);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        if (state == State.PassingThrough)
            output.Advance(bytes);
        else
            pendingBytes += bytes;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        state == State.PassingThrough
            ? output.FlushAsync(cancellationToken)
            : SendAsync(isFinal: false, cancellationToken);

    public override void CancelPendingFlush() => output.CancelPendingFlush();

    public override void Complete(Exception? exception = null) =>
        throw new NotSupportedException("A response ends when its filter chain completes.");

    Task IHttpResponseBodyFeature.CompleteAsync() => CompleteAsync().AsTask();

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("The proxy does not send files.");

    public void DisableBuffering() => original.DisableBuffering();

    /// <summary>Ends the compression and releases its memory. It can be called more than once.</summary>
    public void Dispose()
    {
        state = State.Finished;
        ReturnBuffer();
        encoder?.Dispose();
        encoder = null;
        reservation.Dispose();
        reservation = default;
    }

    private async ValueTask<FlushResult> SendAsync(bool isFinal, CancellationToken cancellationToken)
    {
        await StartAsync(cancellationToken);
        remainingBytes -= pendingBytes;
        if (state == State.Compressing && (pendingBytes > 0 || isFinal))
        {
            var socket = exchange.Downstream.Connection.Socket;
            if (pendingBytes > MaxInlineBytes)
                await FairScheduler.Shared.WaitForTurn(owner, exchange.Client.Key);
            else if (!socket.Loop.HasTimeLeft)
                await socket.NextStep();
            Encode(isFinal || remainingBytes == 0);
        }

        return await output.FlushAsync(cancellationToken);
    }

    private void Encode(bool isFinal)
    {
        encoder ??= new BodyEncoder(coding);
        var length = encoder.Encode(buffer.AsSpan(0, pendingBytes), isFinal, output);
        exchange.Transfer.CompressionSavings += pendingBytes - length;
        ReturnBuffer();
        // Release the encoder before waiting for the client to read the end of the response.
        if (isFinal)
            Dispose();
    }

    private void ReturnBuffer()
    {
        if (buffer.Length > 0)
            ArrayPool<byte>.Shared.Return(buffer);
        buffer = [];
        pendingBytes = 0;
    }
}
