namespace Clarion.Proxy.Telemetry;

/// <summary>An error in the communication with an endpoint whose cause is known.</summary>
internal sealed class UpstreamException(Failure failure) : IOException(failure.Detail)
{
    public Failure Failure => failure;

    /// <summary>Whether the TCP or TLS handshake failed, which means that the endpoint received no request.</summary>
    public bool IsConnectFailure { get; private init; }

    public static UpstreamException CreateConnectFailure(Failure failure) =>
        new UpstreamException(failure) { IsConnectFailure = true };

    public static UpstreamException CreateClosed() => new UpstreamException(new Failure(
        FailureCause.ConnectionClosed, "The endpoint closed the connection before the response was complete."));
}
