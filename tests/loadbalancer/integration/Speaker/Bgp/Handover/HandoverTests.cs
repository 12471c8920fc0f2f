using System.Net.Sockets;
using System.Text;
using Clarion.Api.Reports;
using Clarion.Bgp.Messages;
using Clarion.Hosting;
using Clarion.Primitives;
using Clarion.Speaker.Bfd;
using Clarion.Speaker.Bgp.Handover;
using Clarion.Testing.Network;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Bgp.Handover;

/// <summary>Tests how a stopping speaker hands its BGP session to the next speaker on its node.</summary>
public sealed class HandoverTests(EmbeddedApiServerFixture api) : LoopbackRouterTest(api, "127.0.0.11")
{
    private const string Key = "the gossip key";
    private const int SessionEstablishedEvent = 1370;
    private const int SessionLostEvent = 1371;
    private const int WaitingEvent = 1373;
    private const int HandedOverEvent = 1420;
    private const int HandoverFailedEvent = 1421;
    private const int HandoverRejectedEvent = 1422;
    private const int SuccessorIsSlowEvent = 1427;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Successor_continues_the_session_whatever_the_reason_for_the_stop(bool isPodDeleted)
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await AdvertiseAsync();
        var successor = await StartSuccessorAsync();

        if (isPodDeleted)
            await Cluster.DeletePodAsync("a");
        await speaker.StopAsync();

