using System.IO.Pipelines;

namespace Clarion.Kubernetes.Client;

/// <summary>The streaming response of a watch request. The reader must dispose it.</summary>
internal sealed class WatchResponse(HttpResponseMessage response, ApiConnection connection) : IDisposable
{
    /// <summary>Large enough for most watch events. Larger events span several buffers.</summary>
    private const int BufferSize = 16 * 1024;

    public PipeReader Reader { get; } =
        PipeReader.Create(response.Content.ReadAsStream(), new StreamPipeReaderOptions(bufferSize: BufferSize));

    public ApiConnection Connection => connection;

    /// <summary>
    /// Gets a token that is canceled when the shared HTTP/2 connection is replaced. It is never canceled with HTTP/1.1,
    /// where each watch has a dedicated connection.
    /// </summary>
    public CancellationToken Replaced => response.Version.Major >= 2 ? connection.Replaced : CancellationToken.None;

    public void Dispose()
    {
        Reader.Complete();
        response.Dispose();
    }
}
