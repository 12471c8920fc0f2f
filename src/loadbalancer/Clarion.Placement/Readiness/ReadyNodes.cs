using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Readiness;

/// <summary>
/// Tracks which nodes can announce: those whose speaker Pod is Ready, unless gossip provides a more direct status.
/// </summary>
/// <remarks>
/// A node stays in the set for <see cref="SpeakerGracePeriod"/> after its pod becomes unready or is deleted. It is
/// removed immediately if the Node is not Ready or is deleted. While the API server is unavailable or reports no Ready
/// node at all, no node is removed because of its Node or pod readiness. This hold continues for
/// <see cref="RecoveryHoldTime"/> after recovery, so that the kubelets can report again. The owning loop must pass all
/// changes in one batch, because the check for "no node is Ready" depends on all nodes.
/// </remarks>
public sealed class ReadyNodes
{
    /// <summary>
    /// How long a node stays ready without a Ready speaker pod. This is long enough for a restart with an image pull.
    /// </summary>
    public static readonly TimeSpan SpeakerGracePeriod = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long a NotReady Node stays in the set after the API server recovers. This is twice the sum of the kubelet's
    /// status interval (10 s) and the controller manager's monitoring interval (5 s).
    /// </summary>
    public static readonly TimeSpan RecoveryHoldTime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<NodeName, NodeReadiness> nodes = [];
    private readonly Dictionary<string, SpeakerPodFacts> pods = new(StringComparer.Ordinal);
    private ImmutableSortedDictionary<NodeName, MemberStatus>? statuses;
    private ImmutableDictionary<NodeName, NodeInterfaces>? interfaces;
    private bool isApiServerReachable = true;
    private bool wasControlPlaneDown;
    private bool hasControlPlaneBeenUp;
    private bool isStartingAfterOutage;
    private Instant holdUntil = new(long.MinValue);

    /// <summary>The nodes that can announce, sorted.</summary>
    public ImmutableSortedSet<NodeName> Current { get; private set; } = [];

    /// <summary>The nodes that keep their addresses but are not assigned new ones, sorted.</summary>
    public ImmutableSortedSet<NodeName> Silent { get; private set; } = [];

    /// <summary>
    /// The nodes that are not Ready and whose kube-proxy has stopped, sorted. Their containers still run, but their
    /// forwarding rules no longer follow the pods. No node is added during a hold: the kube-proxy of a k3s server stops
    /// with its API server, and its Node can be NotReady for a moment when both return.
    /// </summary>
    public ImmutableSortedSet<NodeName> Stopped { get; private set; } = [];

    /// <summary>
    /// When to call <see cref="Handle"/> even without new inputs because a grace period or hold ends, or null if none
    /// is running.
    /// </summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>
    /// Applies all inputs since the last call and reports the nodes that joined or left the set. Unrelated inputs are
    /// ignored.
    /// </summary>
    public void Handle(IReadOnlyCollection<PlacementInput> inputs, Instant now, Outbox<ReadinessChange> outbox)
    {
        ArgumentNullException.ThrowIfNull(inputs);
        ArgumentNullException.ThrowIfNull(outbox);
        isStartingAfterOutage = nodes.Count == 0 && inputs.OfType<PlacementInput.ApiServerRecovered>().Any();
        var isRelevant = false;
        foreach (var input in inputs)
            isRelevant |= Apply(input, now);
        if (isRelevant || NextDeadline <= now)
            Update(now, outbox);
    }

    private bool Apply(PlacementInput input, Instant now)
    {
        switch (input)
        {
            case PlacementInput.NodeUpdated { Node: var node }:
                var state = GetOrAddState(node.Name);
                var hasChanged = !state.Exists || state.IsReady != node.IsReady;
                state.Exists = true;
                state.IsReady = node.IsReady;
                return hasChanged;
            case PlacementInput.NodeRemoved { Node: var name }:
                GetOrAddState(name).Exists = false;
                return true;
            case PlacementInput.SpeakerPodUpdated { Pod: var pod }:
                ApplyPod(pod, now);
                return true;
            case PlacementInput.SpeakerPodRemoved { Pod: var name } when pods.Remove(name, out var removedPod):
                SetReady(removedPod, false, now);
                return true;
            case PlacementInput.MembersUpdated { Members: var members } when !ReferenceEquals(members, statuses):
                ApplyStatuses(members);
                return true;
            case PlacementInput.InterfacesUpdated { Interfaces: var known }:
                interfaces = known;
                return true;
            case PlacementInput.AnnouncersUpdated { AreRestarting: true, Announcers: var announcers }:
                foreach (var name in announcers.Values.Distinct())
                    GetOrAddState(name).ExtendGrace(now + SpeakerGracePeriod);
                return true;
            case PlacementInput.ApiServerLost:
                isApiServerReachable = false;
                return true;
            case PlacementInput.ApiServerRecovered:
                isApiServerReachable = true;
                return true;
            default:
                return false;
        }
    }

    private void ApplyStatuses(ImmutableSortedDictionary<NodeName, MemberStatus> members)
    {
        statuses = members;
        Silent = [];
        foreach (var state in nodes.Values)
            state.Status = MemberStatus.Unknown;
        foreach (var (name, status) in members)
        {
            if (status != MemberStatus.Unknown)
                GetOrAddState(name).Status = status;
            if (status is MemberStatus.Silent or MemberStatus.SpeakerUnheard)
                Silent = Silent.Add(name);
        }
    }

