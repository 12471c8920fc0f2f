using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Content;

/// <summary>Compresses a response body. Each flush sends all data, so none is held back.</summary>
/// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
internal sealed class CompressingBody(Exchange exchange, string coding, string owner, Quota encoders)
    : TransformingBody(exchange)
{
    /// <summary>The largest input that is compressed on the loop. It takes less than 0.1 ms.</summary>
    private const int MaxInlineBytes = 4 * 1024;

    private BodyEncoder? encoder;
    private Quota.Permit reservation;

    /// <summary>The bytes that the original <c>Content-Length</c> still promises, or null if it had none.</summary>
    private long? remainingBytes;

    public string Coding => coding;

    public override void Dispose()
    {
        base.Dispose();
        encoder?.Dispose();
        encoder = null;
        reservation.Dispose();
        reservation = default;
    }

    protected override bool TryPrepare()
    {
        var backend = Exchange.Backend?.Name;
        if (!encoders.TryAcquire(owner, backend, Exchange.Client.Key, BodyEncoder.MemoryBytes, out var permit))
            return false;
        reservation = permit.ChargeTo(Exchange.Downstream.Connection, BodyEncoder.MemoryBytes);
        remainingBytes = Exchange.Context.Response.ContentLength;
        return true;
    }

    protected override async ValueTask TransformAsync(bool isFinal, CancellationToken cancellationToken)
    {
        remainingBytes -= PendingBytes;
        var socket = Exchange.Downstream.Connection.Socket;
        if (PendingBytes > MaxInlineBytes)
            await FairScheduler.Shared.WaitForTurn(owner, Exchange.Client.Key);
        else if (!socket.Loop.HasTimeLeft)
            await socket.NextStep();
        Encode(isFinal || remainingBytes == 0);
    }

    private void Encode(bool isFinal)
    {
        encoder ??= new BodyEncoder(coding);
        Exchange.Transfer.AddedBytes += encoder.Encode(Pending, isFinal, Output) - PendingBytes;
        Consume(PendingBytes);

        // Release the encoder before waiting for the client to read the end of the response.
        if (isFinal)
            Dispose();
    }
}