        Assert.Contains("Handed 1 BGP", Assert.Single(speaker.Log.GetMessages(HandedOverEvent)));
        await successor.Log.WaitForMessageAsync(SessionEstablishedEvent, "tor", Cancellation);
        await Cluster.SendAsync(HttpMethod.Delete, $"{PeersPath}/tor", null);
        Assert.Equal(NotificationCode.PeerDeconfigured, ReadNotification(session));
        Assert.False(HasPendingConnection);
    }

    [Fact]
    public async Task Message_that_arrives_in_two_parts_around_the_handover_is_processed()
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await AdvertiseAsync();
        var successor = await StartSuccessorAsync();
        var message = Notification.CreateWithMessage(NotificationCode.AdministrativeReset, "in two parts").Encode();
        session.Send(message.AsSpan(0, 10));

        await speaker.StopAsync();
        session.Send(message.AsSpan(10));

        await successor.Log.WaitForMessageAsync(SessionLostEvent, "in two parts", Cancellation);
    }

    [Fact]
    public async Task Session_restarts_if_the_successor_has_other_settings()
    {
        // Node b applies the edit only in its turn.
        var speaker = await StartFirstSpeakerAsync("b");
        using var first = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established, "b");
        await EditAsync("""{"holdTime": "30s"}""");
        await StartSuccessorAsync("b");

        await speaker.StopAsync();

        using var second = await AcceptAsync(holdSeconds: 30);
    }

    [Fact]
    public async Task Successor_makes_the_router_drop_the_routes_of_a_session_that_is_no_longer_configured()
    {
        var speaker = await StartFirstSpeakerAsync("b");
        using var first = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established, "b");
        await EditAsync("""{"sourceAddress": "127.0.0.12"}""");
        await StartSuccessorAsync("b");

        await speaker.StopAsync();

        Assert.Equal(NotificationCode.PeerDeconfigured, ReadNotification(first));
        using var second = await AcceptAsync();
    }

    [Theory]
    [InlineData("another key", "a")]
    [InlineData(Key, "b")]
    public async Task Process_without_the_key_or_on_another_node_gets_no_session(string key, string node)
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);
        await using var receiver = HandoverReceiver.TryStart(
            CreateScope(key, node), () => { }, TimeProvider.System, speaker.Log);

        await speaker.StopAsync();

        Assert.Contains("gossip key", Assert.Single(speaker.Log.GetMessages(HandoverFailedEvent)));
        Assert.Equal(NotificationCode.AdministrativeShutdown, ReadNotification(session));
        Assert.Null(receiver!.Take());
    }

    [Fact]
    public async Task Process_that_relays_the_authentication_gets_no_session()
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);
        var scope = CreateScope(Key, "a");
        var listener = Listen(scope);
        var stop = speaker.StopAsync();
        using var predecessor = await listener.AcceptAsync(Cancellation);
        listener.Dispose();
        await using var receiver = HandoverReceiver.TryStart(scope, () => { }, TimeProvider.System, speaker.Log);
        using var relay = UnixSocket.Create();
        await relay.ConnectAsync(scope.SuccessorEndPoint, Cancellation);

        var greeting = new byte[100];
        predecessor.Send(greeting.AsSpan(0, await relay.ReceiveAsync(greeting, Cancellation)));
        await stop;

        Assert.Contains("gossip key", Assert.Single(speaker.Log.GetMessages(HandoverFailedEvent)));
        Assert.Equal(0, await predecessor.ReceiveAsync(greeting, Cancellation));
    }

    [Fact]
    public async Task Successor_rejects_a_process_without_the_key_and_still_takes_over()
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);
        var successor = await StartSuccessorAsync();
        using var address = new LongUnixAddress();
        using var other = await address.ConnectAsync(CreateScope(Key, "a").SuccessorEndPoint, Cancellation);

        other.Send(new byte[1_000]);

        await successor.Log.WaitForMessageAsync(HandoverRejectedEvent, "gossip key", Cancellation);
        await speaker.StopAsync();
        Assert.Single(speaker.Log.GetMessages(HandedOverEvent));
    }

    [Fact]
    public async Task Session_is_closed_if_the_successor_uses_another_format()
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);
        using var listener = Listen(CreateScope(Key, "a"));

        var stop = speaker.StopAsync();
        using var predecessor = await listener.AcceptAsync(Cancellation);
        predecessor.Send([HandoverWriter.Version + 1]);
        await stop;

        Assert.Contains("uses format 2", Assert.Single(speaker.Log.GetMessages(HandoverFailedEvent)));
        Assert.Equal(NotificationCode.AdministrativeShutdown, ReadNotification(session));
    }

    [Fact]
    [Slow]
    public async Task Successor_that_acknowledges_too_late_still_has_the_session()
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);
        var scope = CreateScope(Key, "a");
        await using var receiver = HandoverReceiver.TryStart(scope, () => { }, TimeProvider.System, speaker.Log);

        await speaker.StopAsync();

        Assert.Single(speaker.Log.GetMessages(SuccessorIsSlowEvent));
        Assert.Empty(speaker.Log.GetMessages(HandedOverEvent));
        using var inheritance = receiver!.Take();
        await inheritance!.CompleteAsync(new BfdThread(TimeProvider.System, speaker.Log), TimeProvider.System);
        Assert.Equal(NotificationCode.PeerDeconfigured, ReadNotification(session));
    }

    [Fact]
    public async Task Session_is_closed_if_the_successor_dies_during_the_handover()
    {
        var speaker = await StartFirstSpeakerAsync();
        using var session = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);
        var scope = CreateScope(Key, "a");
        using var listener = Listen(scope);

        var stop = speaker.StopAsync();
        using (var channel = new HandoverChannel(await listener.AcceptAsync(Cancellation), scope))
        {
            await channel.AuthenticatePredecessorAsync(Cancellation);
            (await channel.ReceiveSocketsAsync(Cancellation)).ForEach(handle => handle.Dispose());
        }

        await stop;
        Assert.Single(speaker.Log.GetMessages(HandoverFailedEvent));
        SocketError error;
        while (session.Receive(new byte[MessageHeader.MaxLength], SocketFlags.None, out error) > 0)
            continue;
        Assert.True(error is SocketError.Success or SocketError.ConnectionReset, $"unexpected result {error}");
        Cluster.StartSpeaker("a");
        using var second = await AcceptAsync();
    }

    private static Socket Listen(HandoverScope scope)
    {
        var listener = UnixSocket.Bind(scope.SuccessorEndPoint);
        listener.Listen();
        return listener;
    }

    private HandoverScope CreateScope(string key, string node) => new(
        Cluster.Namespace, new NodeName(Cluster.GetNodeName(node)), () => [Encoding.UTF8.GetBytes(key)]);

    private async Task<RunningSpeaker> StartFirstSpeakerAsync(string node = "a")
    {
        await Cluster.CreateGossipKeyAsync(Key);
        return await StartSpeakerAsync(node: node);
    }

    private async Task<RunningSpeaker> StartSuccessorAsync(string node = "a")
    {
        var successor = Cluster.StartSpeaker(node);
        await successor.Log.WaitForMessageAsync(WaitingEvent, "Waiting", Cancellation);
        return successor;
    }
}
