using System.Net.Sockets;
using System.Net.WebSockets;
using Clarion.Testing.Clocks;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

public sealed class DeletedIngressTests : IngressProxyTest
{
    private readonly ManualTime time;

    public DeletedIngressTests()
        : this(new ManualTime())
    {
    }

    private DeletedIngressTests(ManualTime time)
        : base(time) => this.time = time;

    [Theory]
    [InlineData("deleted", false)]
    [InlineData("deleted next to a default backend", false)]
    [InlineData("edited", true)]
    [InlineData("replaced", true)]
    public async Task WebSocket_ends_after_five_minutes_unless_an_Ingress_still_serves_it(string change, bool isKept)
    {
        await StartServiceAsync("a/chat", handler: TestBackend.EchoWebSocketAsync);
        await StartServiceAsync("a/errors");
        var rules = $"rules: [{Rule("chat.example", "Prefix / chat")}]";
        Cluster.PutIngress("a/chat", rules);
        if (change == "deleted next to a default backend")
            Cluster.PutIngress("a/errors", $"defaultBackend: {Backend("errors")}");
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.ConnectCallback = async (_, _) => new NetworkStream(await ConnectAsync(), ownsSocket: true);
        using var client = new HttpMessageInvoker(handler);
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri("ws://chat.example/room"), client, Cancellation);

        Delete(Cluster.Informers.Ingress.Ingresses, "a/chat");
        if (isKept)
            Cluster.PutIngress(change == "edited" ? "a/chat" : "a/new", rules, Nginx("proxy-body-size=2m"));
        await UpdateProxyAsync();
        time.Advance(TimeSpan.FromMinutes(4));
        Assert.True(await TestBackend.EchoesAsync(socket));
        time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(isKept, await TestBackend.EchoesAsync(socket));
    }
}
