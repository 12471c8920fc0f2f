using Clarion.Api.Meta;

namespace Clarion.Api.Core;

/// <summary>core/v1 Node.</summary>
public sealed record Node : ApiObject
{
    public NodeSpec Spec { get; init => field = value ?? new(); } = new();

    public NodeStatus Status { get; init => field = value ?? new(); } = new();
}

/// <summary>core/v1 Node <c>spec</c>.</summary>
public sealed record NodeSpec
{
    /// <summary>Whether the node is cordoned, for example before a reboot.</summary>
    public bool Unschedulable { get; init; }

    public IReadOnlyList<Taint>? Taints { get; init; }

    /// <summary>The ranges of the node's pods. It is null if the network plugin manages them itself.</summary>
    public IReadOnlyList<string>? PodCIDRs { get; init; }
}

/// <summary>core/v1 Node <c>spec.taints[]</c>.</summary>
public sealed record Taint
{
    /// <summary>
    /// The taint <see cref="Key"/> that an operator sets to mark a node as permanently shut down or broken.
    /// </summary>
    public const string OutOfService = "node.kubernetes.io/out-of-service";

    /// <summary>The <see cref="Effect"/> that evicts pods that do not tolerate the taint.</summary>
    public const string NoExecute = "NoExecute";

    public string Key { get; init => field = value ?? ""; } = "";

    public string Value { get; init => field = value ?? ""; } = "";

    public string Effect { get; init => field = value ?? ""; } = "";
}

/// <summary>core/v1 Node <c>status</c>.</summary>
public sealed record NodeStatus(
    IReadOnlyList<Condition>? Conditions = null, IReadOnlyList<NodeAddress>? Addresses = null);

/// <summary>core/v1 Node <c>status.addresses[]</c>.</summary>
public sealed record NodeAddress
{
    /// <summary>The <see cref="Type"/> of the addresses used for node-to-node traffic.</summary>
    public const string InternalIP = "InternalIP";

    public string Type { get; init => field = value ?? ""; } = "";

    public string Address { get; init => field = value ?? ""; } = "";
}
