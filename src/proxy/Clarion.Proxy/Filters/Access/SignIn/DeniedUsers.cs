using Clarion.Api.Policies;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Explains to the user and to the operator why a session does not match an allow list.</summary>
internal static class DeniedUsers
{
    public static Task SendAsync(Exchange exchange, UserSession session, IReadOnlyList<AllowedUser> allow)
    {
        var (hint, cause) = FindCause(session, allow);
        var user = session.Claims.DisplayName;
        exchange.BeginAuthentication().DeniedUser = DeniedUser.Create(user, allow, cause);
        return SignInPages.SendNotAllowedAsync(exchange, user, hint);
    }

    /// <summary>Returns the claims that an allow list reads and for which a session has no value.</summary>
    public static List<string> FindMissingClaims(UserSession session, IReadOnlyList<AllowedUser> allow) =>
        [.. UserClaims.GetNames(allow).Where(name => session.Claims.FindFirst(name) is null)];

    /// <returns>The sentences for the user and for the operator. Each is empty or starts with a space.</returns>
    private static (string Hint, string Cause) FindCause(UserSession session, IReadOnlyList<AllowedUser> allow)
    {
        var missing = FindMissingClaims(session, allow);
        if (session.HasUnverifiedEmail && missing.Contains(UserClaims.Email))
        {
            return (
                " Its email address is not verified by the identity provider.",
                " The email address is not verified. If users cannot choose their address, set "
                + "identityProvider.trustEmail.");
        }

        return (
            missing.Contains(UserClaims.Groups) ? " The identity provider has reported no groups for it." : "",
            missing is [var name, ..] ? $" The provider sent no claim {name}. Check identityProvider.scopes." : "");
    }
}
