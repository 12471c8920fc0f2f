using System.Net;
using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Hosting.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Views;

/// <summary>
/// Serves a speaker's state as JSON to the CLI. The server listens on the node's address, so that the API server's pod
/// proxy can reach it. Every path requires a valid token.
/// </summary>
/// <param name="port">The health port, from 1 to 65535.</param>
/// <param name="views">The functions that create the responses, by request path.</param>
/// <param name="handlers">The handlers of further paths, such as the probe endpoint, or null for none.</param>
public sealed class ViewServer(
    IPAddress address,
    int port,
    ViewerAuthorizer authorizer,
    IReadOnlyDictionary<string, Func<SpeakerView>> views,
    ILogger logger,
    IReadOnlyDictionary<string, RequestDelegate>? handlers = null)
{
    /// <summary>
    /// Creates a server. Returns null if no address is configured or the address is invalid. An invalid address is
    /// logged.
    /// </summary>
    /// <param name="host">The node's IP address from <c>--host</c>. An empty string disables the server.</param>
    public static ViewServer? Create(
        string host,
        int port,
        ViewerAuthorizer authorizer,
        IReadOnlyDictionary<string, Func<SpeakerView>> views,
        IReadOnlyDictionary<string, RequestDelegate> handlers,
        ILogger logger)
    {
        if (string.IsNullOrEmpty(host))
            return null;
        if (IPAddress.TryParse(host, out var address))
            return new ViewServer(address, port, authorizer, views, logger, handlers);
        Log.ViewListenFailed(logger, host, port, "it is not an IP address");
        return null;
    }

    /// <inheritdoc cref="AuthenticatedServer.OnListenResult"/>
    public Action<string?>? OnListenResult { get; set; }

    /// <summary>Serves requests until canceled. Retries if the port cannot be bound.</summary>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        var allHandlers = handlers?.ToDictionary() ?? [];
        foreach (var (path, createView) in views)
            allHandlers[path] = context => WriteViewAsync(context, createView());
        var server = new AuthenticatedServer(
            authorizer,
            allHandlers,
            options => options.Listen(address, port),
            error => Log.ViewListenFailed(logger, address.ToString(), port, error))
        {
            OnListenResult = OnListenResult,
        };
        return server.RunAsync(cancellationToken);
    }

    private static Task WriteViewAsync(HttpContext context, SpeakerView view)
    {
        context.Response.ContentType = "application/json";
        var typeInfo = ViewJson.Default.GetTypeInfo(view.GetType())!;
        return JsonSerializer.SerializeAsync(context.Response.Body, view, typeInfo, context.RequestAborted);
    }
}
