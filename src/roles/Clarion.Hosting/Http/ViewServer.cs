using System.Net;
using System.Text.Json;
using Clarion.Api.Views;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Http;

/// <summary>
/// Answers operators on the node's own address, where the API server's pod proxy comes from: a few paths, and never
/// without a valid token.
/// </summary>
/// <param name="port">The health port, 1 to 65535.</param>
/// <param name="views">What to answer, by the path.</param>
public sealed class ViewServer(
    IPAddress address,
    int port,
    ViewerGate gate,
    IReadOnlyDictionary<string, Func<SpeakerView>> views,
    ILogger logger)
{
    /// <summary>Makes one; null where nobody said on which address, or that is none, which is logged.</summary>
    /// <param name="host">The node's address as the operator wrote it; empty: nowhere.</param>
    public static ViewServer? Create(
        string host,
        int port,
        ViewerGate gate,
        IReadOnlyDictionary<string, Func<SpeakerView>> views,
        ILogger logger)
    {
        if (string.IsNullOrEmpty(host))
            return null;
        if (IPAddress.TryParse(host, out var address))
            return new(address, port, gate, views, logger);
        Log.ViewNotServed(logger, host, port, "it is not an IP address");
        return null;
    }

    /// <summary>Listens until cancelled; while that is not possible, it tries again now and then.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => new GuardedServer(
        gate,
        views.ToDictionary(view => view.Key, view => (RequestDelegate)(context => AnswerAsync(context, view.Value()))),
        options => options.Listen(address, port),
        problem => Log.ViewNotServed(logger, address.ToString(), port, problem)).RunAsync(cancellationToken);

    private static Task AnswerAsync(HttpContext context, SpeakerView view)
    {
        context.Response.ContentType = "application/json";
        var json = ViewJson.Default.GetTypeInfo(view.GetType())!;
        return JsonSerializer.SerializeAsync(context.Response.Body, view, json, context.RequestAborted);
    }
}
