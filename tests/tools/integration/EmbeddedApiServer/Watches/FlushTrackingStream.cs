namespace Clarion.Tests.Integration.EmbeddedApiServer.Watches;

/// <summary>A response body that measures how many bytes are written between flushes.</summary>
internal sealed class FlushTrackingStream : MemoryStream
{
    private long lengthAtLastFlush;

    /// <summary>Gets the largest number of bytes that were written between two flushes.</summary>
    public long MaxUnflushedBytes { get; private set; }

    public override Task FlushAsync(CancellationToken cancellationToken)
    {
        MaxUnflushedBytes = Math.Max(MaxUnflushedBytes, Length - lengthAtLastFlush);
        lengthAtLastFlush = Length;
        return Task.CompletedTask;
    }
}
