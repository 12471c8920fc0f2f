namespace Clarion.Routing.Snapshots;

/// <summary>A login with its policy.</summary>
/// <param name="Name">The key of the policy.</param>
public sealed record BoundLogin(string Name, ILoginRule Rule)
{
    /// <inheritdoc cref="ProxyPolicy.LoginGroup"/>
    public string? Group { get; private init; }

    /// <summary>The sign-in with its provider, or null for the other kinds.</summary>
    public BoundSignIn? SignIn { get; private init; }

    /// <param name="policies">The policies with their keys, from the lowest precedence to the highest.</param>
    public static List<BoundLogin> FindAll(IReadOnlyCollection<(string Name, ProxyPolicy Policy)> policies)
    {
        ArgumentNullException.ThrowIfNull(policies);
        var logins = new List<BoundLogin>();
        using var signIns = BoundSignIn.FindAll(policies).GetEnumerator();
        foreach (var (name, policy) in policies)
        {
            foreach (var rule in policy.GetLogins())
            {
                var signIn = rule is SignInRule && signIns.MoveNext() ? signIns.Current : null;
                logins.Add(new BoundLogin(name, rule) { Group = policy.LoginGroup, SignIn = signIn });
            }
        }

        return logins;
    }

    /// <summary>Returns the requirements of some logins. A request needs one login of each requirement.</summary>
    public static IEnumerable<BoundLogin[]> GetRequirements(IReadOnlyCollection<BoundLogin> logins) =>
        logins.Where(login => login.Group is null).Select(login => new[] { login }).Concat(GetGroups(logins));

    /// <summary>Returns the members of each <see cref="Group"/>.</summary>
    public static IEnumerable<BoundLogin[]> GetGroups(IEnumerable<BoundLogin> logins) =>
        logins.Where(login => login.Group is not null).GroupBy(login => login.Group).Select(group => group.ToArray());
}
