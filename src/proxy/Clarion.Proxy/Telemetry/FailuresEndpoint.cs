using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Distribution;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Serves the recent failures and traffic to the CLI. A proxy cannot send a TokenReview, because it has no access to
/// the API server. It therefore compares the request's token with a hash that it receives with its credentials.
/// </summary>
/// <param name="credentialsDirectory">The directory that contains <see cref="ProxyTrust.TokenHashFile"/>.</param>
internal sealed class FailuresEndpoint(
    RequestStatistics statistics, string credentialsDirectory,
    Func<Dictionary<BackendId, string>?> findUnresolvedBackends)
{
    public Func<List<ProviderProblemView>?> FindProviderProblems { get; init; } = () => null;

    public Func<List<string>?> FindContactedProviders { get; init; } = () => null;

    public Func<List<string>?> GetMessages { get; init; } = () => null;

    public async Task HandleAsync(HttpContext context)
    {
        byte[] expectedHash;
        try
        {
            // Read the file for each request, because the kubelet replaces it when the token changes.
            expectedHash = await File.ReadAllBytesAsync(
                Path.Combine(credentialsDirectory, ProxyTrust.TokenHashFile), context.RequestAborted);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            await ViewerRequests.RejectAsync(
                context, StatusCodes.Status503ServiceUnavailable, $"cannot verify the token: {exception.Message}");
            return;
        }

        if (!await ViewerRequests.AuthenticateAsync(context, expectedHash))
            return;

        var objects = context.Request.Query[ProxyFailuresView.ObjectParameter].ToArray();
        var view = statistics.Failures.GetRecent(objects) with
        {
            DroppedHeaders = statistics.DroppedHeaders.GetRecent(objects).Failures,
            UnskippedLogins = statistics.UnskippedLogins.GetRecent(objects).Failures,
            RefusedUsers = statistics.RefusedUsers.GetRecent(objects).Failures,
            FailingRoutes = statistics.FailingRoutes.Find(),
            QuietOutages = statistics.FailingRoutes.FindQuietOutages(),
            SuccessAges = statistics.Sites.GetSuccessAges(),
            ConsecutiveFailures = statistics.Sites.GetConsecutiveFailures(),
            UnresolvedBackends = findUnresolvedBackends(),
            ProviderProblems = FindProviderProblems(),
            ContactedProviders = FindContactedProviders(),
            Messages = context.Request.Query.ContainsKey(ProxyFailuresView.MessagesParameter) ? GetMessages() : null,
            TracksAllRoutes = statistics.FailingRoutes.IsComplete,
            Traffic = context.Request.Query.TryGetValue(ProxyFailuresView.TrafficParameter, out var site)
                ? statistics.Sites.GetHistories(site.ToString())
                : statistics.Sites.GetHistoriesWithFailingBackends(),
            CheckRequests = context.Request.Query.ContainsKey(ProxyFailuresView.ChecksParameter)
                ? statistics.CheckRequests.ToList()
                : null,
        };
        context.Response.ContentType = "application/json";
        await JsonSerializer.SerializeAsync(
            context.Response.Body, view, ViewJson.Default.ProxyFailuresView, context.RequestAborted);
    }
}
