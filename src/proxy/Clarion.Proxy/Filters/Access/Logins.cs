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
    public static IFilter?[] CreateFilters(EffectivePolicy policy, LoginContext context, IFilter? beforeServers)
    {
        var required = policy.Logins.Where(login => login.Group is null).Select(login => login.Name).ToHashSet();
        var servers = policy.HasLoginGroups
            ? CreateGroupsAndServers(policy, context)
            : All.Where(kind => kind.IsRemote).SelectMany(kind => kind.CreateFilters(policy, context));
        return
        [
            .. All.Where(kind => !kind.IsRemote)
                .SelectMany(kind => CreateFilters(kind, policy, context, required.Contains)),
            beforeServers,
            .. servers,
        ];
    }

    /// <summary>Creates the filter for a single login of some policies.</summary>
    public static IFilter CreateFilter(BoundLogin login, EffectivePolicy policy, LoginContext context) =>
        CreateFilters(Get(login), policy, context, name => name == login.Name).OfType<IFilter>().Single();

    /// <param name="includes">Selects the policies by their keys.</param>
    private static IEnumerable<IFilter?> CreateFilters(
        ILogin kind, EffectivePolicy policy, LoginContext context, Func<string, bool> includes) =>
        kind.CreateFilters(policy.WithoutLogins((name, rule) => rule.Kind == kind.Kind && !includes(name)), context);

    /// <summary>
    /// A group can have a server. The least specific comes first, so that a tenant's server receives no request that
    /// the class refuses.
    /// </summary>
    private static IEnumerable<IFilter> CreateGroupsAndServers(EffectivePolicy policy, LoginContext context)
    {
        var groups = new Queue<BoundLogin[]>(BoundLogin.GetGroups(policy.Logins));
        foreach (var login in policy.Logins)
        {
            if (login.Group is null && Get(login).IsRemote)
            {
                yield return CreateFilter(login, policy, context);
            }
            else if (groups.TryPeek(out var group) && group[0].Group == login.Group)
            {
                yield return new AnyLoginFilter(groups.Dequeue(), policy, context);
                if (groups.Count == 0)
                    yield return new UnusedLoginFilter(policy);
            }
        }
    }
}
