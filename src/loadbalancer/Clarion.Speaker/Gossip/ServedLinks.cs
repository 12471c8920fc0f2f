using Clarion.Announcing.Layer2;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// The interfaces that connect this node to its layer 2 clients or to the other nodes. No other interface counts as a
/// link, because the overlay or bridge of a CNI plugin keeps its carrier when the cable is pulled.
/// </summary>
/// <param name="Names">The interface names. The list is empty if the node serves no network.</param>
internal sealed record ServedLinks(ImmutableArray<string> Names)
{
    /// <summary>
    /// Returns whether the interfaces are down. An interface that was renamed or added to a bridge is not down, because
    /// another interface replaces it. This runs in each gossip iteration, so it must not allocate.
    /// </summary>
    public bool AreDown(AnnouncerView view)
    {
        if (Names.IsEmpty)
            return false;
        foreach (var name in Names)
        {
            if (view.Interfaces.Contains(name))
                return false;
        }

        foreach (var (name, verdict) in view.UnusableInterfaces)
        {
            if (verdict is InterfaceVerdict.Down or InterfaceVerdict.NotRunning && Names.Contains(name))
                return true;
        }

        return false;
    }
}
