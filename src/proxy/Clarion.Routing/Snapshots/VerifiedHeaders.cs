namespace Clarion.Routing.Snapshots;

/// <summary>Lists the request headers that a backend can trust because of a login.</summary>
internal static class VerifiedHeaders
{
    private const string Password = "Authorization: Basic";
    private const string Token = "Authorization: Bearer";

    /// <summary>Returns keys for the headers that a login checks, replaces or removes, to compare logins.</summary>
    public static IEnumerable<string> GetKeys(BoundLogin login) => login.Rule switch
    {
        AuthServer server => GetKeys(server),

        // A request has one Authorization header, so a required login also refuses the credentials of the other scheme.
        BasicAuthRule or JwtRule when login.Group is null => [Password, Token, .. login.Rule.IdentityHeaders],
        BasicAuthRule => [Password],
        JwtRule => [Token, .. login.Rule.IdentityHeaders],
        _ => login.Rule.IdentityHeaders,
    };

    /// <remarks>The keys name the server, because it keeps the client's value of a header that it reads.</remarks>
    public static IEnumerable<string> GetKeys(AuthServer server)
    {
        List<string> names = ["(well-known identity headers)", .. ((ILoginRule)server).IdentityHeaders];
        if (server is { HasFixedPath: true, Settings.Http: null or { AllowedResponseHeaders: null or [] } })
            names.Add("(all returned headers)");
        return names.Select(name => $"{server.Name} {name}");
    }
}
