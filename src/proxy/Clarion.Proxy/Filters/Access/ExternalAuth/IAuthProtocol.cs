using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>A protocol for querying an external authorization server.</summary>
internal interface IAuthProtocol
{
    /// <summary>The size limit of a gRPC response, and of the body of an HTTP denial.</summary>
    const int MaxBodyBytes = 1024 * 1024;

    /// <summary>Creates the authorization request for a client request.</summary>
    /// <param name="body">The client's request body, or an empty array if there is none or it is not forwarded.</param>
    EndpointRequest CreateRequest(
        Exchange exchange, AuthServer server, Upstream upstream, BackendEndpoint endpoint, byte[] body);

    /// <summary>
    /// Applies the server's decision: updates the headers of an allowed request, or sends the response for a denied
    /// request.
    /// </summary>
    /// <param name="login">The policy, route or Gateway to which the user that the server names belongs.</param>
    /// <returns>True if the request is allowed.</returns>
    /// <exception cref="IOException">The server's response is invalid.</exception>
    Task<bool> ApplyDecisionAsync(
        Exchange exchange,
        AuthServer server,
        string login,
        HttpResponseMessage response,
        ResponseMeter meter,
        CancellationToken cancellationToken);
}
