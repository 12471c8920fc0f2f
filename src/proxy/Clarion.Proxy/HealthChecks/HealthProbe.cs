using System.Net;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.HealthChecks;

/// <summary>Sends one health check to one endpoint, on a new connection.</summary>
internal static class HealthProbe
{
    /// <summary>The longest timeout, which bounds how long a check occupies a slot.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(30);

    /// <returns>The cause of the failure, or null if the check passed.</returns>
    public static async Task<Failure?> RunAsync(
        HealthCheckTarget target, ServedSnapshot snapshot, string address, TimeProvider time)
    {
        var pool = snapshot.GetEndpoints(target.Backend);
        // A failed connection ejects its endpoint for all routes, so the check uses a copy.
        var endpoint = new BackendEndpoint(address, pool, time);
        var timeout = TimeSpan.FromTicks(Math.Clamp(target.Rule.Timeout.Ticks, 0, MaxTimeout.Ticks));
        using var timeoutSource = new CancellationTokenSource(timeout, time);
        try
        {
            if (target.Rule.Path is { } path)
                return await SendRequestAsync(target, snapshot, endpoint, path, timeoutSource.Token);
            using var socket = await EndpointConnector.ConnectAsync(endpoint, isLastResort: true, timeoutSource.Token);
            return null;
        }
        catch (Exception) when (timeoutSource.IsCancellationRequested)
        {
            return new Failure(FailureCause.ReadTimeout, $"No response arrived within {timeout.TotalSeconds}s.");
        }
        catch (Exception exception)
        {
            // A tenant chooses the path and the response, and no error in them may end the loop.
            return Failure.FromException(exception);
        }
    }

    private static async Task<Failure?> SendRequestAsync(
        HealthCheckTarget target,
        ServedSnapshot snapshot,
        BackendEndpoint endpoint,
        string path,
        CancellationToken cancellationToken)
    {
        if (!path.StartsWith('/') || path.Any(character => character is <= ' ' or '\x7f'))
            return new Failure(
                FailureCause.InvalidBackend, $"The health check has the invalid path {UserText.QuoteUrl(path)}.");
        var sharedUpstream = snapshot.GetUpstream(target.Backend, target.ClientCertificate);
        var host = sharedUpstream.Hostname ?? snapshot.GetEndpoints(target.Backend).Dns?.Target.Host;
        // The clients of a passthrough route verify the certificate, and the proxy has no CA for it.
        var upstream = target.IsPassthrough && sharedUpstream.Hostname is null
            ? new Upstream(new BackendTlsSettings(host ?? "", null, IsVerified: false), null)
            : sharedUpstream.CreatePrivateCopy();
        try
        {
            using var request = new EndpointRequest(HttpMethod.Get, upstream, endpoint, path);
            request.Version = EndpointRequest.GetHttpVersion(target.UsesHttp2);
            request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
            request.Headers.TryAddWithoutValidation("User-Agent", "clarion-health-check");
            if (!target.UsesHttp2)
                request.Headers.ConnectionClose = true;
            if (host is { Length: > 0 } && !IPAddress.TryParse(host, out _))
                request.Headers.Host = host;
            using var response = await upstream.Http.SendAsync(request, cancellationToken);
            var status = (int)response.StatusCode;
            return status is >= 200 and < 400
                ? null
                : new Failure(
                    FailureCause.UpstreamStatus,
                    $"The endpoint responded to {UrlCredentials.Remove(path)} with status {status}.");
        }
        finally
        {
            upstream.CloseConnections();
        }
    }
}
