using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Hosting.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Http;

/// <summary>
/// Serves a component's metrics over HTTPS with a self-signed certificate. Scrapers do not verify the certificate, but
/// TLS still protects their tokens from passive eavesdropping.
/// </summary>
/// <param name="address">The address to bind, or null for all addresses.</param>
/// <param name="port">The port, from 1 to 65535.</param>
public sealed class MetricsServer(IPAddress? address, int port, TokenAuthorizer authorizer, Meter meter, ILogger logger)
{
    public const string Path = "/metrics";

    /// <summary>The certificate is generated only at startup, so it must outlast the process.</summary>
    private const int CertificateLifetimeYears = 10;

    /// <inheritdoc cref="AuthenticatedServer.OnListenResult"/>
    public Action<string?>? OnListenResult { get; init; }

    /// <summary>Serves requests until canceled. Retries if the port cannot be bound.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var certificate = CreateCertificate();
        using var metrics = new MetricsText(meter);
        var endpoint = new HttpsEndpoint(address, port, new() { ServerCertificate = certificate });
        var server = new AuthenticatedServer(
            authorizer,
            new Dictionary<string, RequestDelegate> { [Path] = context => WriteMetricsAsync(context, metrics) },
            endpoint.Listen,
            error => Log.MetricsListenFailed(logger, address?.ToString() ?? "any address", port, error))
        {
            OnListenResult = OnListenResult,
        };
        await server.RunAsync(cancellationToken);
    }

    internal static async Task WriteMetricsAsync(HttpContext context, MetricsText metrics)
    {
        context.Response.ContentType = MetricsText.ContentType;
        metrics.Write(context.Response.BodyWriter);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=clarion-metrics", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddYears(CertificateLifetimeYears));
    }
}
