using System.Collections.Concurrent;
using Clarion.Linux.Calls;
using Clarion.Linux.Links;
using Clarion.Membership;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Runs <see cref="GossipLoop"/> on a thread of its own, so that neither a busy thread pool nor a slow API server makes
/// this node look dead, or the others.
/// </summary>
/// <param name="options">Which node this is, and the port.</param>
/// <param name="keys">What to encrypt with, as it is now.</param>
/// <param name="hasCarrier">Whether any interface that addresses are announced on has a carrier.</param>
/// <param name="time">Time.</param>
/// <param name="logger">Told what the kernel refuses.</param>
internal sealed class GossipThread(
    SpeakerOptions options,
    Func<ImmutableArray<byte[]>> keys,
    Func<bool> hasCarrier,
    TimeProvider time,
    ILogger logger) : IGossip
{
    private readonly SocketLoop loop = new("gossip", time);
    private readonly ConcurrentQueue<MembershipInput> told = new();
    private MembershipInput? members;
    private MembershipState state = MembershipState.Start;
    private ImmutableDictionary<IpAddress, NodeName> owners = ImmutableDictionary<IpAddress, NodeName>.Empty;

    public MembershipState State => Volatile.Read(ref state);

    public ImmutableDictionary<IpAddress, NodeName> Owners => Volatile.Read(ref owners);

    public GossipStatistics Statistics { get; } = new(options.Node, logger);

    public Action? OnChange { get; set; }

    public Action<ImmutableArray<IpAddress>>? OnDispute { get; set; }

    public Instant? LastIteration => loop.LastIteration;

    public void Tell(MembershipInput input)
    {
        if (input is MembershipInput.MembersSeen)
            Volatile.Write(ref members, input);
        told.Enqueue(input);
        loop.Signal();
    }

    public Task RunAsync(CancellationToken cancellationToken) => loop.RunAsync(Run, cancellationToken);

    private void Run(ReadinessWait wait, CancellationToken cancellationToken)
    {
        using var gossip = new GossipLoop(options, Statistics, wait, AddressTable.Read, time, logger);
        // After a failure it begins without knowledge, and nobody says again who takes part.
        if (Volatile.Read(ref members) is { } known)
            told.Enqueue(known);
        while (!cancellationToken.IsCancellationRequested)
        {
            loop.BeginIteration();
            gossip.Iterate(keys(), hasCarrier(), told);
            Publish(gossip.Protocol);
            wait.Wait(gossip.MillisToDeadline);
        }
    }

    private void Publish(MembershipProtocol protocol)
    {
        if (protocol.Disputed.Count > 0)
            OnDispute?.Invoke([.. protocol.Disputed.Items]);
        protocol.Disputed.Clear();
        if (ReferenceEquals(protocol.State, state) && ReferenceEquals(protocol.Owners, owners))
            return;
        Volatile.Write(ref owners, protocol.Owners);
        Volatile.Write(ref state, protocol.State);
        OnChange?.Invoke();
    }
}
