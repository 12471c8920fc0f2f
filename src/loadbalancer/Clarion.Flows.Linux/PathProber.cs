using System.Security.Cryptography;
using Clarion.Flows.Planning;
using Clarion.Flows.Probing;
using Clarion.Flows.Rules;
using Clarion.Linux.Datagrams;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;

namespace Clarion.Flows.Linux;

/// <summary>
/// Sends the path probes of one IP family and acknowledges those of other nodes. It works only together with the rules
/// from <see cref="ProbeRules"/>. Only one thread at a time may use it.
/// </summary>
public sealed class PathProber : IDisposable
{
    /// <summary>The limit of frames per <see cref="Poll"/> call, so that a flood cannot delay the probes.</summary>
    private const int MaxFramesPerPoll = 256;

    /// <summary>The limit of rounds per <see cref="Poll"/> call, so that the acks fit the receive buffer.</summary>
    private const int MaxRoundsPerPoll = 32;

    private static readonly TimeSpan PodMtuLifetime = TimeSpan.FromMilliseconds(250);

    private readonly PacketSocket loopback;
    private readonly DatagramSocket datagrams;
    private readonly IpFamily family;
    private readonly ushort gossipPort;
    private readonly Outbox<OutgoingProbe> outbox = new();
    private readonly byte[] buffer = new byte[ProbeFrame.MaxLength];
    private Dictionary<IpAddress, ProbedPath> paths = [];
    private ProbeKeys keys;
    private ProbePlan? plan;

    /// <summary>The socket that sends from <see cref="ProbePlan.ReplySource"/>, or null if there is none.</summary>
    private DatagramSocket? replies;

    private ushort podMtu;
    private Instant? podMtuExpiresAt;

    /// <summary>Opens the sockets.</summary>
    /// <param name="gossipPort">The destination port of control probes and acks, which is open between nodes.</param>
    /// <exception cref="IOException">A socket could not be opened.</exception>
    public PathProber(IpFamily family, ushort gossipPort, ProbeKeys keys)
    {
        this.family = family;
        this.keys = keys;
        if (!PacketSocket.TryOpen(ProbeRules.Loopback, CreateFilter(), out var packetSocket, out var failure))
            throw new IOException(failure.ToString());
        if (!DatagramSocket.TryOpen(family, 0, out var datagramSocket, out failure))
        {
            packetSocket!.Dispose();
            throw new IOException(failure.ToString());
        }

        loopback = packetSocket!;
        datagrams = datagramSocket!;
        this.gossipPort = gossipPort;
    }

    /// <summary>The socket that becomes readable when <see cref="Poll"/> has frames to process.</summary>
    public KernelSocket Socket => loopback;

    /// <summary>The time when <see cref="Poll"/> must run again, or <c>null</c> if no path is probed.</summary>
    public Instant? NextRound => paths.Values.Min(path => (Instant?)path.NextRound);

    /// <summary>The current status of each probed path, by carrier address.</summary>
    public IEnumerable<KeyValuePair<IpAddress, PathStatus>> Statuses =>
        paths.Select(path => KeyValuePair.Create(path.Key, path.Value.Status));

    /// <summary>Replaces the keys after a rotation. The paths keep their state.</summary>
    public void SetKeys(ProbeKeys next)
    {
        keys = next;
        loopback.SetFilter(CreateFilter());
    }

    /// <summary>Changes the probed paths. Paths that remain keep their state.</summary>
    /// <exception cref="IOException">The socket for replies could not be opened.</exception>
    public void SetPlan(ProbePlan next, Instant now)
    {
        if (next.ReplySource != plan?.ReplySource)
        {
            replies?.Dispose();
            replies = null;
            if (next.ReplySource is { } source
                && !DatagramSocket.TryOpenTransparent(source, out replies, out var failure))
                throw new IOException(failure.ToString());
        }

        plan = next;
        podMtuExpiresAt = null;
        var previous = paths;
        paths = [];
        foreach (var target in next.Targets)
        {
            var path = previous.GetValueOrDefault(target.Address) ?? new ProbedPath(target, now);
            path.Target = target;
            paths[target.Address] = path;
        }
    }

