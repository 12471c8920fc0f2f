using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Content;

/// <summary>
/// Implements a policy's <c>errorPages</c>. A forwarder that receives an error consults
/// <see cref="Exchange.HasErrorPage"/> and omits the body, so the response is still unsent when the rest of the chain
/// completes, just like a local reply.
/// </summary>
/// <param name="owner">See <see cref="RequestRoute.Owner"/>.</param>
internal sealed class ErrorPageFilter(IReadOnlyList<ErrorPageRule> pages, string owner, ContentSender sender) : IFilter
{
    private Predicate<HttpResponse>? matcher;

    public static ErrorPageFilter? Create(EffectivePolicy policy, RequestRoute route, ContentSender sender) =>
        policy.Find(entry => entry.ErrorPages) is { Count: > 0 } pages
            ? new ErrorPageFilter(pages, route.Owner, sender)
            : null;

    public async Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.ErrorPageMatcher = matcher ??= candidate => FindPage(candidate) is not null;
        await next.RunAsync(exchange);
        var response = exchange.Context.Response;
        if (response.HasStarted || !exchange.HasErrorPage || FindPage(response) is not { } page || exchange.IsAborted)
            return;
        foreach (var name in response.Headers.Keys.Where(DescribesBody).ToList())
            response.Headers.Remove(name);
        await sender.SendAsync(exchange, owner, page);
    }

    /// <summary>Returns whether a header describes the original body, and would be wrong for the page.</summary>
    private static bool DescribesBody(string name)
    {
        // In a 416 response, Content-Range reports the size of the resource.
        if (name.StartsWith("Content-", StringComparison.OrdinalIgnoreCase))
            return !name.Equals("Content-Range", StringComparison.OrdinalIgnoreCase);
        return name.ToUpperInvariant() is "ETAG" or "LAST-MODIFIED" or "ACCEPT-RANGES" or "DIGEST" or "REPR-DIGEST";
    }

    /// <summary>
    /// Returns whether a response is a gRPC status, which must have no body. The content type alone is not enough,
    /// because some backends copy it from the request.
    /// </summary>
    private static bool IsGrpcStatus(HttpResponse response) =>
        ContentRules.IsGrpc(response.ContentType) && response.Headers.GrpcStatus.Count > 0;

    /// <summary>Only the response decides, so that a client cannot obtain the original body.</summary>
    private ResponseContent? FindPage(HttpResponse response)
    {
        var status = response.StatusCode;
        if (status < StatusCodes.Status400BadRequest || IsGrpcStatus(response))
            return null;
        return pages.FirstOrDefault(page => page.StatusCodes.Contains(status))?.Content;
    }
}
