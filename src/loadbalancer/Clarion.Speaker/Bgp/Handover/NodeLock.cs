using System.Net.Sockets;
using Clarion.Hosting;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>
/// Ensures that only one speaker per node has BGP sessions, because a router treats a second session as a restart and
/// drops the first. The lock is an abstract Unix socket in the node's network namespace, so the kernel releases it even
/// if the speaker crashes.
/// </summary>
internal static class NodeLock
{
    /// <summary>Acquires the lock, or returns null if another speaker holds it.</summary>
    /// <param name="speakerNamespace">
    /// The speaker's Kubernetes namespace. Other installations have other peers and use separate locks.
    /// </param>
    public static Socket? TryAcquire(string speakerNamespace) =>
        UnixSocket.TryBind(new UnixDomainSocketEndPoint($"\0clarion-bgp-{speakerNamespace}"));
}
