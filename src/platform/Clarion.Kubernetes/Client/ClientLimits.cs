namespace Clarion.Kubernetes.Client;

/// <summary>
/// How long requests and watches wait, how often they try and how much they take in, and why just that. The limits of
/// Events and of YAML stand in their folders.
/// </summary>
internal static class ClientLimits
{
    // Connection

    /// <summary>An API server that is there accepts within milliseconds; a packet or two may be lost.</summary>
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A connection on which nothing came for this long is asked whether it lives. Together with the time-out, and up
    /// to a second for each that the handler's clock is late, a leader has a second left of its 8 s to renew its lease
    /// over another connection.
    /// </summary>
    public static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(2);

    /// <summary>How long it may take to answer; an API server under load answers pings at once.</summary>
    public static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(3);

    // Credentials

    /// <summary>A person may have to log in with a browser; nobody waits longer than this.</summary>
    public static readonly TimeSpan PluginTimeout = TimeSpan.FromMinutes(5);

    /// <summary>A token is a few kilobytes, a certificate with its key as well.</summary>
    public const int PluginOutputCharsMax = 1024 * 1024;

    /// <summary>The kubelet replaces a token when a fifth of its life is left: at least two minutes.</summary>
    public static readonly TimeSpan TokenFileAge = TimeSpan.FromMinutes(1);

    // Requests

    /// <summary>For a read with all its attempts.</summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(20);

    /// <summary>For a write that is given none: an API server under load answers within a few seconds.</summary>
    public static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(10);

    /// <summary>For a page of a list, or thousands of objects, over a line of 100 kbit/s, compressed.</summary>
    public static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(60);

    /// <summary>A list whose pages expire while it is read is begun anew this often.</summary>
    public const int ListStartsMax = 3;

    /// <summary>With the longest back-off a read then takes about 6 s to give up on a server that refuses.</summary>
    public const int AttemptsMax = 6;

    /// <summary>
    /// Between attempts, and between watches. At first long enough that a hiccup passes, and short enough that nobody
    /// notices; at last a thousand nodes that all wait for one API server ask it 200 to 400 times a second.
    /// </summary>
    public static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    /// <summary>However long an API server asks to wait: overload passes in seconds; who waits sees nothing.</summary>
    public static readonly TimeSpan AskedWaitMax = TimeSpan.FromSeconds(30);

    /// <summary>Part of a read's time-out that one attempt may use: a lost one leaves time for another.</summary>
    public const double AttemptShare = 0.4;

    /// <summary>A Status is a few hundred bytes; an Invalid one can quote the object, which is at most 3 MiB.</summary>
    public const int ErrorBytesMax = 4 * 1024 * 1024;

    /// <summary>What is no Status is quoted in a message: a proxy's error page says enough at its beginning.</summary>
    public const int ErrorQuoteCharsMax = 500;

    /// <summary>The lines of a container's log may be of any length.</summary>
    public const int LogBytesMax = 8 * 1024 * 1024;

    // Watches

    /// <summary>For the head of the answer, which an API server sends at once.</summary>
    public static readonly TimeSpan WatchOpenTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// What a watch is asked to last at least, as client-go: long enough to be rare, and up to doubled so that a
    /// thousand nodes do not come back together.
    /// </summary>
    public static readonly TimeSpan WatchSpanMin = TimeSpan.FromMinutes(5);

    /// <summary>A watch that ends sooner is no better than none: the next one waits longer.</summary>
    public static readonly TimeSpan WatchShortLife = TimeSpan.FromSeconds(1);

    /// <summary>A bookmark comes each 60 s whatever happens; else the watch is dead, or from the future.</summary>
    public static readonly TimeSpan WatchSilenceMax = TimeSpan.FromSeconds(90);

    /// <summary>The first complete view streams without pauses.</summary>
    public static readonly TimeSpan WatchSilenceMaxInitially = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Timeout for a whole streaming list. A server that ignores <c>sendInitialEvents</c> never sends the closing
    /// bookmark, and its stream is never silent if the objects change often.
    /// </summary>
    public static readonly TimeSpan StreamingListTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A watch that breaks so soon after its connection's last sign of life goes on where it stopped: an API server
    /// cannot be replaced by another one in less without refusing connections meanwhile.
    /// </summary>
    public static readonly TimeSpan SignOfLifeAgeMax = TimeSpan.FromSeconds(5);

    /// <summary>An object is at most 1.5 MiB in etcd, and somewhat more as JSON.</summary>
    public const int WatchLineBytesMax = 8 * 1024 * 1024;

    /// <summary>How often an informer's waiting loop iterates: a fraction of what a liveness probe forgives.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    /// <summary>How many unreadable objects are remembered as told; beyond it they may be told again.</summary>
    public const int UnreadableToldMax = 1000;

    /// <summary>
    /// While a kind is not served. A CRD is applied by hand, and its objects right after it: its informer must not be
    /// late. At last one of several informers asks every few seconds, and wakes the others; a thousand nodes without
    /// CRDs ask 700 times a second for five kinds.
    /// </summary>
    public static readonly Backoff AbsentKind = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));
}
