using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Clarion.Primitives;
using Clarion.Proxy.Filters.Access;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>The base class for tests of access controls.</summary>
public abstract class AccessFilterTest : ManualTimeProxyTest
{
    protected const string First = "127.0.0.2";
    protected const string Second = "127.0.0.3";

    protected AccessFilterTest()
        : this(new AccessOptions())
    {
    }

    private protected AccessFilterTest(AccessOptions options)
        : base(options)
    {
    }

    protected static Prefix[] ParseRanges(string text) =>
        Prefix.TryParse(text, out var range) ? [range] : throw new FormatException(text);

    internal static string Basic(string user, string password) =>
        $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))}";

#pragma warning disable CA5350 // The format is one of htpasswd's.
    protected static ProxyPolicy CreateBasicAuth(params (string User, string Password)[] users) => new()
    {
        BasicAuth = new BasicAuthRule("Site", users.ToDictionary(
            user => user.User,
            user => "{SHA}" + Convert.ToBase64String(SHA1.HashData(Encoding.UTF8.GetBytes(user.Password))))),
    };
#pragma warning restore CA5350

    protected static Task<T> WaitUntilAsync<T>(Func<Task<T>> probe, Func<T, bool> isExpected, string description) =>
        Eventually.WaitUntilAsync(description, TimeSpan.FromMinutes(1), _ => probe(), isExpected, Cancellation);

    protected static Task<bool> WaitUntilAsync(Func<bool> condition, string description) =>
        WaitUntilAsync(() => Task.FromResult(condition()), isTrue => isTrue, description);

    protected static async Task<bool> EchoesAsync(WebSocket socket)
    {
        try
        {
            await socket.SendAsync("x"u8.ToArray(), WebSocketMessageType.Text, true, Cancellation);
            return (await socket.ReceiveAsync(new byte[1], Cancellation)).Count == 1;
        }
        catch (WebSocketException)
        {
            return false;
        }
    }

    /// <summary>Serves the default rule with a policy on the <c>port</c>, the <c>listener</c> or the rule.</summary>
    protected Task ServeAtAsync(string level, ProxyPolicy policy)
    {
        var names = AddPolicy(policy);
        var rule = CreateRule() with { Policies = level == "rule" ? names : null };
        var listener = new GatewayListener("http", "", [rule]) { Policies = level == "listener" ? names : null };
        return ServeAsync(CreatePort() with { Listeners = [listener], Policies = level == "port" ? names : null });
    }

    /// <summary>Serves the default rule with one policy on the port and one on the rule.</summary>
    protected Task ServeBothAsync(ProxyPolicy gateway, ProxyPolicy route) => ServeAsync(
        CreatePort(CreateRule() with { Policies = AddPolicy(route) })
            with { Policies = AddPolicy(gateway, "a/gateway") });

    /// <param name="source">The client's address.</param>
    /// <param name="headers">Header lines such as <c>Name: value</c>.</param>
    protected Task<Reply> SendAsync(string source, params string[] headers) => SendToAsync("GET /", source, headers);

    /// <param name="request">The method and the target.</param>
    protected async Task<Reply> SendToAsync(string request, string source, params string[] headers)
    {
        await using var stream = new System.Net.Sockets.NetworkStream(
            await LoopbackClient.ConnectAsync(source, Port), ownsSocket: true);
        var lines = string.Concat(headers.Select(header => header + "\r\n"));
        await stream.WriteAsync(
            Encoding.UTF8.GetBytes($"{request} HTTP/1.0\r\nHost: A.example:8080\r\nContent-Length: 0\r\n{lines}\r\n"),
            Cancellation);
        using var reader = new StreamReader(stream);
        var parts = (await reader.ReadToEndAsync(Cancellation)).Split("\r\n\r\n", 2);
        return new Reply(parts[0].Split("\r\n"), parts[1]);
    }

    protected async Task<int> GetStatusAsync(string source, params string[] headers) =>
        (await SendAsync(source, headers)).Status;

    protected async Task<WebSocket> OpenWebSocketAsync(string source, string? header = null)
    {
        var socket = new ClientWebSocket();
        socket.Options.HttpVersion = HttpVersion.Version11;
        if (header?.Split(": ", 2) is [var name, var value])
            socket.Options.SetRequestHeader(name, value);
        using var client = LoopbackClient.CreateHttpClient(source, Port);
        await socket.ConnectAsync(new Uri("ws://a.example/"), client, Cancellation);
        Assert.True(await EchoesAsync(socket));
        return socket;
    }

    /// <param name="Lines">The status line and the header lines.</param>
    protected sealed record Reply(string[] Lines, string Body)
    {
        public int Status => int.Parse(Lines[0].Split(' ')[1], System.Globalization.CultureInfo.InvariantCulture);

        public string? this[string name] =>
            Array.Find(Lines, line => line.StartsWith($"{name}: ", StringComparison.OrdinalIgnoreCase))
                ?[(name.Length + 2)..];
    }
}
