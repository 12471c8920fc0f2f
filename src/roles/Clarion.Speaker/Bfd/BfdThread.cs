using System.Collections.Concurrent;
using Clarion.Bfd;
using Clarion.Linux.Calls;
using Clarion.Linux.Datagrams;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bfd;

/// <summary>
/// All BFD sessions of this node on a thread of their own, which allocates nothing while nothing changes: a late packet
/// makes a router drop this node's routes.
/// </summary>
internal sealed class BfdThread(TimeProvider time, ILogger logger)
{
    /// <summary>RFC 5881 section 4: source ports begin here.</summary>
    private const int SourcePortMin = 49_152;

    /// <summary>It iterates at least so often, for the sake of liveness.</summary>
    private const int IterationMillisMax = 1_000;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<BfdLink> begun = new();
    private readonly ConcurrentQueue<BfdLink> ended = new();
    private readonly List<BfdLink> links = [];
    private readonly Dictionary<(IpAddress Local, ushort Port, string? Device), DatagramSocket> receivers = [];
    private readonly Outbox<BfdPacket> outbox = new();
    private readonly byte[] buffer = new byte[BfdPacket.Size * 4];
    private readonly SocketLoop loop = new("BFD", time);
    private Instant nextTry;
    private uint lastDiscriminator;
    private int lastSourcePort = SourcePortMin;
    private LinuxFailure lastFailure;

    public Instant? LastIteration => loop.LastIteration;

    /// <summary>Watches a peer until the link is disposed.</summary>
    /// <param name="target">Whom.</param>
    /// <param name="counts">Where to count.</param>
    /// <param name="changed">Called by the thread when the link's state is another one; must not block.</param>
    public BfdLink Begin(BfdTarget target, BfdCounts counts, Action changed)
    {
        var link = new BfdLink(this, target, Interlocked.Increment(ref lastDiscriminator), counts, changed);
        begun.Enqueue(link);
        loop.Signal();
        return link;
    }

    public void End(BfdLink link)
    {
        ended.Enqueue(link);
        loop.Signal();
    }

    public Task RunAsync(CancellationToken cancellationToken) => loop.RunAsync(Run, cancellationToken);

    private bool HasLinks => links.Exists(link => link.EndsAt is null);

    private void Run(ReadinessWait wait, CancellationToken cancellationToken)
    {
        try
        {
            // The sessions end before it does: else routers would drop the routes of a speaker that restarts.
            while (!cancellationToken.IsCancellationRequested || HasLinks)
                wait.Wait(Iterate(wait));
        }
        finally
        {
            foreach (var link in links)
            {
                link.Socket?.Dispose();
                link.Socket = null;
            }

            foreach (var receiver in receivers.Values)
                receiver.Dispose();
            receivers.Clear();
            // After a failure they are begun anew.
            foreach (var link in links.Where(link => link.EndsAt is null))
                begun.Enqueue(link);
            links.Clear();
        }
    }

    /// <returns>For how many milliseconds there is nothing to do.</returns>
    private int Iterate(ReadinessWait wait)
    {
        var now = loop.BeginIteration();
        ApplyChanges(wait, now);
        // What has come counts, also where this thread was late.
        foreach (var receiver in receivers)
            Receive(receiver.Value, receiver.Key, now);
        now = Instant.Now(time);
        var next = now + TimeSpan.FromMilliseconds(IterationMillisMax);
        foreach (var link in links)
        {
            if (link.Session is not { } session)
                continue;
            if (session.NextDeadline <= now)
                Send(link, session, now);
            link.Publish(session);
            next = Instant.Earlier(next, session.NextDeadline)!.Value;
        }

        return Math.Max(0, (int)Math.Ceiling((next - now).TotalMilliseconds));
    }

