using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Clarion.Announcing.Gossip;
using Clarion.Linux.Interop;
using Clarion.Membership;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;
using Clarion.Testing.Network;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Speaker.Support;

/// <summary>
/// Runs the gossip loops of several speakers over the loopback interface, on a clock that the test advances. A sent
/// datagram is immediately available to its recipient.
/// </summary>
internal sealed class LoopbackSpeakers : IDisposable
{
    public static readonly ImmutableArray<byte[]> Keys = ["a secret"u8.ToArray()];

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private readonly int[] ports;
    private readonly List<SocketPoller> pollers = [];
    private readonly Socket outsideSocket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    public LoopbackSpeakers(int count)
    {
        ports = FreePorts.Take(count);
        for (var i = 0; i < count; i++)
        {
            Assert.True(SocketPoller.TryOpen(out var poller, out _));
            pollers.Add(poller!);
            var options = new SpeakerOptions(GetNodeName(i), $"speaker-{i}", "test")
            {
                GossipPort = (ushort)ports[i],
                Timing = MembershipTiming.Fast,
            };
            Statistics.Add(new GossipStatistics(options.Node, Log));
            Loops.Add(new GossipLoop(options.Gossip, Statistics[i], poller!, () => [], Time, Log));
            var peerIndexes = Enumerable.Range(0, count).Except([i]);
            Inputs.Add(
                new ConcurrentQueue<MembershipInput>(
                    [new MembershipInput.MembersChanged([.. peerIndexes.Select(CreateMember)])]));
        }
    }

    /// <summary>The keys that all speakers use from the next step on.</summary>
    public ImmutableArray<byte[]> CurrentKeys { get; set; } = Keys;

    /// <summary>The gossip port of the first speaker.</summary>
    public int Port => ports[0];

    public ManualTime Time { get; } = new();

    public CapturingLogger Log { get; } = new();

    public List<GossipLoop> Loops { get; } = [];

    public List<GossipStatistics> Statistics { get; } = [];

    /// <summary>The queue of local inputs for each speaker.</summary>
    public List<ConcurrentQueue<MembershipInput>> Inputs { get; } = [];

    /// <summary>The membership state as the first speaker sees it.</summary>
    public MembershipState State => Loops[0].Protocol.State;

    public static NodeName GetNodeName(int i) => new($"node-{i}");

    /// <summary>Starts the speakers and gives each an address. Skips the test if they cannot send pings.</summary>
    public void Start()
    {
        TestTools.RequireRoot("the raw sockets of pings");
        Run(seconds: 5);
        for (var i = 0; i < Loops.Count; i++)
            Inputs[i].Enqueue(new MembershipInput.ClaimAddresses([new IpAddress(IpFamily.IPv4, (UInt128)(100 + i))]));
        Run(seconds: 5);
        Assert.All(State.Members, member => Assert.Equal(MemberStatus.Present, member.Value));
        Assert.Equal(Loops.Count, Loops[0].Protocol.Owners.Count);
    }

    /// <summary>Advances the clock in steps of 10 ms and runs every gossip loop once per step.</summary>
    /// <param name="seconds">The simulated duration.</param>
    /// <param name="onStep">An additional action to run in each step.</param>
    /// <returns>The number of bytes that the first speaker allocated.</returns>
    public long Run(double seconds, Action? onStep = null)
    {
        var allocatedBytes = 0L;
        for (var end = Time.GetUtcNow().AddSeconds(seconds); Time.GetUtcNow() < end;)
        {
            Time.Advance(Step);
            onStep?.Invoke();
            for (var i = 0; i < Loops.Count; i++)
            {
                var allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
                Loops[i].RunIteration(CurrentKeys, true, Inputs[i]);
                allocatedBytes += i == 0 ? GC.GetAllocatedBytesForCurrentThread() - allocatedBefore : 0;
            }
        }

        return allocatedBytes;
    }

    /// <summary>Sends a datagram to the first speaker from a socket that belongs to no member.</summary>
    public void Send(ReadOnlySpan<byte> datagram) =>
        outsideSocket.SendTo(datagram, SocketFlags.None, new IPEndPoint(IPAddress.Loopback, ports[0]));

    public void Dispose()
    {
        outsideSocket.Dispose();
        Loops.ForEach(loop => loop.Dispose());
        pollers.ForEach(poller => poller.Dispose());
    }

    private Member CreateMember(int i) =>
        new Member(
            GetNodeName(i), new GossipEndpoint(IpAddress.FromBytes([127, 0, 0, (byte)(10 + i)]), (ushort)ports[i]));
}
