namespace Clarion.Routing.Snapshots;

/// <summary>A login with its policy.</summary>
/// <param name="Name">The key of the policy.</param>
public sealed record BoundLogin(string Name, ILoginRule Rule)
{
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
                logins.Add(new BoundLogin(name, rule) { SignIn = signIn });
            }
        }

        return logins;
    }
}
