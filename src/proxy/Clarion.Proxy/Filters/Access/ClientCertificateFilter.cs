using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Tls;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Enforces the requirements for client certificates that end in an HTTP response instead of a failed handshake, and
/// determines which headers describe the certificate to backends.
/// </summary>
/// <remarks>
/// The ports of an IngressClass share their listeners, so a listener that validates clients can also receive cleartext
/// requests. Such a request has no certificate.
/// </remarks>
internal sealed class ClientCertificateFilter(GatewayListener listener) : IFilter
{
    public static ClientCertificateFilter? Create(FilterScope scope)
    {
        var validation = scope.Listener.ClientValidation;
        var isEnforcedByHandshake = scope.Port.Protocol == PortProtocol.Tls && validation?.Options is null;
        var checksRequests = validation is not null && !isEnforcedByHandshake;
        return checksRequests || scope.Listener.Tls?.ForwardsClientCertificate == false
            ? new ClientCertificateFilter(scope.Listener)
            : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var headers = exchange.Context.Request.Headers;
        if (listener.Tls?.ForwardsClientCertificate == false)
            headers.Remove(ForwardedHeaders.ClientCertificateHeader);
        var handshake = exchange.Downstream.Connection.Grant?.Handshake;
        var isChallenge = handshake is null && AcmeChallenges.IsRoutedToSolver(exchange);
        if (listener.ClientValidation is not { } validation || isChallenge)
            return next.RunAsync(exchange);

        var options = validation.Options;
        var isAccepted = handshake?.IsAcceptedBy(validation)
            ?? (validation.AllowsInsecureFallback || options is { AllowsMissingCertificate: true });
        if (!isAccepted && options?.ErrorPageUrl is { } url)
        {
            exchange.Context.Response.Headers.Location = url;
            return exchange.RejectAsync(StatusCodes.Status302Found, LocalReplyReason.ClientCertificateRejected);
        }

        var hasAllowedSubject = options?.SubjectPattern is null || handshake?.Identity?.IsAllowedBy(options) == true;
        if (!isAccepted || !hasAllowedSubject)
            return exchange.RejectAsync(StatusCodes.Status403Forbidden, LocalReplyReason.ClientCertificateRejected);
        if (options is { Headers: not SslClientHeaders.None })
            SetHeaders(headers, handshake?.Identity, options.Headers);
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
