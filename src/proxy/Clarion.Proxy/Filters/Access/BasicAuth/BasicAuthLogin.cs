using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>The login with a password.</summary>
internal sealed class BasicAuthLogin : ILogin
{
    public LoginKind Kind => LoginKind.BasicAuth;

    public LoginPrompt Prompt => LoginPrompt.Dialog;

    public IEnumerable<IFilter?> CreateFilters(EffectivePolicy policy, LoginContext context) =>
        [BasicAuthFilter.Create(policy, context.State, context.Admission)];

    public bool HasCredentials(Exchange exchange, BoundLogin login, LoginContext context) =>
        AuthHeaders.HasScheme(exchange.Headers, BasicAuthFilter.Scheme);

    public string CreateChallenge(BoundLogin login) => BasicAuthFilter.CreateChallenge((BasicAuthRule)login.Rule);

    /// <remarks>A backend can take the user's name from the header.</remarks>
    public void RemoveUnverified(Exchange exchange, BoundLogin login)
    {
        var authentication = exchange.Authentication!;
        if (authentication.BasicAuthUser is null && AuthHeaders.HasScheme(exchange.Headers, BasicAuthFilter.Scheme)
            && !authentication.TrustedHeaders.Contains("Authorization"))
            exchange.Headers.Remove("Authorization");
    }

    public string? FindHeaderOwner(BoundLogin login, string header) => null;

    public bool IsStillAccepted(Authentication? verified, BoundLogin required, List<BoundLogin> passed)
    {
        if (verified?.BasicAuthUser is not { } user)
            return passed.Count > 0;
        return FindHash(required, user) is { } hash && passed.Exists(login => FindHash(login, user) == hash);
    }

    private static string? FindHash(BoundLogin login, string user) =>
        ((BasicAuthRule)login.Rule).Users.GetValueOrDefault(user);
}
