using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Clarion.Commands.Explain;
using Microsoft.AspNetCore.Http;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// Handles the dashboard's HTTP requests. Only clients that know the secret URL are served,
/// because other local users and, through DNS rebinding, websites can also reach the loopback interface.
/// </summary>
internal sealed class DashboardHandler(ClusterSession session, LiveOverview overview)
{
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
        + "img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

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
        var current = await overview.WaitForNextAsync(context.Request.Query["after"], context.RequestAborted);
        var page = query.IsVerbose ? null : current.FindPage(query);
        if (page is null && query.Page == PageQuery.ExplainPage && ExplainCommand.IsValidSubject(query.Subject))
            page = await ExplainAsync(context, query.Subject);
        if (page is null)
        {
            await SendErrorAsync(context, StatusCodes.Status404NotFound, "Page not found.");
            return;
        }

        context.Response.ContentType = "text/html; charset=utf-8";
        await context.Response.WriteAsync(
            page.ToHtml($"{session.Client.ServerHost} · {session.Namespace}", query), context.RequestAborted);
    }

    /// <summary>
    /// Runs <c>clarion explain</c>. That takes additional API requests, so the page refreshes on a timer instead of on
    /// every change.
    /// </summary>
    private async Task<PageContent> ExplainAsync(HttpContext context, string subject)
    {
        if (context.Request.Query.ContainsKey("after"))
            await Task.Delay(LiveOverview.RefreshInterval, session.Time, context.RequestAborted);
        var result = await ExplainCommand.ExplainAsync(session, subject, null, context.RequestAborted);
        var sections = result.Document?.Sections ?? [];
        var (tone, summary) = Summarize(result);
        var orderedSections = sections.OrderByDescending(section => section.Key == "whatToDo");
        return new PageContent(tone, subject, summary, new Document([.. orderedSections]), session.Time.GetUtcNow());
    }

    /// <summary>Summarizes an explanation. The summary is good only if no advice or gap qualifies it.</summary>
    internal static (Tone Tone, string Summary) Summarize(CommandOutcome result)
    {
        if (result.ExitCode != ExitCode.Success)
            return (Tone.Bad, result.ErrorMessage ?? "Problems found.");
        var sections = result.Document?.Sections ?? [];
        var advice = sections.OfType<TextSection>().Where(section => section.Key == "whatToDo");
        if (advice.SelectMany(section => section.Lines).Any(line => line.Tone is Tone.Warning or Tone.Bad))
            return (Tone.Warning, "Review the notices below.");
        if (sections.Any(section => section is { Key: "notChecked", IsEmpty: false }))
            return (Tone.Warning, "No problems found, but some checks could not be run.");
        return (Tone.Good, "No problems found.");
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
