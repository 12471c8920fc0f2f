namespace Clarion.Membership.ControlPlane;

/// <summary>The health of a node's API server, from worst to best. The values are part of the wire format.</summary>
public enum ApiServerLevel : byte
{
    /// <summary>The API server refuses connections, the node has no carrier, or the agent is stopping.</summary>
    Down = 0,

    /// <summary>The API server is still starting, or has failed its checks for 3 s.</summary>
    Degraded = 1,

    Ready = 2,
}

/// <summary>The health that an agent publishes.</summary>
/// <param name="IsStable">Whether every check of the last 10 s has passed within a second.</param>
public readonly record struct ApiServerHealth(ApiServerLevel Level, bool IsStable = false);

/// <summary>The state that an agent publishes in its hello messages.</summary>
public readonly record struct VipStatus(ApiServerHealth Health)
{
    /// <summary>Whether the agent has the virtual IP (VIP), or takes it as soon as another host releases it.</summary>
    public bool IsOwner { get; init; }

    /// <summary>The number of the agent's last takeover. It decides between equally healthy owners.</summary>
    public ulong Epoch { get; init; }

    /// <summary>Whether the agent receives another owner's messages, which makes it a witness for that owner.</summary>
    public bool SeesOwner { get; init; }

    /// <summary>Whether any agent has announced the VIP. Until then, the agents yield it to other hosts.</summary>
    public bool IsInService { get; init; }

    /// <summary>Whether this is the last status of an agent that was stopped.</summary>
    public bool IsStopped { get; init; }

    /// <summary>
    /// Whether the agent has a problem that only it can observe, such as an address conflict. In the status of a
    /// stopped agent, it means that the agent has failed, and <see cref="Explanation"/> has the cause.
    /// </summary>
    public bool HasProblem { get; init; }

    /// <summary>Whether no peer or gateway responds to the agent, although its messages may still arrive.</summary>
    public bool IsIsolated { get; init; }

    /// <summary>Why the agent last took or released the VIP, as a clause for people, or null if it never did.</summary>
    public string? Explanation { get; init; }

    /// <summary>The options that must be the same on all nodes, in at most 255 bytes.</summary>
    public string? Settings { get; init; }

    /// <summary>
    /// The options that add or skip checks, in at most 255 bytes. Unlike <see cref="Settings"/>, a difference is only
    /// reported.
    /// </summary>
    public string? Checks { get; init; }

    /// <summary>The agent's observations.</summary>
    public VipNodeFacts Facts { get; init; }

    /// <summary>The number of consecutive moves that overload may have caused. The next owner adopts it.</summary>
    public byte OverloadMoves { get; init; }

    /// <summary>The node, if any, that the operator has just removed. All agents forget it.</summary>
    public ValueArray<IpAddress> ForgottenNodes { get; init; }
}

/// <summary>An agent and its latest status.</summary>
/// <param name="Silence">The time since its last hello message.</param>
public readonly record struct VipPeer(NodeName Node, VipStatus Status, TimeSpan Silence)
{
    /// <summary>Whether the failure detector has declared the node dead, and no hello has overruled that.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Whether the agent still sends messages, but with a key that this agent does not have.</summary>
    public bool HasUnknownKey { get; init; }

    /// <summary>Whether the status is current.</summary>
    public bool IsActive => !HasFailed && !Status.IsStopped && Silence < VipOwnership.HelloTimeout;

    /// <summary>Whether the agent has the VIP, and is not just waiting for another host to release it.</summary>
    public bool IsServing => IsActive && Status is { IsOwner: true, IsInService: true };
}

/// <summary>A TCP connection to the address of the VIP that has the client's IP family.</summary>
public readonly record struct VipConnection(IpAddress Client, ushort ClientPort, ushort ServerPort);
