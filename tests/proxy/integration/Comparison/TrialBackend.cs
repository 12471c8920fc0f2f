using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Clarion.Testing.Network;
using Clarion.Tests.Integration.Proxy.Comparison.Peers;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>
/// The endpoints of a <see cref="TcpTrial"/>. The incident happens at the first endpoint that the proxy selects, so the
/// outcome does not depend on load balancing.
/// </summary>
internal sealed class TrialBackend : IDisposable
{
    /// <summary>The status of an early rejection. Neither proxy generates it.</summary>
    public const int RejectionStatus = 409;

    private readonly TcpCombination combination;
    private readonly Site site;
    private readonly TrialProgress progress;
    private readonly List<LoopbackListener> listeners = [];
    private readonly ConcurrentBag<Wire> wires = [];
    private readonly ConcurrentBag<Task> requests = [];

    /// <summary>The last warm-up request of each connection, and the number of its endpoint.</summary>
    private readonly ConcurrentDictionary<Wire, (Peer Peer, int Endpoint)> idleConnections = [];

    private volatile bool isStarted;
    private int flaws;
    private int hadIncident;
    private int runs;

    public TrialBackend(TcpCombination combination, Site site, TrialProgress progress, int endpointCount)
    {
        this.combination = combination;
        this.site = site;
        this.progress = progress;
        var liveCount = Incident.Act switch { Act.IsDown => 0, Act.IsPartlyDown => 1, _ => endpointCount };
        foreach (var endpoint in Enumerable.Range(0, liveCount))
            listeners.Add(new LoopbackListener(socket => ServeConnectionAsync(socket, endpoint)));
        Ports =
        [
            .. ClosedPorts.Value.Take(endpointCount - liveCount),
            .. listeners.Select(listener => IPEndPoint.Parse(listener.Endpoint).Port),
        ];
    }

    public IReadOnlyList<int> Ports { get; }

    /// <summary>Whether every endpoint has served a warm-up request.</summary>
    public bool IsWarm => idleConnections.Values.DistinctBy(idle => idle.Endpoint).Count() == listeners.Count;

    private static Lazy<int[]> ClosedPorts { get; } = new(() => FreePorts.Take(3));

    private Incident Incident => combination.Incident.Side == Side.Backend ? combination.Incident : Incident.None;

    /// <summary>Ends the warm-up, and performs an incident that is for idle connections.</summary>
    public async Task StartAsync()
    {
        isStarted = true;
        if (!combination.ReusesConnection || Incident.Phase != Phase.BeforeRequest || Incident == Incident.None)
            return;
        hadIncident = 1;
        foreach (var (peer, _) in idleConnections.Values)
            await IgnoreDisconnectAsync(CreateActor(peer, Incident).ReachAsync(Phase.BeforeRequest));
        await Trial.PauseAsync(progress.Deadline);
    }

    /// <summary>Waits until the endpoints have finished their requests, and adds what they have observed.</summary>
    public async Task<Outcome> ObserveAsync(Delivery response, int status)
    {
        if (combination.Incident.Act == Act.ClosesAtOnce && !await progress.BackendHasRequest.TryWaitAsync())
            Report(Flaws.LosesRequest);
        // The request of a client that has left can still be on its way.
        if (combination.ClientLeaves)
            await Trial.PauseAsync(CancellationToken.None);
        var all = Task.WhenAll(requests);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (all.IsFaulted)
            await all;
        if (all.IsCanceled && response != Delivery.Hangs)
            Report(Flaws.HoldsBackend);
        return new Outcome(response, status, Volatile.Read(ref runs), (Flaws)Volatile.Read(ref flaws));
    }

    /// <summary>Makes the endpoints respond to all further requests, as in the warm-up.</summary>
    public void EndIncident() => isStarted = false;

    public void Dispose()
    {
        listeners.ForEach(listener => listener.Dispose());
        while (wires.TryTake(out var wire))
            wire.Dispose();
    }

