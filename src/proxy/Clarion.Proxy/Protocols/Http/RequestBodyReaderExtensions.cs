using System.IO.Pipelines;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>Extension methods for reading a request body.</summary>
internal static class RequestBodyReaderExtensions
{
    /// <summary>
    /// Reads the next part of the body, and leaves the reader usable after cancellation. Passing the token to Kestrel's
    /// reader directly would leave the reader permanently in the reading state.
    /// </summary>
    /// <exception cref="OperationCanceledException">The read was canceled. No data was consumed.</exception>
    public static async ValueTask<ReadResult> ReadMoreAsync(this PipeReader reader, CancellationToken cancellationToken)
    {
        while (true)
        {
            ReadResult readResult;
            using (cancellationToken.UnsafeRegister(static self => CancelRead((PipeReader)self!), reader))
                readResult = await reader.ReadAsync(CancellationToken.None);
            if (!readResult.IsCanceled && !cancellationToken.IsCancellationRequested)
                return readResult;
            reader.AdvanceTo(readResult.Buffer.Start);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Cancels a read without throwing. An exception would reach the code that cancels the token, which can be a timer.
    /// </summary>
    private static void CancelRead(PipeReader reader)
    {
        try
        {
            reader.CancelPendingRead();
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The request has been aborted, so the pending read ends with the same cause.
        }
    }
}
