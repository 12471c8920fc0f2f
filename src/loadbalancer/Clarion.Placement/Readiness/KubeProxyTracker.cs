using Clarion.Membership.Interfaces;

namespace Clarion.Placement.Readiness;

/// <summary>
/// Turns the results of this node's health check on port 10256 into the status that it publishes. After each change,
/// the status is unknown for a while. A failure or a recovery that reaches all nodes within that time moves no IP.
/// </summary>
public sealed class KubeProxyTracker
{
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(30);

    private KubeProxyStatus? lastResult;
    private Instant settledAt;

    /// <summary>Records the result of one check, and returns the status to publish.</summary>
    public KubeProxyStatus Update(KubeProxyStatus result, Instant now)
    {
        // Many clusters run without kube-proxy.
        if (lastResult is null && result == KubeProxyStatus.Stopped)
            return KubeProxyStatus.Unknown;

        // A first success counts immediately, so that a restart of the speaker does not change the status.
        if (result != (lastResult ?? KubeProxyStatus.Running))
            settledAt = now + SettlingTime;
        lastResult = result;
        return now >= settledAt ? result : KubeProxyStatus.Unknown;
    }
}
