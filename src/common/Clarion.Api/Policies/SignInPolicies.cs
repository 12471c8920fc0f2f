using System.Text.Json.Serialization;
using Clarion.Api.Schema;

namespace Clarion.Api.Policies;

/// <summary>An OpenID Connect provider and the client that is registered with it.</summary>
/// <param name="Issuer">The provider's HTTPS URL, exactly as its discovery document states it.</param>
/// <param name="ClientRef">A Secret with the keys client-id and client-secret.</param>
/// <param name="RedirectUrl">
/// The redirect URI for all sites, on a host that serves no application. By default, each site needs the redirect URI
/// https://HOST/.clarion/callback.
/// </param>
/// <param name="Scopes">The scopes to request in addition to openid. Defaults to email and profile.</param>
/// <param name="CaCertificateRef">
/// The ConfigMap entry with the CA certificates of the provider. By default, the public CAs are trusted.
/// </param>
/// <param name="SessionDuration">How long a user stays signed in, from 1m to 720h. Defaults to 8h.</param>
/// <param name="TrustEmail">
/// Treats every email address of the provider as verified. Set it only if users cannot choose their own address.
/// </param>
/// <param name="SessionDomain">
/// A domain whose sites share one session cookie. Every other server in the domain can steal the sessions. By default,
/// each host has its own cookie.
/// </param>
public sealed record IdentityProviderPolicy(
    [property: Required, Length(1, 1_024), Rule(1, PolicyRules.HttpsUrl, PolicyRules.HttpsUrlMessage)]
    string Issuer = "",
    [property: Required] PolicySecretReference? ClientRef = null,
    [property: JsonPropertyName("redirectURL"), Length(1, 1_024)]
    [property: Rule(1, PolicyRules.HttpsUrl, PolicyRules.HttpsUrlMessage)]
    string? RedirectUrl = null,
    [property: Items(0, 32, MaxItemLength = 256)] IReadOnlyList<string>? Scopes = null,
    PolicyConfigMapReference? CaCertificateRef = null,
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)]
    string? SessionDuration = null,
    bool? TrustEmail = null,
    [property: Length(1, 253)] string? SessionDomain = null);

/// <summary>The settings for signing in with an identity provider.</summary>
/// <param name="Allow">The users who have access. A user must match at least one entry.</param>
/// <param name="SkipSourceRanges">The CIDRs of the clients that need not sign in.</param>
/// <param name="ClaimsToHeaders">The claims that are copied to further request headers.</param>
public sealed record SignInPolicy(
    [property: Required, Items(1, AllowedUser.MaxEntries)] IReadOnlyList<AllowedUser>? Allow = null,
    [property: Items(1, 1_024, MaxItemLength = 49), Rule(1, PolicyRules.Cidr, PolicyRules.CidrMessage)]
    IReadOnlyList<string>? SkipSourceRanges = null,
    [property: Items(1, 16)] IReadOnlyList<JwtClaimToHeader>? ClaimsToHeaders = null);

/// <summary>A condition that admits a user.</summary>
/// <param name="Group">A value of the claim groups.</param>
/// <param name="Email">An email address that the provider has verified.</param>
/// <param name="EmailDomain">The domain of a verified email address. Its subdomains do not match.</param>
/// <param name="Claim">The name of a claim, or a path such as realm_access.roles.</param>
/// <param name="Value">The value that the claim must have or contain. The claim scope is split at spaces.</param>
/// <param name="AnyUser">Admits every user of the provider. With a public provider, that is everyone.</param>
[Rule(1, "[has(self.group), has(self.email), has(self.emailDomain), has(self.claim), has(self.anyUser)]"
    + ".exists_one(isSet, isSet)", "must have exactly one of group, email, emailDomain, claim and anyUser")]
[Rule(2, "has(self.claim) == has(self.value)", "claim and value must be set together")]
[Rule(3, "!has(self.anyUser) || self.anyUser", "anyUser must be true")]
public sealed record AllowedUser(
    [property: Length(1, 1_024)] string? Group = null,
    [property: Length(1, 320)] string? Email = null,
    [property: Length(1, 253)] string? EmailDomain = null,
    [property: Length(1, 256)] string? Claim = null,
    [property: Length(1, 1_024)] string? Value = null,
    bool? AnyUser = null)
{
    /// <summary>The limit on the entries of one list, which the proxy scans for each request.</summary>
    public const int MaxEntries = 256;

    /// <summary>Formats the entry as in the annotation <c>clarion-lb.dev/signin</c>.</summary>
    public override string ToString() => this switch
    {
        { Group: not null } => $"group:{Group}",
        { Email: not null } => $"email:{Email}",
        { EmailDomain: not null } => $"emailDomain:{EmailDomain}",
        { Claim: not null } => $"claim:{Claim}={Value}",
        _ => "anyUser",
    };
}
