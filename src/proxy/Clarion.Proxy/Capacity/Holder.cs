using System.Net;

namespace Clarion.Proxy.Capacity;

/// <summary>A connection, a request or a UDP session that occupies a part of a budget, at one moment.</summary>
/// <param name="Client">The client's key. See <see cref="ClientAddress.Key"/>.</param>
/// <param name="Owner">The NAMESPACE/NAME of the route or Gateway.</param>
/// <param name="Size">The occupied amount, in the unit of the budget.</param>
/// <param name="Delay">How far the transfer has fallen behind. See <see cref="ClientTransfer.Delay"/>.</param>
/// <param name="Evict">Ends the holder. It can be called after the holder has ended by itself.</param>
internal sealed record Holder(
    IPAddress Client, string Owner, HolderState State, long Size, TimeSpan Delay, Action Evict)
{
    /// <summary>The delay from which a holder is stalled.</summary>
    public static readonly TimeSpan StallDelay = TimeSpan.FromSeconds(2);

    public string Namespace { get; } = Quota.GetNamespace(Owner).ToString();

    public bool IsStalled => Delay >= StallDelay;

    /// <summary>Whether the holder is a connection without a request, for example during its handshake.</summary>
    public bool HasNoRequest { get; init; }

    /// <inheritdoc cref="ClientAddress.IsTrustedProxy"/>
    public bool IsTrustedProxy { get; init; }
}

/// <summary>Work that does not fit into a <see cref="Quota"/>.</summary>
/// <param name="Namespace">The namespace of the route or Gateway.</param>
/// <param name="NamespaceShare">The fraction of the quota that the namespace already holds.</param>
/// <param name="ClientShare">The fraction of the quota that the client already holds.</param>
internal sealed record Newcomer(string Namespace, double NamespaceShare, double ClientShare)
{
    public bool HasLargeNamespace => NamespaceShare > 1.0 / 8;

    /// <summary>The threshold is half of what eviction leaves a client, so no two clients trade places.</summary>
    public bool HasLargeClient => ClientShare > 1.0 / 128;
}

/// <summary>The states of a <see cref="Holder"/>, from the least protected to the most protected.</summary>
internal enum HolderState
{
    /// <summary>
    /// The client has yet to send a handshake, headers or a body, or to accept response data. A request that has not
    /// been admitted yet is also in this state.
    /// </summary>
    WaitingForClient,

    /// <summary>A server has yet to respond.</summary>
    Busy,

    /// <summary>A WebSocket, a relayed connection, or a response that the endpoint is still sending.</summary>
    Established,
}
