using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>The login with a session of an identity provider.</summary>
internal sealed class SignInLogin : ILogin
{
    public LoginKind Kind => LoginKind.SignIn;

    public LoginPrompt Prompt => LoginPrompt.Page;

    public IEnumerable<IFilter?> CreateFilters(EffectivePolicy policy, LoginContext context) =>
        SignInFilter.Create(context.Route, policy, context.State.Providers, context.Cors, context.Admission);

    /// <remarks>A browser sends its cookies unasked, so a session that gives no access counts as none.</remarks>
    public bool HasCredentials(Exchange exchange, BoundLogin login, LoginContext context) =>
        exchange.Context.Request.IsHttps
        && context.State.Providers.Find(login.SignIn!.ProviderName!)?.FindSession(exchange) is { } session
        && session.Claims.Matches(login.SignIn.Rule.Allow);

    public string? FindHeaderOwner(BoundLogin login, string header) =>
        HeaderName.Get(header).IsSignInIdentity
        || login.Rule.IdentityHeaders.Contains(header, CanonicalHeaderName.Comparer)
            ? login.SignIn!.ProviderName
            : null;

    public bool IsStillAccepted(Authentication? verified, BoundLogin required, List<BoundLogin> passed)
    {
        var signIn = required.SignIn!;
        if (Array.Find(verified?.Sessions ?? [], entry => entry.ProviderName == signIn.ProviderName) is not { } session)
            return passed.Exists(login => login.SignIn!.ProviderName == signIn.ProviderName);
        var before = session.Provider;
        var now = signIn.Provider!;
        return before.Issuer == now.Issuer && before.ClientId == now.ClientId && before.ClientSecret == now.ClientSecret
            && (now.TrustsEmail || !before.TrustsEmail) && session.Claims.Matches(signIn.Rule.Allow);
    }
}
