using System.Collections.Concurrent;
using System.Collections.Immutable;
using Clarion.Announcing.Gossip;
using Clarion.Membership;
using Clarion.Primitives;
using Clarion.Speaker.Gossip;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Support;

/// <summary>
/// A fake gossip layer. The test sets its membership state. By default it has no members, so the speaker relies on the
/// API server alone.
/// </summary>
internal sealed class FakeGossip : IGossip
{
    private static readonly ImmutableSortedDictionary<NodeName, MemberStatus> NoMembers =
        ImmutableSortedDictionary<NodeName, MemberStatus>.Empty;

    private MembershipState state = new(MembershipPhase.Connected, NoMembers);
    private SnapshotDictionary<IpAddress, NodeName> owners = SnapshotDictionary<IpAddress, NodeName>.Empty;

    public MembershipState State => Volatile.Read(ref state);

    public SnapshotDictionary<IpAddress, NodeName> Owners => Volatile.Read(ref owners);

    public GossipStatistics Statistics { get; init; } = new(new NodeName("a"), NullLogger.Instance);

    public Action? OnChange { get; set; }

    public Action<ImmutableArray<IpAddress>>? OnAddressesDisputed { get; set; }

    public Func<bool> IsLoopStalled { get; set; } = () => false;

    public Instant? LastIteration => null;

    /// <summary>Every member list that the speaker has posted, in order.</summary>
    public ConcurrentQueue<ImmutableArray<Member>> PostedMemberLists { get; } = new();

    /// <summary>Whether the speaker has sent a leave message.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>Called on the posting thread for each input.</summary>
    public Action<MembershipInput>? OnPost { get; set; }

    public void Post(MembershipInput input)
    {
        OnPost?.Invoke(input);
        HasLeft |= input is MembershipInput.Leave;
        if (input is MembershipInput.MembersChanged { OtherMembers: var members })
            PostedMemberLists.Enqueue(members);
    }

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);

    /// <summary>Sets the membership phase and notifies the speaker.</summary>
    public void SetPhase(MembershipPhase phase)
    {
        Volatile.Write(ref state, state with { Phase = phase });
        OnChange?.Invoke();
    }

    public void SetMemberStatus(string node, MemberStatus status)
    {
        Volatile.Write(ref state, state with { Members = state.Members.SetItem(new NodeName(node), status) });
        OnChange?.Invoke();
    }

    public void SetOwner(string address, string node)
    {
        Volatile.Write(ref owners, owners.SetItem(IpAddress.ParseOrThrow(address), new NodeName(node)));
        OnChange?.Invoke();
    }
}
