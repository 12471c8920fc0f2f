using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Admission;
using Clarion.Hosting.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Webhook;

/// <summary>
/// The port at which the API server asks. API servers show no credentials by default, so any pod can ask too: reviews
/// are small, take turns, and change nothing.
/// </summary>
internal sealed class WebhookServer(
    int port, CertificateKeeper certificates, AdmissionReviewer reviewer, ILogger logger)
{
    /// <summary>A few API servers, each with a few connections for each of six kinds.</summary>
    internal const int ConnectionsMax = 64;

    /// <summary>Two versions of a pool with a thousand ranges, each with kubectl's copy in an annotation.</summary>
    private const int BodyLengthMax = 512 * 1024;

    /// <summary>Listens until cancelled; while that is not possible, it tries again.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var turn = new SemaphoreSlim(1);
        var endpoint = new HttpsEndpoint(
            null, port, new() { ServerCertificateSelector = (_, _) => certificates.Serving });
        await SmallServer.RunAsync(
            options =>
            {
                options.Limits.MaxRequestBodySize = BodyLengthMax;
                ConnectionLimit.Apply(options, ConnectionsMax);
                endpoint.Listen(options);
            },
            context => AnswerAsync(context, turn),
            problem => Log.WebhookNotServed(logger, port, problem),
            cancellationToken);
    }

    private async Task AnswerAsync(HttpContext context, SemaphoreSlim turn)
    {
        var (response, aborted) = (context.Response, context.RequestAborted);
        try
        {
            var request = await ReadAsync(context.Request.Body, aborted);
            var reviewed = await ConnectionLimit.WhileBusyAsync(context, () => ReviewAsync(request, turn, aborted));
            var answer = JsonSerializer.SerializeToUtf8Bytes(new(Response: reviewed), ApiJson.Default.AdmissionReview);
            (response.ContentType, response.ContentLength) = ("application/json", answer.Length);
            await response.Body.WriteAsync(answer, aborted);
        }
        catch (JsonException problem)
        {
            response.StatusCode = StatusCodes.Status400BadRequest;
            await response.WriteAsync($"send an AdmissionReview: {problem.Message}\n", aborted);
        }
    }

    private static async Task<AdmissionRequest> ReadAsync(Stream body, CancellationToken cancellationToken)
    {
        var review = await JsonSerializer.DeserializeAsync(body, ApiJson.Default.AdmissionReview, cancellationToken);
        return review?.Request ?? throw new JsonException("it has no request");
    }

    private async Task<AdmissionResponse> ReviewAsync(
        AdmissionRequest request, SemaphoreSlim turn, CancellationToken cancellationToken)
    {
        await turn.WaitAsync(cancellationToken);
        try
        {
            return await reviewer.ReviewAsync(request, cancellationToken);
        }
        finally
        {
            turn.Release();
        }
    }
}
