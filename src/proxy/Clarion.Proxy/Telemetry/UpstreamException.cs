using Clarion.Api.Vocabulary;

namespace Clarion.Proxy.Telemetry;

/// <summary>An error in the communication with an endpoint whose cause is known.</summary>
internal sealed class UpstreamException(Failure failure) : IOException(failure.Detail)
{
    public Failure Failure => failure;

    /// <summary>Reports that the TCP or TLS handshake failed, so that the endpoint received no request.</summary>
    public static UpstreamException CreateConnectFailure(Failure failure) =>
        new UpstreamException(failure with { Retry = RetryPermission.Always });

    public static UpstreamException CreateClosed() => new UpstreamException(new Failure(
        FailureCause.ConnectionClosed, "The endpoint closed the connection before the response was complete."));
}
