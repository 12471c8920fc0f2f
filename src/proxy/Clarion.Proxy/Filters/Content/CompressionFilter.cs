using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Content;

/// <summary>
/// Implements a policy's <c>compression</c>. It is the first filter of a chain, so its <c>OnStarting</c> callback runs
/// last and decides on the final headers.
/// </summary>
/// <param name="owner">See <see cref="RequestRoute.Owner"/>.</param>
internal sealed class CompressionFilter(CompressionRule rule, string owner, Quota encoders) : IFilter
{
    public static CompressionFilter? Create(EffectivePolicy policy, RequestRoute route, Quota encoders) =>
        policy.Find(entry => entry.Compression) is { } rule ? new CompressionFilter(rule, route.Owner, encoders) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        // The request can decide this, because a client can decline compression anyway.
        if (exchange.Upgrade is not null || ContentRules.IsGrpc(exchange.Context.Request.ContentType))
            return next.RunAsync(exchange);
        if (CompressionRules.SelectCoding(exchange.Context.Request) is { } coding)
            return CompressAsync(exchange, coding, next);
        exchange.Context.Response.OnStarting(context => OnStartingAsync((HttpContext)context, null), exchange.Context);
        return next.RunAsync(exchange);
    }

    private async Task CompressAsync(Exchange exchange, string coding, FilterChain next)
    {
        var context = exchange.Context;
        using var body = new CompressingBody(exchange, coding, owner, encoders);
        context.Response.OnStarting(state => OnStartingAsync(context, (CompressingBody)state), body);
        await body.RunAsync(next);
    }

    /// <param name="body">The body to compress, or null if the client accepts no supported coding.</param>
    private Task OnStartingAsync(HttpContext context, CompressingBody? body)
    {
        var response = context.Response;
        if (response.StatusCode == StatusCodes.Status304NotModified)
        {
            CompressionRules.AdjustNotModified(context);
        }
        else if (CompressionRules.IsCompressible(response, rule))
        {
            CompressionRules.AddVary(response.Headers);
            if (body?.TryStart() == true)
                CompressionRules.SetCoding(response.Headers, body.Coding);
        }

        return Task.CompletedTask;
    }
}
