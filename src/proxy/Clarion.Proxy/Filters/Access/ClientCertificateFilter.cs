using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Tls;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Enforces a listener's requirements for client certificates on each request, and determines which headers describe
/// the certificate to backends.
/// </summary>
/// <remarks>
/// The ports of an IngressClass share their listeners, so a listener that validates clients can also receive cleartext
/// requests. Such a request has no certificate.
/// </remarks>
internal sealed class ClientCertificateFilter(GatewayListener listener) : IFilter
{
    public static ClientCertificateFilter? Create(RequestRoute route) =>
        route.Listener.ClientValidation is null ? null : new ClientCertificateFilter(route.Listener);

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var headers = exchange.Context.Request.Headers;
        if (listener.Tls?.ForwardsClientCertificate == false)
            headers.Remove(ForwardedHeaders.ClientCertificateHeader);
        if (exchange.Route.Port.Protocol != PortProtocol.Tls && AcmeChallenges.IsRoutedToSolver(exchange))
            return next.RunAsync(exchange);

        var validation = listener.ClientValidation!;
        var options = validation.Options;
        var identity = exchange.Routing.ClientIdentity;
        if (!ClientIdentity.IsAccepted(identity, validation) && options?.ErrorPageUrl is { } url)
        {
            exchange.Context.Response.Headers.Location = url;
            exchange.SetLocalReply(Failure.ClientCertificateRejected, StatusCodes.Status302Found);
            return Task.CompletedTask;
        }

        if (!ClientIdentity.IsAllowed(identity, validation))
            return exchange.FailAsync(Failure.ClientCertificateRejected);
        if (options is { Headers: not SslClientHeaders.None })
            SetHeaders(headers, identity, options.Headers);
        return next.RunAsync(exchange);
    }

    /// <summary>Sets the headers of ingress-nginx. The client's own copies have already been removed.</summary>
    private static void SetHeaders(IHeaderDictionary headers, ClientIdentity? identity, SslClientHeaders selection)
    {
        headers["ssl-client-verify"] = identity?.Verification ?? "NONE";
        if (identity is null)
            return;
        headers["ssl-client-subject-dn"] = identity.Subject;
        headers["ssl-client-issuer-dn"] = identity.Issuer;
        if (selection == SslClientHeaders.NamesAndCertificate)
            headers["ssl-client-cert"] = identity.EscapedPem;
    }
}
