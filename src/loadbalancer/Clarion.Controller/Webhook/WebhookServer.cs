using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Admission;
using Clarion.Hosting.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Webhook;

/// <summary>
/// Serves the validating admission webhook over HTTPS. API servers send no client credentials by default, so the
/// webhook cannot authenticate callers and any pod can call it. Requests are therefore limited in size, are reviewed
/// one at a time and have no side effects.
/// </summary>
internal sealed class WebhookServer(
    int port, WebhookCertificateReconciler certificates, AdmissionReviewer reviewer, ILogger logger)
{
    /// <summary>
    /// The connection limit. It allows a few API servers to open several connections for each of the six validated
    /// resources.
    /// </summary>
    internal const int MaxConnections = 64;

    /// <summary>
    /// The request body limit, sized for the old and new versions of a pool with 1,000 ranges, each with kubectl's
    /// last-applied-configuration annotation.
    /// </summary>
    private const int MaxBodyBytes = 512 * 1024;

    /// <summary>Listens until canceled, and retries if the port cannot be opened.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var reviewLock = new SemaphoreSlim(1);
        var endpoint = new HttpsEndpoint(
            null, port, new() { ServerCertificateSelector = (_, _) => certificates.ServingCertificate });
        await SimpleHttpServer.RunAsync(
            options =>
            {
                options.Limits.MaxRequestBodySize = MaxBodyBytes;
                ConnectionLimit.Apply(options, MaxConnections);
                endpoint.Listen(options);
            },
            context => HandleRequestAsync(context, reviewLock),
            error => Log.WebhookListenFailed(logger, port, error),
            cancellationToken);
    }

    private async Task HandleRequestAsync(HttpContext context, SemaphoreSlim reviewLock)
    {
        var response = context.Response;
        var aborted = context.RequestAborted;
        try
        {
            var request = await ReadAsync(context.Request.Body, aborted);
            var admissionResponse =
                await ConnectionLimit.WhileBusyAsync(context, () => ReviewAsync(request, reviewLock, aborted));
            var body = JsonSerializer.SerializeToUtf8Bytes(
                new AdmissionReview(Response: admissionResponse), ApiJson.Default.AdmissionReview);
            response.ContentType = "application/json";
            response.ContentLength = body.Length;
            await response.Body.WriteAsync(body, aborted);
        }
        catch (JsonException exception)
        {
            response.StatusCode = StatusCodes.Status400BadRequest;
            await response.WriteAsync($"The body is not a valid AdmissionReview: {exception.Message}\n", aborted);
        }
    }

    private static async Task<AdmissionRequest> ReadAsync(Stream body, CancellationToken cancellationToken)
    {
        var review = await JsonSerializer.DeserializeAsync(body, ApiJson.Default.AdmissionReview, cancellationToken);
        return review?.Request ?? throw new JsonException("The \"request\" field is missing.");
    }

    private async Task<AdmissionResponse> ReviewAsync(
        AdmissionRequest request, SemaphoreSlim reviewLock, CancellationToken cancellationToken)
    {
        await reviewLock.WaitAsync(cancellationToken);
        try
        {
            return await reviewer.ReviewAsync(request, cancellationToken);
        }
        finally
        {
            reviewLock.Release();
        }
    }
}