    private static async Task IgnoreDisconnectAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (Exception exception) when (Wire.IsDisconnect(exception))
        {
            // The proxy or the incident has ended the connection.
        }
    }

    private void Report(Flaws flaw) => Interlocked.Or(ref flaws, (int)flaw);

    private Actor CreateActor(Peer peer, Incident incident) => new(peer, incident, phase => OnPhaseAsync(peer, phase));

    /// <summary>Returns the incident if it is due at this point and has not happened yet.</summary>
    private Incident TakeIncident(bool isNewConnection)
    {
        if (isNewConnection != (Incident.Phase == Phase.BeforeRequest))
            return Incident.None;
        return Interlocked.Exchange(ref hadIncident, 1) == 0 || Incident.Act == Act.AlwaysResets
            ? Incident
            : Incident.None;
    }

    private async Task ServeConnectionAsync(Socket socket, int endpoint)
    {
        socket.NoDelay = true;
        var wire = new Wire(socket, progress.Deadline);
        wires.Add(wire);
        // Waiting for the first byte keeps the incident from racing with the proxy's first write.
        await socket.ReceiveAsync(new byte[1], SocketFlags.Peek, progress.Deadline);
        if (isStarted)
            await CreateActor(new Http1Peer(wire), TakeIncident(isNewConnection: true)).ReachAsync(Phase.BeforeRequest);
        await IgnoreDisconnectAsync(ServeRequestsAsync(wire, endpoint));
        await wire.HalfCloseAsync();
    }

    private async Task ServeRequestsAsync(Wire wire, int endpoint)
    {
        if (combination.Backend == BackendProtocol.Grpc)
        {
            var connection = await Http2Connection.AcceptAsync(wire);
            await foreach (var stream in connection.Requests)
                _ = StartRequest(stream, endpoint);
            return;
        }

        if (combination.Backend == BackendProtocol.Https)
            await wire.StartServerTlsAsync(site.ServerContext);
        if (combination.Route == RouteKind.WebSocket)
            await new Http1Peer(wire).AcceptUpgradeAsync();
        while (true)
        {
            var peer = new Http1Peer(wire);
            await peer.ReadRequestHeadersAsync();
            await StartRequest(peer, endpoint);
        }
    }

    private Task StartRequest(Peer peer, int endpoint)
    {
        if (!isStarted)
        {
            idleConnections[peer.Wire] = (peer, endpoint);
            return RespondToOtherRequestAsync(peer);
        }

        var expectsReuse = combination.ReusesConnection && Volatile.Read(ref hadIncident) == 0 && requests.IsEmpty;
        if (expectsReuse && !idleConnections.ContainsKey(peer.Wire))
            Report(Flaws.MissesReuse);
        var request = ServeRequestAsync(peer, TakeIncident(isNewConnection: false));
        requests.Add(IgnoreDisconnectAsync(request));
        return request;
    }

    private async Task ServeRequestAsync(Peer peer, Incident incident)
    {
        if (incident.Act is not (Act.RefusesStream or Act.RefusesWithGoaway))
            Interlocked.Increment(ref runs);
        var actor = CreateActor(peer, incident);
        try
        {
            if (incident.IsRejection)
                await RejectAsync(peer, actor, incident.Act);
            else
                await ExchangeAsync(peer, actor, incident);
        }
        catch (StoppedSendingException) when (incident.Phase != Phase.AfterResponse)
        {
            if (incident.Act == Act.Stalls)
                await progress.ClientFinished.WaitAsync();
            await peer.WaitForAbortAsync();
            throw;
        }
    }

    private async Task ExchangeAsync(Peer peer, Actor actor, Incident incident)
    {
        var response = combination.Traffic.Response;
        await actor.ReachAsync(Phase.AfterRequestHeaders);
        if (incident.Act == Act.RespondsEarly)
            await peer.SendResponseHeadersAsync(200, response);
        await ReadRequestBodyAsync(actor);
        await actor.ReachAsync(Phase.AfterRequest);
        if (incident.Act != Act.RespondsEarly)
            await peer.SendResponseHeadersAsync(200, response, actor.GetHalfway(Phase.InResponseHeaders));
        await actor.ReachAsync(Phase.AfterResponseHeaders);
        await actor.SendBodyAsync(response, Phase.InResponseBody);
        await actor.ReachAsync(Phase.AfterResponse);
    }

    private async Task RejectAsync(Peer peer, Actor actor, Act act)
    {
        await RespondAsync(peer, RejectionStatus);
        if (act == Act.RejectsAndCloses && peer is Http2Peer stream)
        {
            await stream.ResetAsync(Http2Error.NoError);
        }
        else if (act == Act.RejectsAndCloses)
        {
            await peer.Wire.HalfCloseAsync();
            peer.Wire.Close();
            throw new EndOfStreamException();
        }
        else
        {
            if (act == Act.RejectsAndStopsReading)
                await progress.ClientFinished.WaitAsync();
            await ReadRequestBodyAsync(actor);
        }
    }

    private static async Task RespondToOtherRequestAsync(Peer peer)
    {
        await peer.ReadDataAsync();
        await RespondAsync(peer, 200);
    }

    private static async Task RespondAsync(Peer peer, int status)
    {
        await peer.SendResponseHeadersAsync(status, Body.Small);
        await peer.SendDataAsync(Body.Small.Content);
        await peer.EndBodyAsync();
    }

    private async Task ReadRequestBodyAsync(Actor actor)
    {
        var delivery = await actor.ReadBodyAsync(combination.Traffic.Request, Phase.InRequestBody);
        if (delivery is Delivery.Corrupted or Delivery.SilentlyTruncated)
            Report(Flaws.DamagesRequest);
        if (delivery != Delivery.Complete)
            throw new EndOfStreamException();
    }

    private async Task OnPhaseAsync(Peer peer, Phase phase)
    {
        if (phase == Phase.AfterRequest)
            progress.BackendHasRequest.Set();
        if (phase != combination.Incident.Phase)
            return;
        switch (combination.Incident)
        {
            // The proxy must forward what it has, as an event stream requires.
            case (Side.Backend, Act.Pauses, Phase.AfterResponseHeaders):
                if (!await progress.ClientHasHeaders.TryWaitAsync())
                    Report(Flaws.DelaysResponse);
                break;
            case (Side.Backend, Act.Pauses, Phase.InResponseBody):
                if (!await progress.ClientHasData.TryWaitAsync())
                    Report(Flaws.DelaysResponse);
                break;

            // The proxy must abort the request of a client that has left.
            case { Phase: >= Phase.AfterRequest } when combination.ClientLeaves:
                await peer.WaitForAbortAsync();
                throw new EndOfStreamException();

            // The client's incident comes first.
            case (Side.Client, not Act.IsSlow, >= Phase.AfterRequest):
                await Trial.PauseAsync(progress.Deadline);
                break;
        }
    }
}
