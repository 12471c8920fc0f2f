namespace Clarion.Kubernetes.Client;

/// <summary>
/// The timeouts, retry policies and size limits of requests and watches. The limits for Events and YAML are defined
/// next to the code that uses them.
/// </summary>
internal static class ClientLimits
{
    // Connection

    /// <summary>
    /// The timeout for opening a connection. A reachable API server accepts connections within milliseconds, so this
    /// tolerates one or two lost packets.
    /// </summary>
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The idle time before an HTTP/2 PING is sent. A dead connection is detected within 7 s: this delay, plus
    /// <see cref="PingTimeout"/>, plus up to 1 s of lag for each of the two timers. A leader has 8 s to renew its
    /// Lease, which leaves 1 s to renew it over a new connection.
    /// </summary>
    public static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(2);

    /// <summary>The timeout for a PING ack. An API server acknowledges PINGs immediately, even under load.</summary>
    public static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(3);

    // Credentials

    /// <summary>The timeout for an exec plugin, which may wait for the user to log in with a browser.</summary>
    public static readonly TimeSpan PluginTimeout = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The maximum output of an exec plugin. A token, or a certificate with its key, is only a few kilobytes.
    /// </summary>
    public const int MaxPluginOutputChars = 1024 * 1024;

    /// <summary>
    /// How long a token file is cached. The kubelet rotates a token when 20% of its lifetime remains, which is at least
    /// two minutes.
    /// </summary>
    public static readonly TimeSpan TokenFileCacheDuration = TimeSpan.FromMinutes(1);

    // Requests

    /// <summary>The total timeout for a read, including retries.</summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The default timeout for a write. A write can wait in the API server's queue and for admission webhooks, and the
    /// API server itself gives up after 34 s.
    /// </summary>
    public static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The timeout for one list page or an unpaginated list. It is long enough to transfer thousands of compressed
    /// objects at 100 kbit/s.
    /// </summary>
    public static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The maximum number of attempts for a paginated list whose continue token keeps expiring.</summary>
    public const int MaxListAttempts = 3;

    /// <summary>
    /// The maximum number of attempts per request. With the longest backoff, a read gives up after about 6 s if
    /// connections are refused.
    /// </summary>
    public const int MaxAttempts = 6;

    /// <summary>
    /// The backoff between attempts and between watches. The first delay rides out a brief glitch without a noticeable
    /// pause. At the longest delay, 1,000 nodes send 200 to 400 requests per second to an unavailable API server.
    /// </summary>
    public static readonly Backoff RetryBackoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    /// <summary>
    /// The cap on a Retry-After delay. Overload usually passes within seconds, and the client's cache grows stale while
    /// it waits.
    /// </summary>
    public static readonly TimeSpan MaxRetryAfter = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The fraction of a read's timeout that an attempt may use, so that a lost attempt leaves time for a retry. After
    /// a timeout, the next attempt gets all the remaining time, because the API server may only be slow.
    /// </summary>
    public const double AttemptTimeoutFraction = 0.4;

    /// <summary>
    /// The maximum size of an error response. A Status is usually a few hundred bytes, but an Invalid status can quote
    /// the object, which is up to 3 MiB.
    /// </summary>
    public const int MaxErrorBytes = 4 * 1024 * 1024;

    /// <summary>
    /// The maximum number of characters that an error message quotes from a non-Status response, such as a proxy's
    /// error page.
    /// </summary>
    public const int MaxQuotedErrorChars = 500;

    /// <summary>
    /// The maximum size of a container log. A line limit is not enough, because lines can have any length.
    /// </summary>
    public const int MaxLogBytes = 8 * 1024 * 1024;

    /// <summary>The number of lines at the end of a log that a filter reads. It exceeds a file of 50 MiB.</summary>
    public const int MaxFilteredLogLines = 500_000;

    /// <summary>
    /// The timeout for the response headers of a streamed log. The API server itself would wait 30 s for a dead node.
    /// </summary>
    public static readonly TimeSpan LogOpenTimeout = TimeSpan.FromSeconds(10);

    // Watches

    /// <summary>The timeout for the response headers of a watch. A busy API server queues it for up to 15 s.</summary>
    public static readonly TimeSpan WatchOpenTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The minimum <c>timeoutSeconds</c> of a watch, as in client-go. The actual value is randomized up to twice this,
    /// so that nodes do not reconnect at the same time.
    /// </summary>
    public static readonly TimeSpan MinWatchTimeout = TimeSpan.FromMinutes(5);

    /// <summary>A watch that ends sooner than this counts as a failure and increases the backoff.</summary>
    public static readonly TimeSpan ShortWatchThreshold = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The idle timeout of a watch. The API server sends a bookmark every 60 s, so a silent watch is either dead or
    /// waiting for a resourceVersion that the server has not reached.
    /// </summary>
    public static readonly TimeSpan WatchIdleTimeout = TimeSpan.FromSeconds(90);

    /// <summary>The idle timeout during the initial events of a streaming list, which arrive without pauses.</summary>
    public static readonly TimeSpan InitialWatchIdleTimeout = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Timeout for a whole streaming list. A server that ignores <c>sendInitialEvents</c> never sends the closing
    /// bookmark, and its stream is never silent if the objects change often.
    /// </summary>
    public static readonly TimeSpan StreamingListTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A broken watch resumes at its resourceVersion only if the connection received data within this window. Replacing
    /// an API server (for example, with a restored backup) takes longer or causes refused connections, and both lead to
    /// a relist.
    /// </summary>
    public static readonly TimeSpan WatchResumeWindow = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum size of a watch event. An object is at most 1.5 MiB in etcd and somewhat larger as JSON.
    /// </summary>
    public const int MaxWatchLineBytes = 8 * 1024 * 1024;

    /// <summary>
    /// How often a waiting informer updates its heartbeat. This is well below the liveness threshold.
    /// </summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum number of malformed object versions that are tracked to suppress duplicate warnings. Beyond this
    /// limit, warnings may repeat.
    /// </summary>
    public const int MaxLoggedUnreadableObjects = 1000;

    /// <summary>
    /// The backoff while a resource's CRD is missing. It is short because users apply objects right after their CRD. At
    /// the longest delay, one of the waiting informers polls every few seconds and wakes the others. With five missing
    /// CRDs, 1,000 nodes then send 700 requests per second.
    /// </summary>
    public static readonly Backoff MissingCrdBackoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));
}
