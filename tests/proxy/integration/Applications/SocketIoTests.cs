using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Proxy.Applications;

/// <summary>Runs python-socketio as the client and the server.</summary>
[NeedsTools]
public sealed class SocketIoTests : ApplicationTest
{
    private const string ServerScript = """
        import sys
        import socketio
        from aiohttp import web

        server = socketio.AsyncServer(async_mode="aiohttp")

        @server.event
        async def echo(session, text):
            return f"{text} over {server.transport(session)}"

        application = web.Application()
        server.attach(application)
        web.run_app(application, host="127.0.0.1", port=int(sys.argv[1]))
        """;

    /// <summary>The second connection starts with long polling and then upgrades to a WebSocket.</summary>
    private const string ClientScript = """
        import asyncio
        import sys
        import socketio

        async def main():
            for transports in [["polling"], ["polling", "websocket"], ["websocket"]]:
                client = socketio.AsyncClient(reconnection=False, request_timeout=50)
                await client.connect(sys.argv[1], transports=transports, wait_timeout=50)
                print(await client.call("echo", "hello"), flush=True)
                await client.disconnect()

        asyncio.run(main())
        """;

    [Fact]
    public async Task Client_exchanges_events_with_long_polling_and_upgrades_to_a_WebSocket()
    {
        var python = TestTools.GetPath("python-socketio");
        var serverPort = FreePorts.Take(1)[0];
        await using var server = new Command(python, "-c", ServerScript, $"{serverPort}").Start();
        await RouteToAsync(server, serverPort);

        var output = await new Command(python, "-c", ClientScript, ProxyUrl).RunOrThrowAsync(Cancellation);

        Assert.Equal(["hello over polling", "hello over websocket", "hello over websocket"], output.Split('\n'));
    }
}
