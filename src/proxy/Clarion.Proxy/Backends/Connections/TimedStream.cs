using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// A stream to an endpoint whose reads and writes a <see cref="TransferTimer"/> measures. It owns neither the stream
/// nor the timer, so it needs no disposal.
/// </summary>
internal sealed class TimedStream(Stream inner, TransferTimer timer) : AsyncStream
{
    /// <summary>Returns a measured stream, or the stream itself if the timer is null.</summary>
    public static Stream Wrap(Stream stream, TransferTimer? timer) =>
        timer is null ? stream : new TimedStream(stream, timer);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        timer.MeasureReadAsync(inner.ReadAsync(buffer, cancellationToken));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        timer.MeasureWriteAsync(inner.WriteAsync(buffer, cancellationToken));

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        timer.MeasureWriteAsync(new ValueTask(inner.FlushAsync(cancellationToken))).AsTask();
}
