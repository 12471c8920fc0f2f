using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Applies the parts of a sign-in that concern a whole host, before a rule is selected.</summary>
internal static class SignInHosts
{
    /// <summary>Returns whether the proxy must serve a request itself, with <see cref="SignInStepFilter"/>.</summary>
    public static bool IsStep(Exchange exchange, RouteTable table, ServedSnapshot snapshot, IdentityProviders providers)
    {
        var request = exchange.RoutableRequest;
        var isReservedPath = request.Path is SignInPaths.Callback or SignInPaths.SignIn or SignInPaths.SignOut;
        if (isReservedPath && table.HasSignIn(request.Host, snapshot.Policies))
            return true;
        if (providers.IsEmpty || providers.FindByRedirectHost(request.Host) is not { } owners)
            return false;

        // A script of the same origin could read the codes, so no wildcard may serve any HTTPS page of the host.
        if (table.FindApplication(owners[0].RedirectUrl!.Host) is null)
            return exchange.Context.Request.IsHttps || !AcmeChallenges.IsChallenge(exchange);

        // An application that names the host loses only the path, and no sign-in can complete.
        var path = request.Path.ToString();
        return Array.Exists(owners, provider => provider.RedirectUrl!.AbsolutePath == path);
    }

    /// <summary>
    /// Removes Clarion's cookies, and the client's identity headers on every rule of a host that has a sign-in. No
    /// backend, mirror or authorization server receives them, and no condition of a rule can test the cookies.
    /// </summary>
    public static void RemoveCredentials(Exchange exchange, IdentityProviders providers)
    {
        var headers = exchange.Headers;
        if (headers[HeaderName.Cookie] is { Count: > 0 } cookies && ProxyCookies.RemoveAll(cookies) is var others
            && others != cookies)
        {
            headers[HeaderName.Cookie] = others;
            exchange.ReceivedHeaders.Cookie = others;
        }

        if (providers.ClaimHeaders is { Count: > 0 } claimHeaders && HasAny(headers, claimHeaders))
            RemoveClaimHeaders(exchange);
        if (!HasIdentityHeader(headers)
            || !exchange.Route.Table.HasSignIn(exchange.RoutableRequest.Host, exchange.Route.Snapshot.Policies))
            return;
        foreach (var header in headers.Entries.ToArray().Where(header => header.Name.IsIdentity))
            headers[header.Name] = default;
    }

    public static IReadOnlyList<HostSignIn> FindSignIns(Exchange exchange) =>
        exchange.Route.Table.FindSignIns(exchange.RoutableRequest.Host, exchange.Route.Snapshot.Policies);

    /// <summary>Returns the usable providers of the request's host, each with its sign-ins.</summary>
    public static List<IGrouping<IdentityProvider, HostSignIn>> FindProviders(
        Exchange exchange, IdentityProviders providers) =>
    [
        .. from entry in FindSignIns(exchange)
           let provider = providers.Find(entry.SignIn.ProviderName ?? "")
           where provider is not null
           group entry by provider,
    ];

    private static void RemoveClaimHeaders(Exchange exchange)
    {
        foreach (var claim in FindSignIns(exchange).SelectMany(entry => entry.SignIn.Rule.ClaimsToHeaders ?? []))
        {
            if (HeaderRules.IsAccessibleToAuthServer(claim.Header))
                exchange.Headers.Remove(claim.Header);
        }
    }

    private static bool HasAny(RequestHeaders headers, HashSet<string> names)
    {
        foreach (var header in headers.Entries)
        {
            if (names.Contains(header.Name.Text))
                return true;
        }

        return false;
    }

    private static bool HasIdentityHeader(RequestHeaders headers)
    {
        foreach (var header in headers.Entries)
        {
            if (header.Name.IsIdentity)
                return true;
        }

        return false;
    }
}
