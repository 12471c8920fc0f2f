using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Implements the HTTPRoute <c>RequestRedirect</c> filter.</summary>
internal sealed class RedirectFilter(HttpRule rule, HttpRequestRedirect redirect) : IFilter
{
    public static RedirectFilter? Create(LocalResponses responses, HttpRule rule) =>
        responses.Redirect is { } redirect ? new RedirectFilter(rule, redirect) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var context = exchange.Context;
        var listener = exchange.Route.Port;
        var target = PathModifiers.Apply(redirect.Path, rule, exchange.Target);
        var scheme = redirect.Scheme ?? context.Request.Scheme;
        var port = redirect.Port ?? (redirect.Scheme switch
        {
            // A trusted proxy has terminated the client's TLS connection.
            null when context.Request.IsHttps && listener.Protocol != PortProtocol.Tls => 443,
            null => listener.Port,
            "https" => 443,
            _ => 80,
        });
        var isDefaultPort = (scheme, port) is ("http", 80) or ("https", 443);
        context.Response.StatusCode = redirect.StatusCode ?? StatusCodes.Status302Found;
        var host = redirect.Hostname ?? exchange.RoutableRequest.Host.ToString();
        context.Response.Headers.Location = $"{scheme}://{host}{(isDefaultPort ? "" : $":{port}")}{target}";
        foreach (var filter in rule.Filters)
            HeaderRules.Apply(filter.ResponseHeaderModifier, context.Response.Headers);
        return Task.CompletedTask;
    }
}
