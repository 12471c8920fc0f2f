namespace Clarion.Routing.Snapshots;

/// <summary>Defines who may send a request. Two values are equal if they have the same requirements.</summary>
public sealed class Protection : IEquatable<Protection>
{
    private readonly HashSet<string> identities;
    private readonly HashSet<string> networks;

    private Protection(bool admitsNobody, IEnumerable<string> identities, IEnumerable<string> networks)
    {
        AdmitsNobody = admitsNobody;
        this.identities = [.. identities];
        this.networks = [.. networks];
    }

    public static Protection Open { get; } = new(admitsNobody: false, [], []);

    public static Protection Nobody { get; } = new(admitsNobody: true, [], []);

    /// <summary>Whether no request reaches a backend, because the rule fails closed or has a direct response.</summary>
    public bool AdmitsNobody { get; }

    /// <summary>Whether a client needs a password, a token, a certificate or the approval of a server.</summary>
    public bool RequiresIdentity => identities.Count > 0;

    public bool IsOpen => Open.Covers(this);

    /// <param name="policies">The policies from the lowest precedence to the highest. Their overrides apply.</param>
    public static Protection Create(IEnumerable<ProxyPolicy> policies)
    {
        var result = Open;
        var overrides = OverridableControls.None;
        foreach (var policy in policies.Reverse())
        {
            result = result.And(Create(EffectivePolicy.RemoveControls(policy, overrides & policy.Overridable)));
            overrides |= policy.Overrides;
        }

        return result;
    }

    /// <param name="validation">The settings for client certificates, or null if there are none.</param>
    public static Protection Create(ClientValidation? validation) =>
        validation is null ? Open : new Protection(admitsNobody: false, [$"{validation}"], []);

    /// <summary>Returns the protection that has the requirements of both values.</summary>
    public Protection And(Protection other) =>
        new(AdmitsNobody || other.AdmitsNobody, identities.Union(other.identities), networks.Union(other.networks));

    /// <summary>Returns whether another protection admits every client that this one admits.</summary>
    public bool Covers(Protection other) => AdmitsNobody
        || (!other.AdmitsNobody && identities.IsSupersetOf(other.identities) && networks.IsSupersetOf(other.networks));

    public bool Equals(Protection? other) => other is not null && Covers(other) && other.Covers(this);

    public override bool Equals(object? obj) => Equals(obj as Protection);

    public override int GetHashCode() =>
        AdmitsNobody ? 1 : identities.Concat(networks).Aggregate(0, (hash, key) => hash ^ key.GetHashCode());

    private static Protection Create(ProxyPolicy policy)
    {
        string?[] identities =
        [
            policy.BasicAuth is { } basic ? string.Join(',', basic.Users) : null,
            policy.Jwt?.ToString(),
            policy.ExternalAuth is { } server ? $"{server.Name} {server.Subrequest}" : null,
        ];
        string[] networks = policy.SourceRanges is { } ranges
            ? [$"{string.Join(',', ranges.Allow ?? [])} except {string.Join(',', ranges.Deny ?? [])}"]
            : [];
        return new Protection(
            policy.DeniesAll || policy.DirectResponse is not null, identities.OfType<string>(), networks);
    }
}