    private void ApplyChanges(ReadinessWait wait, Instant now)
    {
        var hasNew = false;
        while (begun.TryDequeue(out var link))
        {
            link.Session = new(link.Target.Settings, link.Discriminator, (ulong)now.Nanoseconds, now);
            links.Add(link);
            hasNew = true;
        }

        while (ended.TryDequeue(out var link))
        {
            // The peer is to know that the path is all right.
            link.Session?.Enable(false, now);
            link.EndsAt = now + (link.Target.Settings.TransmitInterval * link.Target.Settings.DetectMultiplier);
        }

        for (var i = links.Count - 1; i >= 0; i--)
        {
            if (links[i].EndsAt is { } end && (end <= now || IsReplaced(links[i])))
            {
                links[i].Socket?.Dispose();
                links.RemoveAt(i);
                CloseUnused(wait);
            }
        }

        if (hasNew || (nextTry <= now && links.Exists(link => link.Socket is null)))
            Open(wait, now);
    }

    /// <summary>The peer takes both for one session: the last words of the old one would end the new one.</summary>
    private bool IsReplaced(BfdLink ending) =>
        links.Exists(link => link.EndsAt is null && link.Target.IsSameSession(ending.Target));

    /// <summary>One that waits for its own socket gets a receiver with it: the interface may be a new one.</summary>
    private void CloseUnused(ReadinessWait wait)
    {
        var used = links.Where(link => link.Socket is not null).Select(link => link.Target.Receiver);
        foreach (var unused in receivers.Keys.Except(used).ToList())
        {
            if (receivers.Remove(unused, out var receiver))
                receiver.Dispose();
        }

        wait.Watch([.. receivers.Values]);
    }

    /// <summary>Opens what is missing; another program may have a port.</summary>
    private void Open(ReadinessWait wait, Instant now)
    {
        nextTry = now + RetryInterval;
        foreach (var link in links.Where(link => link.Socket is null && link.EndsAt is null))
        {
            var target = link.Target;
            var key = target.Receiver;
            // Several peers may send there: the one that may be the farthest counts.
            var hopsMax = links.Where(other => other.EndsAt is null && other.Target.Receiver == key)
                .Max(other => other.Target.HopsMax);
            if (receivers.TryGetValue(key, out var receiver))
            {
                receiver.KeepNear(target.Local.Family, hopsMax);
            }
            else if (DatagramSocket.TryOpen(
                key.Local, key.Port, hopsMax, key.Device, out receiver, out var refused))
            {
                receivers[key] = receiver!;
            }
            else
            {
                Tell(refused);
                continue;
            }

            lastSourcePort = lastSourcePort == ushort.MaxValue ? SourcePortMin : lastSourcePort + 1;
            if (DatagramSocket.TryOpen(
                target.Local, (ushort)lastSourcePort, hopsMax, target.Interface ?? target.Vrf, out var socket,
                out var failure))
                link.Socket = socket;
            else
                Tell(failure);
        }

        wait.Watch([.. receivers.Values]);
    }

    private void Receive(
        DatagramSocket receiver, (IpAddress Local, ushort Port, string? Device) address, Instant now)
    {
        while (receiver.TryReceive(buffer, out var length, out var from, out _))
        {
            if (BfdPacket.Read(buffer.AsSpan(0, length), out var packet) != BfdFault.None)
                continue;
            foreach (var link in links)
            {
                // Until both know each other the address tells who it is (RFC 5881 section 3).
                if (link.Target.Peer == from && link.Target.Receiver == address
                    && (packet.YourDiscriminator == 0 || packet.YourDiscriminator == link.Discriminator))
                {
                    link.Counts.AddReceived();
                    link.Session?.Handle(packet, now);
                    break;
                }
            }
        }
    }

    private void Send(BfdLink link, BfdSession session, Instant now)
    {
        session.OnDeadline(now, outbox);
        foreach (ref readonly var packet in outbox.Items)
        {
            packet.Write(buffer);
            if (link.Socket?.TrySend(
                buffer.AsSpan(0, BfdPacket.Size), link.Target.Peer, link.Target.Receiver.Port) == true)
                link.Counts.AddSent();
        }

        outbox.Clear();
    }

    private void Tell(LinuxFailure failure)
    {
        if (failure != lastFailure)
            Log.BfdSocketRefused(logger, failure);
        lastFailure = failure;
    }
}
