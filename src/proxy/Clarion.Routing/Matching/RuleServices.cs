using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// The namespace and the Services of a rule. A rule can put its access controls only on the requests of a rule with
/// which it shares both.
/// </summary>
internal sealed class RuleServices(HttpRule rule)
{
    private readonly string ns = rule.Route.Namespace.ToString();

    private readonly ObjectId[] services =
    [
        .. (rule.DeclaredServices ?? rule.Backends.Select(backend => backend.Name).OfType<BackendId>())
            .Select(backend => backend.Service).Where(service => service != default).Distinct(),
    ];

    /// <summary>The number of Services. The work of a comparison is proportional to it.</summary>
    public int Count => services.Length;

    public bool Contains(BackendId? backend) => backend is not null && services.Contains(backend.Service);

    public bool Overlaps(RuleServices other)
    {
        if (ns != other.ns)
            return false;
        foreach (var service in services)
        {
            if (other.services.Contains(service))
                return true;
        }

        return false;
    }
}
