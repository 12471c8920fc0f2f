using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Hosting.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Http;

/// <summary>
/// Serves a role's metrics by HTTPS, with a certificate that it makes itself: scrapers of pods check none, and their
/// token stays hidden from those who only listen.
/// </summary>
/// <param name="address">Where it listens; null: everywhere.</param>
/// <param name="port">1 to 65535.</param>
public sealed class MetricsServer(IPAddress? address, int port, TokenGate gate, Meter meter, ILogger logger)
{
    public const string Path = "/metrics";

    /// <summary>It is made anew at every start, and a role runs for months.</summary>
    private const int CertificateYears = 10;

    /// <summary>Listens until cancelled; while that is not possible, it tries again now and then.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var certificate = MakeCertificate();
        using var metrics = new MetricsText(meter);
        var endpoint = new HttpsEndpoint(address, port, new() { ServerCertificate = certificate });
        var server = new GuardedServer(
            gate,
            new Dictionary<string, RequestDelegate> { [Path] = context => AnswerAsync(context, metrics) },
            endpoint.Listen,
            problem => Log.MetricsNotServed(logger, address?.ToString() ?? "any address", port, problem));
        await server.RunAsync(cancellationToken);
    }

    internal static async Task AnswerAsync(HttpContext context, MetricsText metrics)
    {
        context.Response.ContentType = MetricsText.ContentType;
        metrics.Write(context.Response.BodyWriter);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    private static X509Certificate2 MakeCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=clarion-metrics", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddYears(CertificateYears));
    }
}
