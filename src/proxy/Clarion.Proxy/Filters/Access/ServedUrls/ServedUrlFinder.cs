using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Api.Gateways;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Tls;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.ServedUrls;

/// <summary>
/// Finds the backend for the URL of an identity provider or a key set that the proxy itself serves. The rules are those
/// of <c>auth-url</c>, and the host must also have a certificate that the policy trusts. Otherwise an Ingress for the
/// name of a public provider would receive the client secret, and could supply the keys.
/// </summary>
/// <param name="ns">The namespace of the policy.</param>
/// <param name="mayUseAnyAddress">Whether the policy could also reach every Service by its address.</param>
/// <param name="caCertificates">The trusted CAs in PEM format, or null for the system trust store.</param>
internal sealed class ServedUrlFinder(string ns, bool mayUseAnyAddress, string? caCertificates)
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>Returns the backend, a clause with the obstacle, or neither if no rule names the host.</summary>
    /// <remarks>It verifies certificates, so the loop must not call this method.</remarks>
    public (ServedUrl? Served, string? Obstacle) Find(ServedSnapshot snapshot, HttpMethod method, Uri url)
    {
        string? firstObstacle = null;
        var request = new CanonicalRequest(method.Method, url.IdnHost, url.PathAndQuery);
        foreach (var (proxyPort, isUdp) in snapshot.ProxyPorts.Order())
        {
            var (port, table) = snapshot.FindPort(proxyPort, isUdp)!.Value;
            if (port.Protocol != PortProtocol.Tls || port.Port != url.Port
                || table.FindListener(request.Host) is not { Streams: null } listener)
                continue;
            var (served, obstacle) = Find(new RequestRoute(snapshot, port, table, listener), request, url);
            if (served is not null)
                return (served, null);
            firstObstacle ??= obstacle;
        }

        return (null, firstObstacle);
    }

    /// <summary>The request bypasses the rule's filters, so none may decide the result.</summary>
    private static string? FindFilterObstacle(RequestRoute route, EffectivePolicy policy, WeightedBackend backend)
    {
        var protection = Protection.Create(route.Snapshot.Policies, route.Port, route.Listener, route.Rule!)
            .And(route.Hidden?.Protection ?? Protection.Open);
        if (protection.IsClosed)
            return "its rule rejects all requests";
        if (protection.RequiresIdentity)
            return "its rule has a login";
        var hasOtherChanges = policy.Policies.Any(entry =>
                entry.Policy is { RegexRedirect: not null } or { RequestHeaders: not null, HasHeaderVariables: true })
            || route.Rule!.Filters.Concat(backend.Filters)
                .Any(filter => filter is not { RequestRedirect: null, UrlRewrite: null });
        return hasOtherChanges ? "its rule has a redirect, a URLRewrite filter or headers with variables" : null;
    }

    /// <returns>The path and query for the backend, or null if the rewrite fails.</returns>
    private static string? GetTarget(EffectivePolicy policy, Uri url, MatchMeter meter)
    {
        if (policy.Find(entry => entry.RegexRewrite) is not { } rewrite)
            return url.PathAndQuery;
        return RegexSubstitution.Get(rewrite)?.Apply(url.PathAndQuery, url.Scheme, url.IdnHost, meter) switch
        {
            { Status: SubstitutionStatus.Replaced } result => result.Text,
            { Status: SubstitutionStatus.NoMatch } => url.PathAndQuery,
            _ => null,
        };
    }

    private (ServedUrl? Served, string? Obstacle) Find(RequestRoute route, CanonicalRequest request, Uri url)
    {
        var host = request.Host.ToString();
        var meter = new MatchMeter(MatchMeter.MaxRequestSteps);
        var selection = route.Table.Select(request, route.Snapshot.Policies, meter);
        if (selection.Rule is not { } rule)
            return default;
        route = route with { Rule = rule, Hidden = selection.Hidden };
        var backend = WeightedPicker.Choose(rule.Backends);
        var isListed = backend?.Name?.Service is { IsEmpty: false } service
            && route.Port.AuthServices?.Contains($"{service.Namespace}/{service.Name}") == true;

        // A wildcard also matches the names of other servers.
        if (!isListed && route.Listener.Hostname != host && !rule.Hostnames.Contains(host))
            return default;
        if (!isListed && !MayUse(route.Port.Tenancy ?? Tenancy.Off, host))
        {
            return (null, $"the host is not reserved for namespace {ns}, and the Helm value ingress.authServices does "
                + "not list its Service");
        }

        if (!route.Snapshot.GetUsableCertificates(route.Port, route.Listener).Exists(entry => IsTrusted(entry, host)))
            return (null, "the policy does not trust its certificate. Correct the certificate or caCertificateRef");
        if (backend?.Name is null)
            return (null, "its rule has no usable backend");
        var policy = route.GetPolicy();
        if (FindFilterObstacle(route, policy, backend) is { } obstacle)
            return (null, obstacle);
        if (selection is not { Spelling: SafeSpelling.Client, Rewritten: null, ForBackend: null }
            || GetTarget(policy, url, meter) is not { } target)
            return (null, "its path is ambiguous, or a snippet rewrites it");
        if (route.Snapshot.GetEndpoints(backend.Name) is { Dns: null, Endpoints: [] })
            return (null, $"backend {backend.Name} has no ready endpoints");
        HttpHeaderFilter?[] headerChanges =
        [
            .. policy.Policies.Select(entry => entry.Policy.RequestHeaders),
            .. rule.Filters.Concat(backend.Filters).Select(filter => filter.RequestHeaderModifier),
        ];
        return (new ServedUrl(route, backend, target, headerChanges), null);
    }

    private bool MayUse(Tenancy tenancy, string host) =>
        !tenancy.IsClaimableByOthers(ns, host) && (mayUseAnyAddress || tenancy.Allows(ns, host));

    private bool IsTrusted(ServedCertificate certificate, string host)
    {
        using var chain = new X509Chain { ChainPolicy = TrustedCas.CreateChainPolicy(caCertificates) };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        chain.ChainPolicy.ExtraStore.AddRange(certificate.Chain.Skip(1).ToArray());
        return certificate.Chain[0].MatchesHostname(host) && chain.Build(certificate.Chain[0]);
    }
}

/// <summary>The backend that serves a URL.</summary>
/// <param name="Target">The path and query that the backend receives.</param>
/// <param name="HeaderChanges">The rule's changes to the request headers, in their order.</param>
internal sealed record ServedUrl(
    RequestRoute Route, WeightedBackend Backend, string Target, HttpHeaderFilter?[] HeaderChanges);
