using Clarion.Bgp.Session;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>Simulates the connections between two BGP state machines in virtual time.</summary>
internal sealed class SimulatedBgpLink
{
    private readonly Outbox<PeerOutput> outbox = new();
    private readonly byte[] buffer = new byte[65_535];
    private readonly HashSet<int> openConnections = [];
    private readonly Queue<(PeerStateMachine Receiver, Action<PeerStateMachine> Deliver)> inFlight = new();
    private int lastConnectionId;

    public SimulatedBgpLink(PeerSettings left, PeerSettings right)
    {
        Left = new PeerStateMachine(left, false, 1, Now);
        Right = new PeerStateMachine(right, false, 2, Now);
    }

    public Instant Now { get; private set; } = Instant.Zero;

    public PeerStateMachine Left { get; set; }

    public PeerStateMachine Right { get; set; }

    /// <summary>Whether the right side only accepts connections and never initiates them.</summary>
    public bool IsRightPassive { get; set; } = true;

    /// <summary>Whether the link is down, so that all messages and connection attempts are lost.</summary>
    public bool IsLinkDown { get; set; }

    /// <summary>The total number of connection attempts by both sides.</summary>
    public int AttemptCount { get; private set; }

    /// <summary>The negotiated parameters from each Established output of either side.</summary>
    public List<SessionParameters> NegotiatedSessions { get; } = [];

    public void Run(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (true)
        {
            var next = Instant.Earliest(Left.NextDeadline, Right.NextDeadline);
            if (!(next <= end))
                break;
            Now = next.Value > Now ? next.Value : Now;
            FireTimers(Left);
            FireTimers(Right);
        }

        Now = end;
    }

    /// <summary>Passes an input to one side and delivers the resulting messages.</summary>
    public void SendInput(PeerStateMachine side, PeerInput input)
    {
        side.Handle(input, Now, outbox);
        DeliverAll(side);
    }

    /// <summary>Replaces the left side with a new state machine that continues its session.</summary>
    public void HandOverLeft()
    {
        var connection = Left.ConnectionId!.Value;
        var snapshot = Left.Detach(Now);
        Left = new PeerStateMachine(Left.Settings, true, 3, Now);
        Left.Resume(connection, snapshot, Now, outbox);
        DeliverAll(Left);
    }

    /// <summary>Delivers raw bytes to one side, as a misbehaving peer would.</summary>
    public void Inject(PeerStateMachine side, ReadOnlySpan<byte> bytes)
    {
        side.Receive(openConnections.Max(), bytes, Now, outbox);
        DeliverAll(side);
    }

    private void FireTimers(PeerStateMachine side)
    {
        side.OnDeadline(Now, outbox);
        DeliverAll(side);
    }

    /// <summary>
    /// Executes one side's outputs, and then any outputs that those trigger. Messages stay in order in each direction.
    /// </summary>
    private void DeliverAll(PeerStateMachine side)
    {
        ExecuteOutputs(side);
        while (inFlight.TryDequeue(out var arrival))
        {
            arrival.Deliver(arrival.Receiver);
            ExecuteOutputs(arrival.Receiver);
        }
    }

    private void ExecuteOutputs(PeerStateMachine side)
    {
        var otherSide = side == Left ? Right : Left;
        foreach (var output in outbox.Items)
        {
            switch (output)
            {
                case PeerOutput.Connect:
                    Connect(side, otherSide);
                    break;
                case PeerOutput.Send { Connection: var id, Message: var message }:
                    Send(otherSide, id, [.. message]);
                    break;
                case PeerOutput.Close { Connection: var id } when openConnections.Remove(id):
                    inFlight.Enqueue((otherSide, receiver => receiver.Handle(
                        new PeerInput.Disconnected(id, "the peer closed the connection"), Now, outbox)));
                    break;
                case PeerOutput.Established { Parameters: var parameters }:
                    NegotiatedSessions.Add(parameters);
                    break;
            }
        }

        outbox.Clear();
        while (side.WriteRoutes(buffer) is var length and > 0)
            Send(otherSide, side.ConnectionId!.Value, buffer[..length]);
    }

    private void Send(PeerStateMachine to, int connection, byte[] message)
    {
        if (!IsLinkDown)
            inFlight.Enqueue((to, receiver => receiver.Receive(connection, message, Now, outbox)));
    }

    private void Connect(PeerStateMachine side, PeerStateMachine otherSide)
    {
        AttemptCount++;
        if (IsLinkDown || (side == Right && IsRightPassive))
            return;
        var id = ++lastConnectionId;
        openConnections.Add(id);
        inFlight.Enqueue(
            (otherSide, receiver => receiver.Handle(new PeerInput.Connected(id, IsIncoming: true), Now, outbox)));
        inFlight.Enqueue((side, receiver => receiver.Handle(new PeerInput.Connected(id), Now, outbox)));
    }
}
