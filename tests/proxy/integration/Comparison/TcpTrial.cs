using Clarion.Tests.Integration.Proxy.Comparison.Peers;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>Plays the client of a <see cref="TcpCombination"/> against a <see cref="TrialBackend"/>.</summary>
/// <remarks>
/// Like most libraries, the HTTP/1.x client reads a response only if it could send its whole request. The clients of
/// HTTP/2 and of relayed connections also read after a failed write.
/// </remarks>
internal sealed class TcpTrial : Trial
{
    private const int MaxWarmUpRequests = 100;

    private readonly CancellationTokenSource deadline = new();
    private readonly TrialProgress progress;
    private readonly TcpCombination combination;
    private readonly Site site;
    private readonly TrialBackend backend;
    private int status;

    public TcpTrial(TcpCombination combination, Site site)
    {
        this.combination = combination;
        this.site = site;
        progress = new TrialProgress(deadline.Token);
        backend = new TrialBackend(combination, site, progress, EndpointCount);
    }

    public override Combination Combination => combination;

    public override IReadOnlyList<int> EndpointPorts => backend.Ports;

    private Incident Incident => combination.Incident.Side == Side.Client ? combination.Incident : Incident.None;

    public override async Task<Outcome> RunAsync(Entrance entrance)
    {
        deadline.CancelAfter(HangTimeout);
        Wire? wire = null;
        Delivery response;
        try
        {
            if (combination.ReusesConnection)
                await WarmUpAsync(entrance);
            await backend.StartAsync();
            wire = await ConnectAsync(entrance.Port);
            response = await ExchangeAsync(wire, entrance.Path);
        }
        catch (OperationCanceledException)
        {
            response = Delivery.Hangs;
        }
        catch (Exception exception) when (Wire.IsDisconnect(exception))
        {
            response = status == 0 ? Delivery.Nothing : Delivery.Truncated;
        }

        // A client that has left observes nothing. After it has reset only its stream, the connection stays open.
        if (combination.ClientLeaves && response is not (Delivery.Hangs or Delivery.Corrupted))
        {
            response = Delivery.Nothing;
            status = 0;
        }
        else
        {
            wire?.Dispose();
        }

        progress.ClientFinished.Set();
        var outcome = await backend.ObserveAsync(response, status);
        wire?.Dispose();
        if (!deadline.IsCancellationRequested && !await ServesNextRequestsAsync(entrance))
            outcome = outcome with { Flaws = outcome.Flaws | Flaws.BreaksNextRequest };
        Stop();
        return outcome;
    }

    public override void Dispose()
    {
        Stop();
        deadline.Dispose();
    }

    private void Stop()
    {
        deadline.Cancel();
        backend.Dispose();
    }

    private async Task<Wire> ConnectAsync(int port)
    {
        var socket = await LoopbackClient.ConnectAsync("127.0.0.1", port);
        socket.NoDelay = true;
        return new Wire(socket, deadline.Token);
    }

    /// <summary>Sends requests until the proxy has an idle connection to each endpoint.</summary>
    private async Task WarmUpAsync(Entrance entrance)
    {
        using var wire = await ConnectAsync(entrance.HttpPort);
        for (var i = 0; i < MaxWarmUpRequests && !backend.IsWarm; i++)
            await TryRequestAsync(wire, entrance.Path);
        await PauseAsync(deadline.Token);
    }

    private async Task<bool> ServesNextRequestsAsync(Entrance entrance)
    {
        if (combination.Route != RouteKind.Http || combination.Incident.Act == Act.IsDown)
            return true;
        backend.EndIncident();
        try
        {
            using var wire = await ConnectAsync(entrance.HttpPort);
            return await TryRequestAsync(wire, entrance.Path) && await TryRequestAsync(wire, entrance.Path);
        }
        catch (Exception exception) when (exception is OperationCanceledException || Wire.IsDisconnect(exception))
        {
            return false;
        }
    }

    /// <summary>Sends a POST, so that no retry hides a failure.</summary>
    private static async Task<bool> TryRequestAsync(Wire wire, string path)
    {
        var peer = new Http1Peer(wire);
        await peer.SendRequestHeadersAsync("POST", path, new Body(Framing.Length, 0));
        var isSuccess = await peer.ReadResponseHeadersAsync() == 200;
        await DiscardBodyAsync(peer);
        return isSuccess;
    }

    private async Task<Delivery> ExchangeAsync(Wire wire, string path)
    {
        var isHttp2 = combination.Client == ClientVersion.Http2;
        if (combination.ClientUsesTls)
            await wire.StartClientTlsAsync(site.Certificate, isHttp2);
        if (combination.Route == RouteKind.WebSocket
            && await new Http1Peer(wire).RequestUpgradeAsync(path) is not 101 and var refusal)
        {
            status = refusal;
            return Delivery.Error;
        }

        var version = combination.Client == ClientVersion.Http10 ? "HTTP/1.0" : "HTTP/1.1";
        Peer peer = isHttp2 ? await Http2Connection.ConnectAsync(wire) : new Http1Peer(wire, version);
        var actor = new Actor(peer, Incident, OnPhaseAsync);
        try
        {
            await SendRequestAsync(peer, actor, path);
        }
        catch (Exception exception) when (exception is StoppedSendingException
            || ((isHttp2 || combination.Route != RouteKind.Http) && Wire.IsDisconnect(exception)))
        {
            // A response can still arrive.
        }

        status = await peer.ReadResponseHeadersAsync();
        progress.ClientHasHeaders.Set();
        if (status == 200)
            return await actor.ReadBodyAsync(combination.Traffic.Response, Phase.InResponseBody);
        if (status == TrialBackend.RejectionStatus)
            return await actor.ReadBodyAsync(Body.Small, Phase.InResponseBody);
        await DiscardBodyAsync(peer);
        return Delivery.Error;
    }

    private async Task SendRequestAsync(Peer peer, Actor actor, string path)
    {
        var (_, method, body, _) = combination.Traffic;
        var isGrpcCall = combination is { Client: ClientVersion.Http2, Backend: BackendProtocol.Grpc }
            && method == "POST" && body.Framing == Framing.Chunks;
        var header = isGrpcCall ? "content-type: application/grpc" : null;
        await actor.ReachAsync(Phase.BeforeRequest);
        await peer.SendRequestHeadersAsync(method, path, body, header, actor.GetHalfway(Phase.InRequestHeaders));
        await actor.ReachAsync(Phase.AfterRequestHeaders);
        await actor.SendBodyAsync(body, Phase.InRequestBody);
        await actor.ReachAsync(Phase.AfterRequest);
    }

    private async Task OnPhaseAsync(Phase phase)
    {
        // The pause lets an early response arrive in the middle of the upload.
        if (phase == Phase.InRequestBody && combination.Incident.IsEarlyResponse)
            await PauseAsync(deadline.Token);
        if (phase == Phase.InResponseBody)
            progress.ClientHasData.Set();
        if (phase == Phase.AfterRequest && Incident.Phase == phase && Incident.Act != Act.ClosesAtOnce)
            await progress.BackendHasRequest.WaitAsync();
    }

    private static async Task DiscardBodyAsync(Peer peer)
    {
        ReadOnlyMemory<byte> data;
        do
            data = await peer.ReadDataAsync();
        while (!data.IsEmpty);
    }
}
