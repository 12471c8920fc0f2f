namespace Clarion.Checks.Evaluation;

/// <summary>The result of an HTTP or TLS request of step 5.</summary>
/// <param name="Length">The length of the request in bytes, or 0 if it was not sent.</param>
/// <param name="Error">The description of the socket error, without a period, or null.</param>
public sealed record RequestResult(int Port, RequestOutcome Outcome, int Length, string? Error = null)
{
    /// <summary>Whether a client's request would have failed too.</summary>
    public bool HasFailed => Outcome >= RequestOutcome.BodyMissing;
}

/// <summary>The outcome of a request, from the best to the worst.</summary>
public enum RequestOutcome
{
    /// <summary>The response had at least one full-size segment.</summary>
    FullSizeResponse,

    /// <summary>The application sent only small segments.</summary>
    ShortResponse,

    /// <summary>The connection was closed without a response, as a TLS proxy does for an unknown host name.</summary>
    Closed,

    /// <summary>The connection was reset. Some applications reject a request in that way, and so do proxies.</summary>
    Reset,

    /// <summary>The HTTP headers arrived, but the body that they announce did not.</summary>
    BodyMissing,

    /// <summary>The endpoint's kernel acknowledged the request, but nothing else arrived.</summary>
    NoResponse,

    /// <summary>Nothing arrived, and it is unknown whether the request was acknowledged.</summary>
    TimedOut,

    /// <summary>The request was not acknowledged.</summary>
    Unacknowledged,

    /// <summary>The connection for the request could not be opened, although earlier connections could.</summary>
    NotConnected,
}
