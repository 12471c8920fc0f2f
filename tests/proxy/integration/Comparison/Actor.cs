using Clarion.Tests.Integration.Proxy.Comparison.Peers;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>Transfers the bodies of one peer, and performs an incident when the peer reaches its phase.</summary>
/// <param name="incident">The incident of this peer, or <see cref="Incident.None"/>.</param>
/// <param name="onPhase">Runs before the incident of each phase, to wait for the other side.</param>
internal sealed class Actor(Peer peer, Incident incident, Func<Phase, Task> onPhase)
{
    /// <summary>The number of parts in which a slow peer transfers a body.</summary>
    private const int SlowParts = 7;

    /// <summary>Returns the callback for the middle of the headers, or null to send them in one piece.</summary>
    public Func<Task>? GetHalfway(Phase phase) => incident.Phase == phase ? () => ReachAsync(phase) : null;

    /// <exception cref="StoppedSendingException">The incident ends the peer's message.</exception>
    public async Task ReachAsync(Phase phase)
    {
        await onPhase(phase);
        if (phase == incident.Phase && !await PerformAsync())
            throw new StoppedSendingException();
    }

    /// <param name="middle">The phase in the middle of the body.</param>
    public async Task SendBodyAsync(Body body, Phase middle)
    {
        var parts = IsSlowIn(middle) ? SlowParts : 2;
        for (var part = 0; part < parts && body.Length > 0; part++)
        {
            if (part > 0)
                await ReachAsync(middle);
            await peer.SendDataAsync(body.Content[(body.Length * part / parts)..(body.Length * (part + 1) / parts)]);
        }

        await peer.EndBodyAsync();
    }

    /// <param name="middle">The phase that the first data starts.</param>
    public async Task<Delivery> ReadBodyAsync(Body expected, Phase middle)
    {
        var length = 0;
        var nextPhaseAt = 0;
        try
        {
            while (await peer.ReadDataAsync() is { IsEmpty: false } data)
            {
                if (!expected.HasAt(length, data))
                    return Delivery.Corrupted;
                length += data.Length;
                if (length < nextPhaseAt)
                    continue;
                nextPhaseAt = IsSlowIn(middle) ? nextPhaseAt + (expected.Length / SlowParts) : int.MaxValue;
                await ReachWhileReadingAsync(middle);
            }
        }
        catch (Exception exception) when (Wire.IsDisconnect(exception) && exception is not StoppedSendingException)
        {
            return Delivery.Truncated;
        }

        return length == expected.Length ? Delivery.Complete : Delivery.SilentlyTruncated;
    }

    private bool IsSlowIn(Phase phase) => incident.Act == Act.IsSlow && incident.Phase == phase;

    private async Task ReachWhileReadingAsync(Phase phase)
    {
        try
        {
            await ReachAsync(phase);
        }
        catch (StoppedSendingException) when (incident is (Side.Client, Act.HalfCloses, _))
        {
            // The client still wants the response.
        }
    }

    /// <returns>True if the peer continues with its message.</returns>
    private async Task<bool> PerformAsync()
    {
        var wire = peer.Wire;
        var stream = peer as Http2Peer;
        var isClient = incident.Side == Side.Client;
        switch (incident.Act)
        {
            case Act.Pauses:
                await Trial.PauseAsync(wire.Cancellation);
                return true;
            case Act.IsSlow:
                await Task.Delay(Combination.ShortTimeout / 4, TimeProvider.System, wire.Cancellation);
                return true;
            case Act.GoesAway:
                await stream!.Connection.GoAwayAsync(isClient ? 0 : stream.Id);
                return true;
            case Act.Stalls:
                return false;
            case Act.Closes or Act.ClosesAtOnce or Act.HalfCloses:
                var isInFrame = incident.Phase is Phase.InRequestHeaders or Phase.InResponseHeaders;
                await (stream is null || isInFrame ? wire.HalfCloseAsync() : stream.Connection.HalfCloseAsync());
                if (incident.Act != Act.HalfCloses)
                    wire.Close();
                return false;
            case Act.Resets or Act.AlwaysResets:
                wire.Reset();
                return false;
            case Act.ResetsStream:
                await stream!.ResetAsync(isClient ? Http2Error.Cancel : Http2Error.InternalError);
                return false;
            case Act.RefusesStream:
                await stream!.ResetAsync(Http2Error.RefusedStream);
                return false;
            case Act.RefusesWithGoaway:
                await stream!.Connection.GoAwayAsync(Math.Max(0, stream.Id - 2));
                stream.OnAborted();
                return false;
            default:
                return true;
        }
    }
}
