using Clarion.Api.Policies;

namespace Clarion.Routing.Snapshots;

/// <summary>The settings that all kinds of login share. <see cref="ProxyPolicy.GetLogins"/> lists the kinds.</summary>
public interface ILoginRule
{
    LoginKind Kind { get; }

    /// <summary>The clients that skip the login, or null.</summary>
    LoginSkip? Skip => null;

    /// <summary>The entries of which a user must match at least one, or null if the login admits all users.</summary>
    IReadOnlyList<AllowedUser>? Allow => null;

    /// <summary>The request headers that the settings name for the verified identity.</summary>
    IEnumerable<string> IdentityHeaders => [];
}

/// <summary>A kind of login.</summary>
/// <param name="Field">The field of a TrafficPolicy.</param>
/// <param name="Term">The term in messages and tables.</param>
public sealed record LoginKind(string Field, string Term)
{
    public static LoginKind BasicAuth { get; } = new("basicAuth", "Basic authentication");

    public static LoginKind Jwt { get; } = new("jwt", "JWT");

    public static LoginKind SignIn { get; } = new("signIn", "sign-in");

    public static LoginKind ExternalAuth { get; } = new("externalAuth", "external authorization");
}
