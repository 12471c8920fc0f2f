using System.Buffers.Binary;
using System.Net;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>
/// Authorizes requests with Envoy's ext_authz gRPC API (<c>envoy.service.auth.v3</c>). It frames the single unary call
/// itself instead of using a gRPC library.
/// </summary>
internal sealed class GrpcAuth : IAuthProtocol
{
    /// <summary>The length of the gRPC message prefix: a compression flag and the message length.</summary>
    private const int PrefixLength = 5;

    public EndpointRequest CreateRequest(
        Exchange exchange, AuthServer server, Upstream upstream, BackendEndpoint endpoint, byte[] body)
    {
        var request = CheckRequest.Serialize(exchange, server.Settings.Grpc?.AllowedHeaders ?? [], body);
        var content = new byte[PrefixLength + request.Length];
        BinaryPrimitives.WriteInt32BigEndian(content.AsSpan(1), request.Length);
        request.CopyTo(content.AsSpan(PrefixLength));
        return new EndpointRequest(HttpMethod.Post, upstream, endpoint, "/envoy.service.auth.v3.Authorization/Check")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { TE = { new("trailers") } },
            Content = new ByteArrayContent(content) { Headers = { ContentType = new("application/grpc") } },
        };
    }

    public async Task<bool> ApplyDecisionAsync(
        Exchange exchange, AuthServer server, string login, HttpResponseMessage response, ResponseMeter meter,
        CancellationToken cancellationToken)
    {
        var context = exchange.Context;
        var body = await meter.ReadBodyAsync(response, IAuthProtocol.MaxBodyBytes, cancellationToken);
        var content = body.Span;
        if (response.StatusCode != HttpStatusCode.OK
            || !response.TrailingHeaders.TryGetValues("grpc-status", out var status) || status.First() != "0"
            || content.Length < PrefixLength || content[0] != 0
            || BinaryPrimitives.ReadInt32BigEndian(content[1..]) != content.Length - PrefixLength)
            throw new IOException("The authorization server returned an error or an invalid gRPC response.");
        var verdict = CheckResponse.Parse(content[PrefixLength..]);
        meter.Charge((verdict.HeaderBytes * sizeof(char)) + verdict.Body.Length);
        if (!verdict.IsAllowed)
        {
            exchange.Transfer.OnBlocked();
            var cookies = verdict.Headers
                .Where(header => header.Name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase))
                .Select(header => header.Value);
            if (exchange.Authentication!.TryLimitRejection(exchange)
                || SignInRedirect.TrySend(exchange, server, verdict.Status, cookies))
                return false;
            context.Response.StatusCode = verdict.Status;
            foreach (var header in verdict.Headers.Where(header => HeaderRules.IsAccessibleToAuthServer(header.Name)))
                context.Response.Headers.Append(header.Name, header.Value);
            if (exchange.HasErrorPage || !ContentRules.AllowsBody(verdict.Status))
                return false;
            exchange.HasResponseBody = true;
            exchange.Transfer.ResponseBytes += verdict.Body.Length;
            await context.Response.BodyWriter.WriteAsync(verdict.Body, cancellationToken);
            return false;
        }

        var headers = context.Request.Headers;
        foreach (var name in verdict.RemovedHeaders.Where(HeaderRules.IsAccessibleToAuthServer))
            headers.Remove(name);
        foreach (var (name, value, isAppended) in verdict.Headers.Where(
            option => HeaderRules.IsAccessibleToAuthServer(option.Name)))
            headers[name] = isAppended && headers[name].Count > 0 ? $"{headers[name]},{value}" : value;
        foreach (var (name, value, _) in verdict.ResponseHeaders.Where(
            option => HeaderRules.IsAccessibleToAuthServer(option.Name)))
            HeaderRules.AddToResponse(context, name, [value]);
        var users =
            from name in HttpAuth.UserHeaders
            from header in verdict.Headers
            where header.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && header.Value.Length > 0
            select header.Value;
        exchange.Authentication!.AddUser(login, users.FirstOrDefault());
        return true;
    }
}
