using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>Implements <see cref="AuthServer.SignInUrl"/>.</summary>
internal static class SignInRedirect
{
    private const string DefaultParameter = "rd";

    /// <summary>Redirects the client if the server has responded with 401 and has a sign-in URL.</summary>
    /// <param name="cookies">The <c>Set-Cookie</c> values of the server's response.</param>
    /// <returns>True if the response has been set.</returns>
    public static bool TrySend(Exchange exchange, AuthServer server, int status, IEnumerable<string> cookies)
    {
        if (status != StatusCodes.Status401Unauthorized || server.SignInUrl is not { } template)
            return false;
        var response = exchange.Context.Response;
        var location = CreateLocation(exchange, template, server.SignInParameter ?? DefaultParameter);
        response.StatusCode = StatusCodes.Status302Found;
        response.Headers.Location = RequestTarget.EscapeNonAscii(location);
        foreach (var cookie in cookies)
            response.Headers.Append("Set-Cookie", cookie);
        return true;
    }

    private static string CreateLocation(Exchange exchange, string template, string parameter)
    {
        var url = template.Split('#')[0];
        var query = url.Split('?', 2).ElementAtOrDefault(1);
        // The template is searched instead of its expansion, so that a client's query cannot suppress the parameter.
        if (query is not null && query.Split('&').Any(pair => pair.Split('=')[0] == parameter))
            return RequestVariables.Expand(template, exchange);
        var fragment = RequestVariables.Expand(template[url.Length..], exchange);
        var expanded = RequestVariables.Expand(url, exchange);
        var separator = expanded.Contains('?', StringComparison.Ordinal) ? '&' : '?';
        var host = RequestVariables.Escape(exchange.Host).Replace("%3A", ":", StringComparison.Ordinal);
        var requestedUrl = $"{exchange.Context.Request.Scheme}://{host}{RequestVariables.Escape(exchange.Target)}";
        return $"{expanded}{separator}{Uri.EscapeDataString(parameter)}={requestedUrl}{fragment}";
    }
}
