using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>The login with the authorization server of a policy.</summary>
internal sealed class ExternalLogin : ILogin
{
    public LoginKind Kind => LoginKind.ExternalAuth;

    public bool IsRemote => true;

    public IEnumerable<IFilter?> CreateFilters(EffectivePolicy policy, LoginContext context) =>
        [ExternalAuthFilter.Create(policy, context.Admission)];

    public bool HasCredentials(Exchange exchange, BoundLogin login, LoginContext context) => false;

    public void RemoveUnverified(Exchange exchange, BoundLogin login)
    {
        var authentication = exchange.Authentication!;
        if (authentication.HasBypassed(login))
        {
            HttpAuth.RemoveSpoofedHeaders(
                exchange.Headers, (AuthServer)login.Rule, authentication.TrustedHeaders, isSkipped: true);
        }
    }

    public string? FindHeaderOwner(BoundLogin login, string header) =>
        HttpAuth.CanSet((AuthServer)login.Rule, header) ? login.Name : null;

    public bool IsStillAccepted(Authentication? verified, BoundLogin required, List<BoundLogin> passed) =>
        Protection.CreateForServers(passed.Select(GetServer))
            .Covers(Protection.CreateForServers([GetServer(required)]));

    /// <summary>The skipped ranges are left out, because they do not affect a client that a server allows.</summary>
    private static AuthServer GetServer(BoundLogin login)
    {
        var server = (AuthServer)login.Rule;
        return server.Skip is null ? server : server with { Skip = null };
    }
}