    /// <summary>Processes the received probes and acks, and sends the probes that are due. It never blocks.</summary>
    public void Poll(Instant now)
    {
        if (plan is null)
            return;
        for (var i = 0; i < MaxFramesPerPoll && loopback.TryReceive(buffer, out var length, out _); i++)
        {
            if (ProbeFrame.TryRead(buffer.AsSpan(0, length), family, keys, out var message))
                Receive(message, plan, now);
        }

        foreach (var path in paths.Values.Where(path => now >= path.NextRound).Take(MaxRoundsPerPoll))
            path.BeginRound(plan, BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))), now, outbox);
        // A probe that cannot be sent counts as lost.
        foreach (var probe in outbox.Items)
        {
            if (probe.Message.Kind == ProbeKind.Control)
            {
                SendDatagram(datagrams, probe.Message);
                continue;
            }

            var frameLength = ProbeFrame.Write(probe, plan.LoadBalancerIp, keys, buffer);
            _ = loopback.TrySend(buffer.AsSpan(0, frameLength), out _);
        }

        outbox.Clear();
    }

    public void Dispose()
    {
        loopback.Dispose();
        datagrams.Dispose();
        replies?.Dispose();
    }

    /// <summary>Creates a filter that accepts only messages with the token of one of the keys.</summary>
    private PacketFilter CreateFilter()
    {
        var payloadOffset = (uint)ProbeFrame.GetPayloadOffset(family);
        var accept = BpfInstruction.Accept(payloadOffset + ProbeMessage.Length);
        return new PacketFilter(ProbeFrame.GetEtherType(family),
        [
            BpfInstruction.LoadWordAt(payloadOffset),
            BpfInstruction.SkipIfEqual((uint)(ProbeMessage.Magic >> 32), 1, 0),
            BpfInstruction.Accept(0),
            BpfInstruction.LoadWordAt(payloadOffset + ProbeMessage.SignatureOffset),
            .. keys.Tokens.SelectMany(token => new[] { BpfInstruction.SkipIfEqual(token, 0, 1), accept }),
            BpfInstruction.Accept(0),
        ]);
    }

    private void Receive(ProbeMessage message, ProbePlan current, Instant now)
    {
        // The socket also receives this node's own probes. A node that is not a peer yet gets no ack at all: the tunnel
        // would drop its forwarded probes, and it would conclude that the path is blocked.
        if (message.Recipient != current.Address || !current.Peers.Contains(message.Sender))
            return;

        if (message.IsAck)
            paths.GetValueOrDefault(message.Sender)?.OnAck(message, GetPodMtu(current, now), now);
        else
            Acknowledge(message, current, now);
    }

    private void Acknowledge(ProbeMessage probe, ProbePlan current, Instant now)
    {
        var ack = probe.CreateAck(GetPodMtu(current, now));
        if (probe.Kind == ProbeKind.Segment && replies is not null && current.ReplyPeers.Contains(probe.Sender))
        {
            SendDatagram(replies, ack with { Kind = ProbeKind.Reply });
            ack = ack with { HasReply = true };
        }

        SendDatagram(datagrams, ack);
    }

    private void SendDatagram(DatagramSocket socket, ProbeMessage message)
    {
        Span<byte> payload = stackalloc byte[ProbeMessage.Length];
        message.Write(payload, keys);
        _ = socket.TrySend(payload, message.Recipient, gossipPort);
    }

    private ushort GetPodMtu(ProbePlan current, Instant now)
    {
        if (podMtuExpiresAt is null || now >= podMtuExpiresAt)
        {
            // A pod without a route has been deleted. It receives no datagrams, so it does not limit their size.
            var lowestMtu = current.DatagramPods.Min(pod => RouteMtu.Find(pod, out _));
            podMtu = ushort.CreateSaturating(lowestMtu ?? ushort.MaxValue);
            podMtuExpiresAt = now + PodMtuLifetime;
        }

        return podMtu;
    }
}
