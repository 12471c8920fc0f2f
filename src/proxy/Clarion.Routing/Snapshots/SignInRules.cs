using System.Text.Json.Serialization;
using Clarion.Api.Policies;

namespace Clarion.Routing.Snapshots;

/// <summary>An OpenID Connect provider with its client.</summary>
/// <remarks>
/// A provider is a separate <see cref="ProxyPolicy"/>, which precedes the other policies of its level. The provider of
/// a <see cref="SignInRule"/> is therefore the last one before it (<see cref="BoundSignIn"/>).
/// </remarks>
/// <param name="Issuer">The HTTPS URL of the provider.</param>
/// <param name="Scope">The value of the parameter <c>scope</c>.</param>
public sealed record IdentityProviderRule(
    string Issuer, string ClientId, string ClientSecret, string Scope, TimeSpan SessionDuration)
{
    /// <summary>The kind in the key of a provider's policy, which is NAMESPACE/NAME (IdentityProvider).</summary>
    public const string Kind = "IdentityProvider";

    /// <summary>
    /// The replacement for an invalid provider. Without it, the sites would admit the users of a provider further up.
    /// </summary>
    public static IdentityProviderRule Unusable { get; } = new("", "", "", "", TimeSpan.Zero);

    /// <summary>The redirect URI for all sites, or null if each site uses <see cref="SignInPaths.Callback"/>.</summary>
    public string? RedirectUrl { get; init; }

    /// <summary>The trusted CA certificates in PEM format, or null for the system trust store.</summary>
    public string? CaCertificates { get; init; }

    /// <summary>The ranges in which the provider's endpoints may have private addresses, or null for none.</summary>
    public IReadOnlyList<Prefix>? PrivateRanges { get; init; }

    /// <summary>Whether an email address counts as verified without the claim <c>email_verified</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TrustsEmail { get; init; }

    /// <summary>The lowercase domain whose hosts share one session, or null if each host has its own.</summary>
    public string? SessionDomain { get; init; }

    /// <summary>The previous, the current and the next key for cookies and states, in that order.</summary>
    public IReadOnlyList<SessionKey> Keys { get; init => field = value ?? []; } = [];

    public override string ToString() => "***";
}

/// <summary>A secret from which the proxies derive the keys of one provider.</summary>
/// <param name="NotBefore">When the proxies start to encrypt with the key. They decrypt with it at any time.</param>
/// <param name="Secret">32 bytes in Base64.</param>
public sealed record SessionKey(DateTimeOffset NotBefore, string Secret)
{
    public override string ToString() => "***";
}

/// <summary>Requires a user of an identity provider.</summary>
/// <param name="Allow">The entries of which the user must match at least one.</param>
/// <param name="Skip">The clients that need not sign in, or null.</param>
public sealed record SignInRule(IReadOnlyList<AllowedUser> Allow, LoginSkip? Skip = null) : ILoginRule
{
    LoginKind ILoginRule.Kind => LoginKind.SignIn;

    IEnumerable<string> ILoginRule.IdentityHeaders => (ClaimsToHeaders ?? []).Select(claim => claim.Header);

    /// <summary>The claims that are copied to further request headers, or null if there are none.</summary>
    public IReadOnlyList<JwtClaimHeader>? ClaimsToHeaders { get; init; }
}

/// <summary>The clients that skip a login.</summary>
/// <param name="Nodes">
/// The nodes' addresses, which never skip it, because any client can be behind them. While the list is empty, the nodes
/// are unknown, and no client skips the login.
/// </param>
public sealed record LoginSkip(IReadOnlyList<Prefix> Ranges, IReadOnlyList<Prefix> Nodes);

/// <summary>A sign-in with the provider that applies to it.</summary>
/// <param name="Name">The key of the sign-in's policy.</param>
/// <param name="ProviderName">The key of the provider's policy, or null if there is none.</param>
public sealed record BoundSignIn(string Name, SignInRule Rule, string? ProviderName, IdentityProviderRule? Provider)
{
    public bool HasUsableProvider => Provider is { Issuer.Length: > 0 };

    /// <param name="policies">The policies with their keys, from the lowest precedence to the highest.</param>
    public static IEnumerable<BoundSignIn> FindAll(IEnumerable<(string Name, ProxyPolicy Policy)> policies)
    {
        (string? Name, IdentityProviderRule? Rule) provider = default;
        foreach (var (name, policy) in policies)
        {
            if (policy.IdentityProvider is not null)
                provider = (name, policy.IdentityProvider);
            if (policy.SignIn is { } signIn)
                yield return new BoundSignIn(name, signIn, provider.Name, provider.Rule);
        }
    }
}

/// <summary>The paths that the proxy serves itself on every host with a sign-in.</summary>
public static class SignInPaths
{
    public const string Prefix = "/.clarion/";

    public const string Callback = Prefix + "callback";

    public const string SignIn = Prefix + "signin";

    public const string SignOut = Prefix + "signout";
}
