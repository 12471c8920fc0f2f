using Clarion.Api.Core;
using Clarion.Kubernetes.Informers;
using Clarion.Membership;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Speaker.Gossip;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Observing;

/// <summary>
/// What the speakers know of each other as inputs of placement; and tells gossip who takes part. One loop owns it.
/// </summary>
internal sealed class GossipWatch : IDisposable
{
    /// <summary>No machine starts so fast: it was paused, or its cable was out.</summary>
    private static readonly TimeSpan ShortAbsence = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Who has no key hears no claims, and would take what is another's. A Secret may be refused for ever.
    /// </summary>
    private static readonly TimeSpan KeyPatience = TimeSpan.FromSeconds(10);

    private readonly IGossip gossip;
    private readonly Informer<Pod> pods;
    private readonly TimeProvider time;
    private readonly Subscription<Secret>[] keys;
    private readonly Instant begin;
    private readonly SpeakerOptions options;
    private readonly ILogger logger;
    private readonly Subscription<Pod> changes;
    private readonly HashSet<NodeName> withoutPings = [];
    private MembershipState state = MembershipState.Start;
    private ImmutableDictionary<IpAddress, NodeName> owners = ImmutableDictionary<IpAddress, NodeName>.Empty;
    private bool hasTold;
    private bool isSaidToHearNobody;
    private Instant? failoverBegin;

    public GossipWatch(
        IGossip gossip,
        ClusterInformers informers,
        SpeakerOptions options,
        TimeProvider time,
        ILogger logger,
        Action notify)
    {
        (this.gossip, this.options, this.time, this.logger) = (gossip, options, time, logger);
        (pods, begin) = (informers.SpeakerPods, Instant.Now(time));
        changes = pods.Subscribe(notify);
        keys = [informers.UsersGossipSecret.Subscribe(notify), informers.OwnGossipSecret.Subscribe(notify)];
        gossip.OnChange = notify;
    }

    /// <summary>Whether this node must answer for nothing.</summary>
    public bool MustBeSilent => state.MustBeSilent;

    /// <summary>
    /// Whether this node hears nobody: what an API server on this very node believes of the others is worth nothing
    /// then.
    /// </summary>
    public bool IsAlone => state.Phase == MembershipPhase.Alone;

    /// <summary>Whether speakers hear each other, so that what one of them knows becomes known to all.</summary>
    public bool HearsSpeakers => state.KnowsSpeakers;

    /// <summary>Addresses that another node had by its claim before this one claimed them.</summary>
    public ImmutableHashSet<IpAddress> TakenOver { get; private set; } = [];

    /// <summary>Adds what changed since the last call.</summary>
    public void Drain(List<PlacementInput> inputs)
    {
        TellMembers();
        var (before, next) = (state, gossip.State);
        if (!ReferenceEquals(before, next))
        {
            state = next;
            LogChanges(before, next);
            inputs.Add(new PlacementInput.MembersHeard(next.Members)
            {
                HearsSpeakers = HearsSpeakers,
                HearsClaims = next.HearsClaims,
                // All notice a death within one round of pings, and a claim is told twice until then.
                SuccessorPatience = options.Timing.PingInterval * 5,
            });
        }

        if (ReferenceEquals(owners, gossip.Owners))
            return;
        owners = gossip.Owners;
        inputs.Add(new PlacementInput.OwnersHeard(owners));
    }

    /// <summary>This node takes addresses, and is about to announce them.</summary>
    /// <param name="addresses">Which.</param>
    /// <param name="before">Who had them, and others.</param>
    public void Claim(ReadOnlySpan<IpAddress> addresses, ImmutableDictionary<IpAddress, NodeName> before)
    {
        if (addresses.IsEmpty)
            return;
        gossip.Tell(new MembershipInput.Claiming([.. addresses]));
        foreach (var address in addresses)
        {
            MemberStatus? status = before.TryGetValue(address, out var owner)
                ? state.Members.GetValueOrDefault(owner) : null;
            gossip.Statistics.Takeovers.Add(Takeovers.CauseOf(status));
            TakenOver = status is not null ? TakenOver.Add(address) : TakenOver.Remove(address);
            if (status == MemberStatus.Gone)
                failoverBegin ??= gossip.Statistics.Pings.GetValueOrDefault(owner)?.SilentSince;
        }
    }

