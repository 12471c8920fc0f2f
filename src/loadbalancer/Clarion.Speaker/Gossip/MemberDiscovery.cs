using Clarion.Api.Core;
using Clarion.Kubernetes.Informers;
using Clarion.Membership;
using Clarion.Speaker.Observers;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Builds the gossip member list from the speaker pods and posts it to the gossip thread. Only the speaker loop may
/// call this type.
/// </summary>
internal sealed class MemberDiscovery : IDisposable
{
    /// <summary>
    /// How long to wait for the gossip Secrets before posting the first member list. Without a key, this node receives
    /// no claims and would take over other nodes' addresses. The wait has a limit because the API server may never
    /// grant access to the Secrets.
    /// </summary>
    private static readonly TimeSpan SecretSyncTimeout = TimeSpan.FromSeconds(10);

    private readonly IGossip gossip;
    private readonly SpeakerOptions options;
    private readonly TimeProvider time;
    private readonly Subscription<Pod> podChanges;
    private readonly Subscription<Secret>[] secretChanges;
    private readonly Instant startedAt;

    /// <summary>The number of pods of each member. A node has two pods during a rolling update.</summary>
    private readonly Dictionary<Member, int> podCounts = [];
    private bool hasPostedMembers;

    /// <param name="notify">Called when <see cref="Update"/> may have work to do. Must not block.</param>
    public MemberDiscovery(
        IGossip gossip, ClusterInformers informers, SpeakerOptions options, TimeProvider time, Action notify)
    {
        this.gossip = gossip;
        this.options = options;
        this.time = time;
        startedAt = Instant.Now(time);
        podChanges = informers.SpeakerPods.Subscribe(notify);
        secretChanges = [informers.UserGossipSecret.Subscribe(notify), informers.ManagedGossipSecret.Subscribe(notify)];
    }

    /// <summary>Posts the member list after the initial sync and whenever a member is added or removed.</summary>
    public void Update()
    {
        var haveMembersChanged = false;
        while (podChanges.TryTake(out var change))
        {
            haveMembersChanged |= CountPod(change.After, +1);
            haveMembersChanged |= CountPod(change.Before, -1);
        }

        if (hasPostedMembers && !haveMembersChanged)
            return;
        if (!podChanges.IsSynced || IsWaitingForSecrets())
            return;

        hasPostedMembers = true;
        gossip.Post(new MembershipInput.MembersChanged([.. podCounts.Keys]));
    }

    public void Dispose()
    {
        podChanges.Dispose();
        foreach (var subscription in secretChanges)
            subscription.Dispose();
    }

    /// <summary>
    /// Returns whether the Secrets are still syncing and the timeout has not expired. Their content is ignored here,
    /// because the gossip thread reads the keys itself.
    /// </summary>
    private bool IsWaitingForSecrets()
    {
        foreach (var subscription in secretChanges)
        {
            while (subscription.TryTake(out _))
            {
                // A subscription is synced once its initial changes have been taken.
            }
        }

        var areSynced = Array.TrueForAll(secretChanges, subscription => subscription.IsSynced);
        return !areSynced && Instant.Now(time) - startedAt < SecretSyncTimeout;
    }

    /// <summary>Adds or subtracts a pod, and returns whether that added or removed its member.</summary>
    private bool CountPod(Pod? pod, int difference)
    {
        if (ToMember(pod) is not { } member)
            return false;

        var previousCount = podCounts.GetValueOrDefault(member);
        if (previousCount + difference == 0)
            return podCounts.Remove(member);
        podCounts[member] = previousCount + difference;
        return previousCount == 0;
    }

    /// <summary>Returns the member for a pod, or null if the pod runs on this node or has no address yet.</summary>
    private Member? ToMember(Pod? pod)
    {
        if (pod?.Spec.NodeName is not { Length: > 0 } node || node == options.Node.Value)
            return null;
        return IpAddress.TryParse(pod.Status.PodIP, out var address)
            ? new Member(new NodeName(node), new GossipEndpoint(address, options.GossipPort))
            : null;
    }
}
