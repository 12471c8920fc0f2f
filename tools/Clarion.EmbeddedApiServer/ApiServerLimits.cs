namespace Clarion.EmbeddedApiServer;

/// <summary>The limits of the embedded API server.</summary>
public static class ApiServerLimits
{
    /// <summary>The maximum size of a request body, as in kube-apiserver.</summary>
    public const int MaxBodyBytes = 3 * 1024 * 1024;

    /// <summary>The maximum size of a stored object, as in etcd.</summary>
    public const int MaxObjectBytes = 3 * 1024 * 1024 / 2;

    /// <summary>
    /// The maximum JSON nesting depth of an object. JSON parsers commonly stop at 64 levels, and lists, tables and
    /// watch events nest an object up to four levels deeper.
    /// </summary>
    public const int MaxJsonDepth = 60;

    /// <summary>
    /// The maximum number of objects in one page of a paginated list. It limits the memory used by a response.
    /// </summary>
    public const int MaxPageSize = 10_000;

    /// <summary>
    /// The maximum number of concurrent watches. Each uses about 20 kB of buffers, and a lab with 16 nodes opens about
    /// 150.
    /// </summary>
    public const int MaxWatches = 2_000;

    /// <summary>
    /// The maximum number of changes retained per resource, so that watches can resume and paginated lists stay
    /// consistent. A client that falls further behind must relist.
    /// </summary>
    public const int MaxHistoryChanges = 16_384;

    /// <summary>
    /// The maximum total size of the objects in the retained changes. This is enough for about 12s of history at 500
    /// writes per second.
    /// </summary>
    public const int MaxHistoryBytes = 12 * 1024 * 1024;

    /// <summary>The maximum number of changes that a watch reads from the history in one batch.</summary>
    public const int MaxWatchBatchSize = 256;

    /// <summary>
    /// The number of bytes that a response buffers before it waits for the client. It limits the memory used by a
    /// client that stops reading.
    /// </summary>
    public const int MaxBufferedBytes = 64 * 1024;

    /// <summary>
    /// The maximum duration of a watch, regardless of <c>timeoutSeconds</c>. Timers support at most 49 days, and a
    /// client can always start a new watch.
    /// </summary>
    public const int MaxWatchSeconds = 24 * 3600;

    /// <summary>
    /// The timeout for all requests other than watches, as in kube-apiserver (<c>--request-timeout</c>).
    /// </summary>
    public const int RequestTimeoutSeconds = 60;

    /// <summary>The maximum number of valid service account tokens. Issuing another token revokes the oldest.</summary>
    public const int MaxIssuedTokens = 10_000;

    /// <summary>
    /// The maximum number of concurrent streams on an HTTP/2 connection, including watches, as in the Go HTTP/2 server.
    /// </summary>
    public const int MaxStreamsPerConnection = 250;
}
