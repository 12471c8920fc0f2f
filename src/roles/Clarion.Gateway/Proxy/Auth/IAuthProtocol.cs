using Clarion.Gateway.Proxy.Http;
using Clarion.Gateway.Proxy.Pods;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Auth;

/// <summary>How an authorization server is spoken with.</summary>
internal interface IAuthProtocol
{
    /// <summary>The question whether a request may pass.</summary>
    /// <param name="body">The request's; empty: none, or the server is not to see it.</param>
    HttpRequestMessage MessageOf(Exchange exchange, AuthServer server, Upstream upstream, PodPort pod, byte[] body);

    /// <summary>Does to the request what the server says, or answers it.</summary>
    /// <returns>Whether it may pass.</returns>
    /// <exception cref="IOException">The server does not say it clearly.</exception>
    Task<bool> ObeyAsync(
        HttpContext context,
        AuthServer server,
        HttpResponseMessage answer,
        CancellationToken cancellationToken);
}
