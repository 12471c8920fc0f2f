using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>The login with a password.</summary>
internal sealed class BasicAuthLogin : ILogin
{
    public LoginKind Kind => LoginKind.BasicAuth;

    public IEnumerable<IFilter?> CreateFilters(EffectivePolicy policy, LoginContext context) =>
        [BasicAuthFilter.Create(policy, context.State, context.Admission)];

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
