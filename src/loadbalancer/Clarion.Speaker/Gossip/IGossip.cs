using Clarion.Announcing.Gossip;
using Clarion.Membership;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Gives other threads access to the gossip protocol, which tracks nodes and their claims without the API server.
/// </summary>
internal interface IGossip
{
    /// <summary>The latest membership snapshot. Any thread may read it.</summary>
    MembershipState State { get; }

    /// <summary>
    /// The claimed owner of each address. Any thread may read it. If it is read after <see cref="State"/>, it is at
    /// least as recent as that snapshot.
    /// </summary>
    SnapshotDictionary<IpAddress, NodeName> Owners { get; }

    /// <summary>The counters for metrics and diagnostics. The instance never changes.</summary>
    GossipStatistics Statistics { get; }

    /// <summary>
    /// The callback for changes of <see cref="State"/> or <see cref="Owners"/>. It must not block. Setting it replaces
    /// the previous callback.
    /// </summary>
    Action? OnChange { get; set; }

    /// <summary>
    /// The callback that receives this node's addresses when another node has been announcing them too, for example
    /// during a split brain. It must not block.
    /// </summary>
    Action<ImmutableArray<IpAddress>>? OnAddressesDisputed { get; set; }

    /// <summary>Returns the value for <see cref="MembershipInput.LoopStallChanged"/>. It must not block.</summary>
    Func<bool> IsLoopStalled { get; set; }

    /// <summary>The start of the loop's last iteration, or null if the loop has not started.</summary>
    Instant? LastIteration { get; }

    /// <summary>Queues an input for the protocol and returns immediately. Any thread may call it.</summary>
    void Post(MembershipInput input);

    /// <summary>Runs the protocol until the token is canceled.</summary>
    Task RunAsync(CancellationToken cancellationToken);
}
