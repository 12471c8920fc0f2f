using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace Clarion.Tests.E2E.Sites;

/// <summary>Controls one person's profile in the Chromium that <c>browser.js</c> runs.</summary>
/// <param name="socketPath">The Unix socket of the script.</param>
/// <param name="person">The name of the profile, and of the account in accounts.json that it signs in with.</param>
internal sealed class Browser(string socketPath, string person)
{
    /// <summary>Opens a URL, and signs in if the provider shows its login form.</summary>
    /// <param name="url">The URL to open.</param>
    /// <param name="user">Another account to sign in with.</param>
    public async Task<BrowserPage> OpenAsync(string url, string? user = null) =>
        ToPage(await SendAsync("open", url, user));

    /// <summary>Follows the link that contains a text.</summary>
    public async Task<BrowserPage> ClickAsync(string linkText) => ToPage(await SendAsync("click", linkText));

    /// <summary>Sends "hello" through a WebSocket of the current page, and returns the reply or the failure.</summary>
    public async Task<string?> EchoAsync(string url) => (string?)await SendAsync("echo", url);

    public Task SaveScreenshotAsync(string path) => SendAsync("screenshot", path);

    private static BrowserPage ToPage(JsonNode page) =>
        new((string)page["url"]!, (int)page["status"]!, (string)page["text"]!, (int)page["passwordPrompts"]!);

    private async Task<JsonNode> SendAsync(string command, string argument, string? user = null)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var request = new JsonObject
        {
            ["command"] = command,
            ["person"] = person,
            ["argument"] = argument,
            ["user"] = user ?? person,
        };
        using var handler = new SocketsHttpHandler { ConnectCallback = ConnectAsync, UseProxy = false };
        using var client = new HttpClient(handler);
        using var content = new StringContent(request.ToJsonString());
        using var response = await client.PostAsync(new Uri("http://browser/"), content, cancellation);
        var body = await response.Content.ReadAsStringAsync(cancellation);
        Assert.True(response.IsSuccessStatusCode, $"{command} {argument} failed in the browser of {person}: {body}");
        return JsonNode.Parse(body)!;
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
