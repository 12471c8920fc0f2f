using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>An honest client that records every failure. Like a browser, it replaces closed idle connections.</summary>
internal sealed class Bystander(StallRoutes routes) : IDisposable
{
    public const string Address = "127.0.0.2";
    public const string Host = "www.sites.example";
    public const string WebSocketHost = "chat.sites.example";

    /// <summary>The timeout for a request. It ends before the proxy's header timeout would end an attack.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(25);

    private static readonly string[] Schemes = ["http", "https"];

    private readonly HttpClient keptClient = CreateClient(routes);
    private readonly List<ClientWebSocket> webSockets = [];
    private readonly ConcurrentQueue<(string Request, string Error)> failures = new();

    public IEnumerable<string> Failures => failures.GroupBy(
        failure => failure.Error,
        failure => failure.Request,
        (error, requests) => $"The bystander got \"{error}\" for: {string.Join(", ", requests.Distinct().Order())}.");

    /// <summary>Waits for the proxy, and opens the connections that stay open during the attack.</summary>
    public async Task StartAsync()
    {
        var cancellation = TestContext.Current.CancellationToken;
        foreach (var scheme in Schemes)
        {
            await Eventually.WaitUntilAsync(
                "the proxy serves the site", TimeSpan.FromMinutes(2),
                async token => (await keptClient.GetAsync($"{scheme}://{Host}/", token)).IsSuccessStatusCode,
                cancellation);
        }

        for (var i = 0; i < 10; i++)
        {
            var scheme = i % 2 == 0 ? "ws" : "wss";
            webSockets.Add(new ClientWebSocket { Options = { KeepAliveInterval = TimeSpan.Zero } });
            await webSockets[i].ConnectAsync(new Uri($"{scheme}://{WebSocketHost}/"), keptClient, cancellation);
        }

        await VisitAsync();
        Assert.Empty(Failures);
    }

    /// <summary>Sends each kind of request. After a failure it does nothing, so that timeouts do not add up.</summary>
    public async Task VisitAsync()
    {
        if (!failures.IsEmpty)
            return;
        using var newClient = CreateClient(routes);
        await VisitAsync(newClient, "new");
        await VisitAsync(keptClient, "kept");
    }

    /// <summary>Sends the first message on each WebSocket.</summary>
    public Task CheckWebSocketsAsync() =>
        Task.WhenAll(webSockets.Select(socket => RecordAsync("idle WebSocket", token => EchoAsync(socket, token))));

    public void Dispose()
    {
        webSockets.ForEach(socket => socket.Dispose());
        keptClient.Dispose();
    }

    private static HttpClient CreateClient(StallRoutes routes) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        SslOptions = StallRoutes.CreateTlsOptions(),
        ConnectCallback = async (context, _) =>
        {
            var port = context.DnsEndPoint.Port == 443 ? routes.TlsPort : routes.HttpPort;
            var socket = await LoopbackClient.ConnectAsync(Address, port);
            socket.NoDelay = true;
            return new NetworkStream(socket, ownsSocket: true);
        },
    });

    private static async Task EchoAsync(ClientWebSocket socket, CancellationToken cancellation)
    {
        await socket.SendAsync("x"u8.ToArray(), WebSocketMessageType.Text, true, cancellation);
        Assert.Equal(1, (await socket.ReceiveAsync(new byte[1], cancellation)).Count);
    }

    private static async Task SendAsync(HttpClient client, string scheme, string kind, CancellationToken cancellation)
    {
        // The client uses HTTP/2 with TLS, and HTTP/1.1 without it.
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{scheme}://{Host}/");
        request.Version = HttpVersion.Version20;
        var body = "";
        if (kind != "GET")
        {
            body = new string('b', 2_000);
            request.Method = HttpMethod.Post;
            request.Content = new StringContent(body);
            request.Headers.TransferEncodingChunked = kind == "chunked POST";
        }

        using var response = await client.SendAsync(request, cancellation);
        if (response.StatusCode != HttpStatusCode.OK)
            throw new HttpRequestException($"Status {(int)response.StatusCode}");
        Assert.Equal($"received {body}", await response.Content.ReadAsStringAsync(cancellation));
    }

    private Task VisitAsync(HttpClient client, string connection)
    {
        string[] kinds = ["GET", "POST", "chunked POST"];
        return Task.WhenAll(
            from scheme in Schemes
            from kind in kinds
            select RecordAsync($"{connection} {scheme} {kind}", token => SendAsync(client, scheme, kind, token)));
    }

    private async Task RecordAsync(string request, Func<CancellationToken, Task> send)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            await send(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            failures.Enqueue((request, "Timeout"));
        }
        catch (Exception exception) when (exception is HttpRequestException or WebSocketException)
        {
            failures.Enqueue((request, exception.GetBaseException().Message));
        }
    }
}
