using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Cpu;
using Clarion.Proxy.Exchanges;
using Microsoft.AspNetCore.Connections;

namespace Clarion.Proxy.Listeners;

/// <summary>
/// Passes a client's input to Kestrel. During a TLS handshake, and while the client uses much CPU time and the proxy
/// has none to spare, each read waits for a turn of the <see cref="FairScheduler"/>.
/// </summary>
/// <remarks>
/// Kestrel parses between a read and the call of <c>AdvanceTo</c>, so that time is charged to the client's
/// <see cref="CpuAccount"/>. An overestimate, as for an upload to a slow backend, only costs a change of thread.
/// </remarks>
/// <param name="closed">A token that is canceled when the client disconnects.</param>
internal sealed class ScheduledPipeReader(
    PipeReader input, ClientConnection connection, CpuAccount account, CancellationToken closed) : PipeReader
{
    /// <summary>The charge for the work that follows a read, such as a pipelined request: 10 microseconds.</summary>
    private static readonly long TicksPerRead = RealTime.Clock.TimestampFrequency / 100_000;

    /// <summary>The timestamp at which Kestrel received the current data, or 0 before the first read.</summary>
    private long readAt;

    /// <summary>The start of the current data.</summary>
    private SequencePosition bufferStart;

    private bool hasConsumedInput;

    /// <summary>Whether the input is a TLS handshake.</summary>
    public bool IsInTlsHandshake { get; set; }

    /// <summary>
    /// Whether the input is HTTP/2. Kestrel only copies that input before <c>AdvanceTo</c>, and parses it on the thread
    /// pool before the next read, so the charge extends to the next read.
    /// </summary>
    public bool IsHttp2 { get; set; }

    /// <summary>Replaces the input of a connection, at its current layer, with a scheduled reader.</summary>
    public static ScheduledPipeReader Attach(ConnectionContext context)
    {
        var downstream = context.Features.Get<DownstreamConnection>()!;
        var reader = new ScheduledPipeReader(
            context.Transport.Input, downstream.Connection, downstream.CpuAccount, downstream.Closed);
        context.Transport = new DuplexPipe(reader, context.Transport.Output);
        return reader;
    }

    /// <exception cref="OperationCanceledException">The client or the timeout has ended the handshake.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (IsHttp2)
            ChargeElapsedTime();
        var result = await input.ReadAsync(cancellationToken);
        var now = RealTime.Clock.GetTimestamp();
        if (IsInTlsHandshake || account.MustTakeTurns(now))
        {
            await FairScheduler.Shared.WaitForTurn(connection);
            now = RealTime.Clock.GetTimestamp();
        }

        if (IsInTlsHandshake)
        {
            // Do not compute a signature for a handshake that has been abandoned while it waited.
            cancellationToken.ThrowIfCancellationRequested();
            if (!hasConsumedInput)
                closed.ThrowIfCancellationRequested();
        }

        readAt = now;
        bufferStart = result.Buffer.Start;
        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        readAt = RealTime.Clock.GetTimestamp();
        // Kestrel discards an unread body in a loop of these calls. Without data, it falls back to ReadAsync.
        result = default;
        return !account.MustTakeTurns(readAt) && input.TryRead(out result);
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (!IsHttp2)
            ChargeElapsedTime();
        hasConsumedInput |= !consumed.Equals(bufferStart);
        input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => input.CompleteAsync(exception);

    private void ChargeElapsedTime()
    {
        if (readAt == 0)
            return;
        var now = RealTime.Clock.GetTimestamp();
        account.Add(now - readAt + TicksPerRead, now);
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
