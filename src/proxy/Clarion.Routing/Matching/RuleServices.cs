using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// The namespace and the Services of a rule. A rule can put its access controls only on the requests of a rule with
/// which it shares both.
/// </summary>
internal sealed class RuleServices(HttpRule rule)
{
    /// <summary>Each Service with the namespace of the rule.</summary>
    public (string Namespace, ObjectId Service)[] Keys { get; } =
    [
        .. (rule.DeclaredServices ?? rule.Backends.Select(backend => backend.Name).OfType<BackendId>())
            .Select(backend => backend.Service).Where(service => service != default).Distinct()
            .Select(service => (rule.Route.Namespace.ToString(), service)),
    ];

    public bool Contains(BackendId? backend) => Array.Exists(Keys, key => key.Service == backend?.Service);

    public bool Overlaps(RuleServices other) => Keys.AsSpan().ContainsAny(other.Keys);
}
