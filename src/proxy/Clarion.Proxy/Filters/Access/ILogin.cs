using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>One kind of login. It has no state, and <see cref="Logins"/> lists the implementations.</summary>
internal interface ILogin
{
    LoginKind Kind { get; }

    /// <summary>Whether another server makes the decision.</summary>
    bool IsRemote => false;

    /// <summary>How a browser lets its user log in.</summary>
    LoginPrompt Prompt => LoginPrompt.None;

    /// <summary>
    /// Creates the check for all logins of this kind in some policies. The filters either record the verified user in
    /// <see cref="Authentication"/> and continue, or send the challenge or the refusal.
    /// </summary>
    IEnumerable<IFilter?> CreateFilters(EffectivePolicy policy, LoginContext context);

    /// <summary>Returns whether a request has credentials that this login, and no alternative, must judge.</summary>
    bool HasCredentials(Exchange exchange, BoundLogin login, LoginContext context);

    /// <summary>Returns the <c>WWW-Authenticate</c> value that requests credentials, or null.</summary>
    string? CreateChallenge(BoundLogin login) => null;

    /// <summary>Removes the credentials and identity headers that a login has not verified for a request.</summary>
    void RemoveUnverified(Exchange exchange, BoundLogin login)
    {
        foreach (var name in login.Rule.IdentityHeaders.Where(HeaderRules.IsAccessibleToAuthServer))
        {
            if (!exchange.Authentication!.TrustedHeaders.Contains(name))
                exchange.Headers.Remove(name);
        }
    }

    /// <summary>Returns the key of the policy whose users a header names, or null if a login cannot set it.</summary>
    string? FindHeaderOwner(BoundLogin login, string header);

    /// <summary>
    /// Returns whether a login of a new snapshot accepts what was verified for a request in flight. A request that is
    /// still waiting for that check is accepted, because it is reviewed again before it is forwarded.
    /// </summary>
    /// <param name="passed">The logins of this kind that the request had to pass.</param>
    bool IsStillAccepted(Authentication? verified, BoundLogin required, List<BoundLogin> passed);
}

/// <summary>The ways in which a browser asks its user for credentials.</summary>
internal enum LoginPrompt
{
    None,

    /// <summary>The browser's own dialog, which a challenge opens.</summary>
    Dialog,

    /// <summary>A page to which the login's filter redirects.</summary>
    Page,
}

/// <summary>The route and the services with which the filters of logins are created.</summary>
/// <param name="Cors">The rule's CORS filter, or null.</param>
internal sealed record LoginContext(
    RequestRoute Route, AccessState State, CorsFilter? Cors, RequestAdmission Admission);
