using System.Collections.Concurrent;
using Clarion.Announcing.Gossip;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Processes;
using Clarion.Membership;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Runs the <see cref="GossipLoop"/> on a dedicated thread, so that neither a busy thread pool nor a slow API server
/// causes false failure detections. Other threads post inputs to a queue and read immutable snapshots.
/// </summary>
/// <param name="options">The node name, the gossip port and the probe timing.</param>
/// <param name="readKeys">Returns the current encryption keys.</param>
/// <param name="hasCarrier">Returns whether any interface that is used for announcements has a carrier.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger for socket errors and dropped datagrams.</param>
internal sealed class GossipThread(
    SpeakerOptions options,
    Func<ImmutableArray<byte[]>> readKeys,
    Func<bool> hasCarrier,
    TimeProvider time,
    ILogger logger) : IGossip
{
    private readonly SocketLoop loop = new("gossip", time);
    private readonly ConcurrentQueue<MembershipInput> inputs = new();

    /// <summary>The last input of each type that replaces earlier inputs of that type.</summary>
    private readonly ConcurrentDictionary<Type, MembershipInput> lastSettings = new();
    private MembershipState state = MembershipState.Initial;
    private SnapshotDictionary<IpAddress, NodeName> owners = SnapshotDictionary<IpAddress, NodeName>.Empty;

    /// <inheritdoc cref="GossipLoop.GetLinks"/>
    public required Func<LinkSnapshot?> GetLinks { get; init; }

    public MembershipState State => Volatile.Read(ref state);

    public SnapshotDictionary<IpAddress, NodeName> Owners => Volatile.Read(ref owners);

    public GossipStatistics Statistics { get; } = new(options.Node, logger);

    public Action? OnChange { get; set; }

    public Action<ImmutableArray<IpAddress>>? OnAddressesDisputed { get; set; }

    public Func<bool> IsLoopStalled { get; set; } = () => false;

    public Instant? LastIteration => loop.LastIteration;

    public void Post(MembershipInput input)
    {
        var isSetting = input is MembershipInput.MembersChanged
            or MembershipInput.InterfacesChanged
            or MembershipInput.ServedInterfacesChanged
            or MembershipInput.ReportStalenessChanged
            or MembershipInput.AddressesInUseChanged;
        if (isSetting)
            lastSettings[input.GetType()] = input;
        inputs.Enqueue(input);
        loop.Signal();
    }

    public Task RunAsync(CancellationToken cancellationToken) => loop.RunAsync(Run, cancellationToken);

    private void Run(SocketPoller poller, CancellationToken cancellationToken)
    {
        ThreadScheduling.RequestShortSlice();
        using var gossip = new GossipLoop(options.Gossip, Statistics, poller, KernelAddressTable.Read, time, logger)
        {
            GetLinks = GetLinks,
        };

        // A loop that restarts after a failure has no state, and settings are posted only when they change.
        foreach (var setting in lastSettings.Values)
            inputs.Enqueue(setting);

        var isLoopStalled = false;
        while (!cancellationToken.IsCancellationRequested)
        {
            loop.BeginIteration();
            if (IsLoopStalled() != isLoopStalled)
            {
                isLoopStalled = !isLoopStalled;
                inputs.Enqueue(new MembershipInput.LoopStallChanged(isLoopStalled));
            }

            gossip.RunIteration(readKeys(), hasCarrier(), inputs);
            PublishChanges(gossip.Protocol);
            poller.Wait(gossip.MillisecondsUntilDeadline);
        }

        // A speaker without addresses posts its leave message just before the cancellation.
        gossip.RunIteration(readKeys(), hasCarrier(), inputs);
    }

    private void PublishChanges(MembershipProtocol protocol)
    {
        if (protocol.DisputedAddresses.Count > 0)
            OnAddressesDisputed?.Invoke([.. protocol.DisputedAddresses.Items]);
        protocol.DisputedAddresses.Clear();
        if (ReferenceEquals(protocol.State, state) && ReferenceEquals(protocol.Owners, owners))
            return;

        // Write the owners before the state. A reader that sees a completed sync in the state must also see the claims
        // that the sync fetched.
        Volatile.Write(ref owners, protocol.Owners);
        Volatile.Write(ref state, protocol.State);
        OnChange?.Invoke();
    }
}
