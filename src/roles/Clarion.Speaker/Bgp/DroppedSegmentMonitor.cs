using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Finds out why a session does not come about from what the kernel has dropped meanwhile: to this program, a wrong
/// password looks like silence. The kernel does not say whose segments they were.
/// </summary>
internal sealed class DroppedSegmentMonitor
{
    private DroppedSegments? first = DroppedSegments.Read();

    /// <param name="isUp">Whether there is a session now.</param>
    /// <param name="problem">What is known without this; null: nothing.</param>
    /// <returns>The problem, with what was found.</returns>
    public string? Explain(bool isUp, string? problem)
    {
        if (isUp)
        {
            first = null;
            return problem;
        }

        var now = DroppedSegments.Read();
        var before = first ??= now;
        var cause = now.OtherKey > before.OtherKey ? "a peer uses another password than this node"
            : now.Unsigned > before.Unsigned ? "a peer uses no password, and this node has one for it"
            : now.Signed > before.Signed ? "a peer uses a password, and this node has none for it"
            : now.TooFar > before.TooFar ? "a peer is further away than TTL security allows, or does not use it"
            : null;
        return cause is null ? problem : problem is null ? cause : $"{cause}; {problem}";
    }
}
