using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Clarion.Commands.Explain;
using Microsoft.AspNetCore.Http;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// Handles the dashboard's HTTP requests. Only clients that know the secret URL are served,
/// because other local users and, through DNS rebinding, websites can also reach the loopback interface.
/// </summary>
internal sealed class DashboardHandler(ClusterSession session, LiveOverview overview, RecentRequests requests)
{
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
        + "img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    private readonly ExplanationPages explanations = new(session, overview);

    /// <summary>
    /// The secret path prefix of every URL. It has 128 random bits, so other users of this machine cannot guess it.
    /// </summary>
    public string RootPath { get; } = $"/{RandomNumberGenerator.GetHexString(32, lowercase: true)}/";

    public Task HandleAsync(HttpContext context)
    {
        var request = context.Request;
        var headers = context.Response.Headers;
        var path = context.Request.Path.Value ?? "";
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "no-referrer";
        // Reject other host names to prevent DNS rebinding. The port is not checked because a tunnel may change it.
        if (request.Host.Host is not ("127.0.0.1" or "localhost") || !HasSecret(path))
            return SendErrorAsync(
                context, StatusCodes.Status403Forbidden, "Open the URL that clarion dashboard printed.");
        if (!HttpMethods.IsGet(request.Method))
            return SendErrorAsync(context, StatusCodes.Status405MethodNotAllowed, "Only GET is allowed.");
        return path[RootPath.Length..] switch
        {
            "page.css" => SendFileAsync(context, "page.css", "text/css"),
            "page.js" => SendFileAsync(context, "page.js", "text/javascript"),
            var page => SendPageAsync(context, PageQuery.Parse(page, request.Query)),
        };
    }

    private bool HasSecret(string path) => path.Length >= RootPath.Length && CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(path.AsSpan(0, RootPath.Length)), MemoryMarshal.AsBytes(RootPath.AsSpan()));

    /// <summary>
    /// Sends a page. If the <c>after</c> parameter names the current version, waits for the next version first (long
    /// polling).
    /// </summary>
    private async Task SendPageAsync(HttpContext context, PageQuery query)
    {
        var after = context.Request.Query["after"];
        var (current, outage) = await overview.WaitForNextAsync(after, context.RequestAborted);
        var page = query.IsVerbose ? null : current.FindPage(query);
        if (outage is not null)
            page = page?.MarkStale(outage, session.Time.GetUtcNow());
        if (page is null && query.Page == PageQuery.ExplainPage && ExplainCommand.IsValidSubject(query.Subject))
        {
            // An explanation takes additional API requests, so it is refreshed on a timer instead of on every change.
            if (after.Count > 0)
                await Task.Delay(LiveOverview.RefreshInterval, session.Time, context.RequestAborted);
            page = await explanations.GetAsync(query.Subject, context.RequestAborted);
        }

        if (page is null)
        {
            await SendErrorAsync(context, StatusCodes.Status404NotFound, "Page not found.");
            return;
        }

        page = await requests.AddToAsync(page, current.Sites, isStale: outage is not null, context.RequestAborted);
        context.Response.ContentType = "text/html; charset=utf-8";
        await context.Response.WriteAsync(
            page.ToHtml($"{session.Client.ServerHost} · {session.Namespace}", query), context.RequestAborted);
    }

    private static async Task SendFileAsync(HttpContext context, string name, string contentType)
    {
        context.Response.ContentType = $"{contentType}; charset=utf-8";
        await using var file = typeof(DashboardHandler).Assembly.GetManifestResourceStream(name)!;
        await file.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    private static Task SendErrorAsync(HttpContext context, int status, string message)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain";
        return context.Response.WriteAsync(message + "\n", context.RequestAborted);
    }
}