    private void ApplyPod(SpeakerPodFacts pod, Instant now)
    {
        var isNew = !pods.TryGetValue(pod.Name, out var previousPod);
        if (previousPod is not null && previousPod.Node != pod.Node)
            SetReady(previousPod, false, now);
        pods[pod.Name] = pod;
        SetReady(pod, pod.IsReady, now);
        if (isNew && !pod.IsReady && pod.WasReady)
            GetOrAddState(pod.Node).ExtendGrace(now + GetRemainingGrace(pod.TimeSinceTransition));
    }

    private void SetReady(SpeakerPodFacts pod, bool isReady, Instant now)
    {
        var state = GetOrAddState(pod.Node);
        if (isReady)
            state.ReadyPods.Add(pod.Name);
        else if (state.ReadyPods.Remove(pod.Name) && !state.IsDeadOrLeaving)
            state.ExtendGrace(now + SpeakerGracePeriod);
    }

    private void Update(Instant now, Outbox<ReadinessChange> outbox)
    {
        var isControlPlaneDown = !isApiServerReachable
            || !nodes.Values.Any(state => state is { Exists: true, IsReady: true });
        UpdateRecoveryHold(isControlPlaneDown, now);
        var isHeld = isControlPlaneDown || now < holdUntil;
        hasControlPlaneBeenUp |= !isControlPlaneDown;
        var trustsNodeConditions = !isControlPlaneDown && !isStartingAfterOutage;
        NextDeadline = isHeld && !isControlPlaneDown ? holdUntil : null;
        var changes = new List<ReadinessChange>();
        foreach (var (name, state) in nodes)
        {
            // Gossip takes precedence over the control plane, both for live nodes and for dead ones.
            var isPresent = state.Status == MemberStatus.Present;

            // A node or speaker that was never reachable counts as ready only if the control plane confirms it.
            var isUnconfirmed = (isControlPlaneDown && state.Status == MemberStatus.SpeakerUnheard)
                || (!hasControlPlaneBeenUp && state.Status == MemberStatus.Unheard);
            var isReadyInApi = (state.IsReady || !trustsNodeConditions) && state.HasSpeaker(now);
            var isMember = state.Exists && !state.IsDeadOrLeaving && !isUnconfirmed
                && (isPresent || (isHeld && state.IsMember) || isReadyInApi);
            if (!isMember)
                state.EndGrace();
            else if (!isHeld)
                NextDeadline = Instant.Earliest(NextDeadline, state.GetGraceDeadline(now));
            if (isMember == state.IsMember)
                continue;
            state.IsMember = isMember;
            changes.Add(new ReadinessChange(name, isMember));
        }

        Current = Current.Union(changes.Where(change => change.IsMember).Select(change => change.Node))
            .Except(changes.Where(change => !change.IsMember).Select(change => change.Node));
        foreach (var change in changes.OrderBy(change => change.Node))
            outbox.Add(change);
        isStartingAfterOutage = false;
        UpdateStopped(isHeld);
        RemoveUnusedEntries();
    }

    private void UpdateStopped(bool isHeld)
    {
        // A kube-proxy that keeps crashing responds from time to time, which is no recovery.
        bool IsStopped(NodeName name, KubeProxyStatus? status) =>
            Stopped.Contains(name) ? status != KubeProxyStatus.Running : status == KubeProxyStatus.Stopped && !isHeld;

        var stopped = nodes
            .Where(node => node.Value is { Exists: true, IsReady: false })
            .Select(node => node.Key)
            .Where(name => IsStopped(name, interfaces?.GetValueOrDefault(name)?.KubeProxy))
            .ToImmutableSortedSet();
        if (!stopped.SetEquals(Stopped))
            Stopped = stopped;
    }

    /// <summary>
    /// Starts the hold when the control plane recovers, which gives the kubelets time to report. The initial sync is
    /// trusted immediately because there is no earlier state to protect, unless it follows an API server outage.
    /// </summary>
    private void UpdateRecoveryHold(bool isControlPlaneDown, Instant now)
    {
        if ((wasControlPlaneDown || isStartingAfterOutage) && !isControlPlaneDown)
        {
            holdUntil = now + RecoveryHoldTime;
            foreach (var state in nodes.Values.Where(state => state.IsMember))
                state.ExtendGrace(holdUntil);
        }

        wasControlPlaneDown = isControlPlaneDown && nodes.Count > 0;
    }

    private void RemoveUnusedEntries()
    {
        foreach (var name in nodes.Where(node => node.Value.IsRemovable).Select(node => node.Key).ToArray())
            nodes.Remove(name);
    }

    private NodeReadiness GetOrAddState(NodeName name)
    {
        if (!nodes.TryGetValue(name, out var state))
        {
            state = new NodeReadiness();
            nodes[name] = state;
        }
        return state;
    }

    private static TimeSpan GetRemainingGrace(TimeSpan elapsed)
    {
        if (elapsed <= TimeSpan.Zero)
            return SpeakerGracePeriod;
        return elapsed >= SpeakerGracePeriod ? TimeSpan.Zero : SpeakerGracePeriod - elapsed;
    }
}

/// <summary>A node joined or left the set of nodes that can announce.</summary>
public readonly record struct ReadinessChange(NodeName Node, bool IsMember);
