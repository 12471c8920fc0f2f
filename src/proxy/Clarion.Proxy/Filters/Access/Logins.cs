using Clarion.Proxy.Filters.Access.BasicAuth;
using Clarion.Proxy.Filters.Access.ExternalAuth;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Proxy.Filters.Access.SignIn;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Lists the kinds of login, and creates their filters.</summary>
internal static class Logins
{
    /// <summary>The kinds in the order in which a request passes them.</summary>
    private static readonly ILogin[] All =
        [new BasicAuthLogin(), new JwtLogin(), new SignInLogin(), new ExternalLogin()];

    public static ILogin Get(BoundLogin login) => All.First(kind => kind.Kind == login.Rule.Kind);

    /// <summary>Returns the logins of some policies in the order in which a request passes them.</summary>
    public static IEnumerable<BoundLogin> Sort(IEnumerable<BoundLogin> logins) =>
        logins.OrderBy(login => Array.IndexOf(All, Get(login)));

    /// <param name="beforeServers">The filter that must precede the queries to other servers, or null.</param>
    public static IFilter?[] CreateFilters(EffectivePolicy policy, LoginContext context, IFilter? beforeServers) =>
    [
        .. All.Where(kind => !kind.IsRemote).SelectMany(kind => kind.CreateFilters(policy, context)),
        beforeServers,
        .. All.Where(kind => kind.IsRemote).SelectMany(kind => kind.CreateFilters(policy, context)),
    ];
}