    /// <summary>This node cannot serve these addresses.</summary>
    public void Transfer(ReadOnlySpan<ClaimTransfer> transfers)
    {
        foreach (var same in transfers.ToArray().GroupBy(one => one.To, one => one.Address))
        {
            gossip.Tell(new MembershipInput.Transferring([.. same], same.Key));
            Log.Transferring(logger, same.Count(), same.First(), same.Key);
        }
    }

    /// <summary>No Service has these addresses any more.</summary>
    public void Release(ReadOnlySpan<IpAddress> addresses)
    {
        if (!addresses.IsEmpty)
            gossip.Tell(new MembershipInput.Releasing([.. addresses]));
    }

    /// <summary>What was claimed is announced.</summary>
    public void EndFailover(Instant now)
    {
        if (failoverBegin is { } begin)
            gossip.Statistics.Takeovers.EndFailover(now - begin);
        failoverBegin = null;
    }

    public void Dispose()
    {
        changes.Dispose();
        foreach (var key in keys)
            key.Dispose();
    }

    private void TellMembers()
    {
        var hasChanged = !hasTold;
        while (changes.TryTake(out _))
            hasChanged = true;
        if (!hasChanged || !changes.IsSynced || !(HasKeys() || Instant.Now(time) - begin >= KeyPatience))
            return;
        hasTold = true;
        var members = ImmutableArray.CreateBuilder<Member>();
        foreach (var pod in pods.Store.Objects)
        {
            if (pod.Spec.NodeName is { Length: > 0 } node && node != options.Node.Value
                && IpAddress.TryParse(pod.Status.PodIP, out var address))
                members.Add(new(new(node), new(address, options.GossipPort)));
        }

        gossip.Tell(new MembershipInput.MembersSeen(members.DrainToImmutable()));
    }

    private bool HasKeys()
    {
        foreach (var key in keys)
        {
            while (key.TryTake(out _))
            {
                // The gossip thread reads the Secrets itself; only that they are there counts here.
            }
        }

        return Array.TrueForAll(keys, key => key.IsSynced);
    }

    private void LogReturn(NodeName node)
    {
        var absence = gossip.Statistics.Pings.GetValueOrDefault(node)?.LastAbsence ?? TimeSpan.Zero;
        if (absence > TimeSpan.Zero && absence < ShortAbsence)
            Log.NodeWasAway(logger, node, absence.TotalSeconds);
        else
            Log.NodeBack(logger, node);
    }

    private void LogChanges(MembershipState before, MembershipState after)
    {
        foreach (var (node, status) in after.Members)
        {
            var last = before.Members.GetValueOrDefault(node);
            if (status == MemberStatus.Gone && last != status)
                Log.NodeGone(logger, node);
            else if (last == MemberStatus.Gone && last != status)
                LogReturn(node);
            if (status == MemberStatus.SpeakerGone && last != status)
                Log.SpeakerGone(logger, node);
        }

        if (!isSaidToHearNobody && after.Members.ContainsValue(MemberStatus.Unheard))
        {
            isSaidToHearNobody = true;
            Log.NobodyHeard(logger, options.GossipPort);
        }

        foreach (var node in after.WithoutPings)
        {
            if (withoutPings.Add(node))
                Log.PingsDropped(logger, node);
        }

        if (after.Phase == before.Phase)
            return;
        if (after.Phase == MembershipPhase.Alone)
            Log.Alone(logger);
        else if (after.Phase == MembershipPhase.Listening)
            Log.Listening(logger);
        else
            Log.Connected(logger, after.Members.Count(
                member => member.Value == MemberStatus.Present && member.Key != options.Node));
    }
}
