namespace Clarion.Proxy.Telemetry.AccessLogs;

/// <summary>The contents of one line of the access log, for a request or for a relayed connection.</summary>
/// <remarks>A client's text has one character for each byte (Latin-1). docs/reference/access-log.md has more.</remarks>
internal ref struct AccessLogEntry
{
    /// <summary>The status with which nginx logs a connection that it has closed without a response.</summary>
    private const int ClosedStatus = 444;

    /// <summary>The method, or null for a relayed connection.</summary>
    public string? Method;

    public string Protocol;
    public string? Host;
    public ReadOnlySpan<char> Target;
    public int Status;

    /// <summary>The status that describes why the response was cut off, or null if it was not.</summary>
    public int? IncompleteStatus;

    public TimeSpan Duration;
    public string Client;
    public string? User;
    public string? UserAgent;
    public ReadOnlySpan<char> Referer;
    public long BytesIn;
    public long BytesOut;
    public RouteId? Route;
    public int? Rule;
    public BackendId? Backend;
    public string? Endpoint;

    /// <summary>The status of the endpoint's response, or 0 if there was none.</summary>
    public int BackendStatus;

    public TimeSpan? BackendTime;
    public TimeSpan? LoginTime;
    public int Retries;
    public string? Reason;
    public string? Cause;
    public string? TraceParent;
    public string? RequestId;

    /// <summary>The length of the request line and the headers. Only <see cref="NginxLogFormat"/> uses it.</summary>
    public long HeaderLength;

    /// <summary>The length of the endpoint's body. Only <see cref="NginxLogFormat"/> uses it.</summary>
    public long BackendBytes;

    /// <summary>
    /// The rule's backend if <see cref="Backend"/> is null or a canary. Only <see cref="NginxLogFormat"/> uses it.
    /// </summary>
    public BackendId? MainBackend;

    /// <summary>Returns the status to log for a failure that has ended a response or a connection.</summary>
    public static int GetStatus(Failure failure) => failure.Status >= 400 ? failure.Status : ClosedStatus;
}
