using Clarion.Health.Facts;

namespace Clarion.Health;

/// <summary>The health rules of one area. Rules are pure functions and keep no state.</summary>
internal abstract class HealthRules
{
    /// <summary>
    /// Returns the findings about nodes, peers and the configuration. A finding changes the state of the IPs that its
    /// <see cref="HealthFinding.Affects"/> selects. The controller keeps these findings while Services and announced
    /// IPs change, so a finding that selects IPs may depend on those only inside its selector.
    /// </summary>
    public virtual IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) => [];

    /// <summary>Returns the findings about a Service, which may have no IP. They apply to all of its IPs.</summary>
    public virtual IEnumerable<HealthFinding> CheckService(ObservedService service, ObservedCluster cluster) => [];

    /// <summary>
    /// Returns the findings about one IP. It runs for thousands of IPs, so it must not visit every node of a healthy
    /// cluster.
    /// </summary>
    public virtual IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster) => [];
}
