using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Views;

/// <summary>Collects <see cref="ServedView.Logins"/>, so that the lists of a class are sent only once.</summary>
/// <param name="policies">The NAMESPACE/NAME of each TrafficPolicy.</param>
internal sealed class LoginIndex(HashSet<string> policies)
{
    private readonly Dictionary<(string Policy, string Kind, string? Provider), int> indexes = [];
    private readonly Dictionary<string, int> groups = [];

    public List<ServedLogin> Logins { get; } = [];

    /// <summary>Adds the logins of a rule, and returns their indexes.</summary>
    public List<int> Add(EffectivePolicy effective) =>
    [
        .. effective.Logins.Where(login => login is not { Rule: { Allow: null, Skip: null }, Group: null })
            .OrderBy(login => login.SignIn is not null).Select(Add),
    ];

    private int Add(BoundLogin login)
    {
        var (policy, rule) = login;
        var signIn = login.SignIn;
        var key = (policy, rule.Kind.Term, signIn?.ProviderName);
        if (indexes.TryAdd(key, Logins.Count))
        {
            if (login.Group is { } group)
                groups.TryAdd(group, groups.Count);
            var users = rule.Allow?.Select(entry => entry.ToString()).ToList();
            var ranges = rule.Skip?.Ranges.Select(range => range.ToString()).ToList();
            Logins.Add(new ServedLogin(rule.Kind.Term, users, ranges)
            {
                Policy = policies.Contains(policy) ? new QualifiedName(policy).ToObjectId("TrafficPolicy") : default,
                Provider = signIn?.ProviderName is { } name
                    ? new QualifiedName(name).ToObjectId("TrafficPolicy")
                    : default,
                Group = login.Group is null ? null : groups.GetValueOrDefault(login.Group),
                Issuer = signIn?.Provider?.Issuer,
                RedirectHost = signIn?.Provider?.RedirectUrl is { } url ? new Uri(url).Host : null,
            });
        }

        return indexes[key];
    }
}
