using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Views;

/// <summary>Collects <see cref="ServedView.Logins"/>, so that the lists of a class are sent only once.</summary>
/// <param name="policies">The NAMESPACE/NAME of each TrafficPolicy.</param>
internal sealed class LoginIndex(HashSet<string> policies)
{
    private readonly Dictionary<(string Policy, string Kind, string? Provider), int> indexes = [];

    public List<ServedLogin> Logins { get; } = [];

    /// <summary>Adds the logins of a rule, and returns their indexes.</summary>
    public List<int> Add(EffectivePolicy effective)
    {
        var result = new List<int>();
        foreach (var (name, policy) in effective.Policies)
        {
            if (policy.BasicAuth?.Skip is { } passwordSkip)
                result.Add(Add(name, "Basic authentication", allow: null, passwordSkip));
            if (policy.Jwt?.Allow is { } allow)
                result.Add(Add(name, "JWT", allow, skip: null));
            if (policy.ExternalAuth?.Skip is { } serverSkip)
                result.Add(Add(name, "external authorization", allow: null, serverSkip));
        }

        foreach (var signIn in effective.SignIns)
            result.Add(Add(signIn.Name, "sign-in", signIn.Rule.Allow, signIn.Rule.Skip, signIn));
        return result;
    }

    private int Add(
        string policy, string kind, IReadOnlyList<AllowedUser>? allow, LoginSkip? skip, BoundSignIn? signIn = null)
    {
        var key = (policy, kind, signIn?.ProviderName);
        if (indexes.TryAdd(key, Logins.Count))
        {
            var users = allow?.Select(entry => entry.ToString()).ToList();
            Logins.Add(new ServedLogin(kind, users, skip?.Ranges.Select(range => range.ToString()).ToList())
            {
                Policy = policies.Contains(policy) ? new QualifiedName(policy).ToObjectId("TrafficPolicy") : default,
                Provider = signIn?.ProviderName is { } name
                    ? new QualifiedName(name).ToObjectId("TrafficPolicy")
                    : default,
                Issuer = signIn?.Provider?.Issuer,
                RedirectHost = signIn?.Provider?.RedirectUrl is { } url ? new Uri(url).Host : null,
            });
        }

        return indexes[key];
    }
}
