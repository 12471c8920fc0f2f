using System.Buffers;
using System.IO.Pipelines;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding.Http1;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Filters.Content;

/// <summary>
/// Takes the place of the response body for one request. It collects what is written until the next flush, and then
/// transforms it or passes it on. The forwarders flush before they wait for the backend, so the body still streams.
/// </summary>
/// <remarks>
/// The first flush starts the response, which runs the <c>OnStarting</c> callbacks. If none of them calls
/// <see cref="TryStart"/>, later writes go directly to the original body.
/// </remarks>
internal abstract class TransformingBody : PipeWriter, IHttpResponseBodyFeature, IDisposable
{
    private const int MinBufferBytes = 4 * 1024;

    private readonly IHttpResponseBodyFeature original;
    private State state;
    private byte[] buffer = [];

    protected TransformingBody(Exchange exchange)
    {
        Exchange = exchange;
        original = exchange.Context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        Output = original.Writer;
    }

    private enum State
    {
        Undecided,
        PassingThrough,
        Transforming,

        /// <summary>The transformed body has ended, or the request has ended without a body.</summary>
        Finished,
    }

    public Stream Stream => AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    protected Exchange Exchange { get; }

    protected PipeWriter Output { get; }

    protected int PendingBytes { get; private set; }

    /// <summary>The bytes that have been written and not consumed.</summary>
    protected ReadOnlySpan<byte> Pending => buffer.AsSpan(0, PendingBytes);

    /// <summary>Runs the remaining filters with this body, and then sends the rest of it.</summary>
    public async Task RunAsync(FilterChain next)
    {
        var features = (StableFeatures)Exchange.Context.Features;
        features.Replace<IHttpResponseBodyFeature>(this);
        try
        {
            await next.RunAsync(Exchange);
            await FinishAsync();
        }
        finally
        {
            features.Replace(original);
        }
    }

    /// <summary>Transforms the body from its start, unless there is no body or no capacity for that.</summary>
    public bool TryStart()
    {
        if (state != State.Undecided || !TryPrepare())
            return false;
        state = State.Transforming;
        return true;
    }

    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        if (state != State.Undecided)
            return;
        await original.StartAsync(cancellationToken);
        if (state == State.Transforming)
            return;
        state = State.PassingThrough;
        ResponseBody.Write(Output, Pending);
        Consume(PendingBytes);
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (state == State.PassingThrough)
            return Output.GetMemory(sizeHint);
        var length = PendingBytes + Math.Max(sizeHint, 1);
        if (length > buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(length, MinBufferBytes));
            Pending.CopyTo(larger);
            ReplaceBuffer(larger);
        }

        return buffer.AsMemory(PendingBytes);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        if (state == State.PassingThrough)
            Output.Advance(bytes);
        else
            PendingBytes += bytes;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        state == State.PassingThrough
            ? Output.FlushAsync(cancellationToken)
            : SendAsync(isFinal: false, cancellationToken);

    public override void CancelPendingFlush() => Output.CancelPendingFlush();

    public override void Complete(Exception? exception = null) =>
        throw new NotSupportedException("A response ends when its filter chain completes.");

    Task IHttpResponseBodyFeature.CompleteAsync() => CompleteAsync().AsTask();

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("The proxy does not send files.");

    public void DisableBuffering() => original.DisableBuffering();

    /// <summary>Ends the transformation and releases its memory. It can be called more than once.</summary>
    public virtual void Dispose()
    {
        state = State.Finished;
        Consume(PendingBytes);
    }

    /// <summary>Acquires what the transformation needs. The response's headers can still change.</summary>
    protected virtual bool TryPrepare() => true;

    /// <summary>Writes the result for <see cref="Pending"/> to <see cref="Output"/>, and consumes the input.</summary>
    protected abstract ValueTask TransformAsync(bool isFinal, CancellationToken cancellationToken);

    /// <summary>Removes the first bytes of <see cref="Pending"/>. An empty body holds no buffer.</summary>
    protected void Consume(int length)
    {
        Pending[length..].CopyTo(buffer);
        PendingBytes -= length;
        if (PendingBytes == 0)
            ReplaceBuffer([]);
    }

    /// <summary>A truncated body is not finished, so it does not get the end of a compressed stream.</summary>
    private async Task FinishAsync()
    {
        var hasNothingToSend = state != State.Transforming && PendingBytes == 0;
        if (hasNothingToSend || Exchange.IsAborted)
            return;
        Exchange.Transfer.OnBlocked();
        if ((await SendAsync(isFinal: true, CancellationToken.None)).IsCompleted)
            Exchange.Abort();
    }

    private async ValueTask<FlushResult> SendAsync(bool isFinal, CancellationToken cancellationToken)
    {
        await StartAsync(cancellationToken);
        if (state == State.Transforming && (PendingBytes > 0 || isFinal))
            await TransformAsync(isFinal, cancellationToken);
        return await Output.FlushAsync(cancellationToken);
    }

    private void ReplaceBuffer(byte[] replacement)
    {
        if (buffer.Length > 0)
            ArrayPool<byte>.Shared.Return(buffer);
        buffer = replacement;
    }
}
