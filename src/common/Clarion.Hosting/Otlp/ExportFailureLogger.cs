using Clarion.Hosting.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Otlp;

/// <summary>
/// Logs failed OTLP requests, because the SDK reports them only to an EventSource. A failure that repeats is logged
/// once. No locking is needed, because the SDK sends each signal's requests sequentially.
/// </summary>
/// <param name="signal">Either <c>metrics</c> or <c>traces</c>.</param>
internal sealed partial class ExportFailureLogger(string signal, ILogger logger)
    : DelegatingHandler(
        new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = OfflineChainPolicy.Create() } })
{
    private string? lastFailure;

    /// <summary>The SDK calls this overload from its export thread.</summary>
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, cancellationToken).GetAwaiter().GetResult();

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            Report(response.IsSuccessStatusCode ? null : $"HTTP status {(int)response.StatusCode}");
            return response;
        }
        catch (HttpRequestException exception)
        {
            Report(exception.Message);
            throw;
        }
        catch (OperationCanceledException)
        {
            Report("the request timed out");
            throw;
        }
    }

    private void Report(string? failure)
    {
        if (failure is not null && failure != lastFailure)
            LogExportFailed(logger, signal, failure);
        lastFailure = failure;
    }

    [LoggerMessage(1490, LogLevel.Warning,
        "Cannot send {Signal} to the collector: {Error}. Check that --otlp-endpoint is the URL of a reachable "
        + "OTLP/HTTP receiver, usually on port 4318.")]
    private static partial void LogExportFailed(ILogger logger, string signal, string error);
}
