using System.Net.Sockets;
using System.Text;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>Tests the settings that determine how a trusted proxy reports the client IP.</summary>
public sealed class ClientIPHeaderTests : ProxyTest
{
    private const string Request = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n";
    private const string ProxyHeader = "PROXY TCP4 192.0.2.7 192.0.2.1 5000 80\r\n";

    [Theory]
    [InlineData("CF-Connecting-IP", "192.0.2.7", "192.0.2.7")]
    [InlineData("X-Real-IP", "[2001:db8::7]:443", "2001:db8::7")]
    [InlineData("X-Real-IP", "10.0.0.1\r\nX-Real-IP: 192.0.2.7", "0.0.0.0")]
    [InlineData("X-Real-IP", "unknown", "0.0.0.0")]
    [InlineData("X-Real-IP", "", "127.0.0.1")]
    [InlineData("Forwarded", "for=10.0.0.1, For=\"192.0.2.7:1\";by=x, for=127.0.0.9", "192.0.2.7")]
    [InlineData("Forwarded", "for=\"[2001:db8::7]\"", "2001:db8::7")]
    [InlineData("Forwarded", "for=10.0.0.1;a=\", for=192.0.2.7", "192.0.2.7")]
    [InlineData("Forwarded", "for=192.0.2.7;host=\"a\\\",for=10.0.0.1;b=\"", "192.0.2.7")]
    [InlineData("Forwarded", "for=192.0.2.7;for=10.0.0.1", "0.0.0.0")]
    [InlineData("Forwarded", "for=10.0.0.1, for=_hidden", "0.0.0.0")]
    public async Task Client_IP_comes_from_the_configured_header(string name, string value, string client)
    {
        await ServeAsync(CreateTrustingPort("127.0.0.0/8") with { ClientIPHeader = name });
        var response = await SendRawAsync($"{Request}X-Forwarded-For: 203.0.113.9\r\n{name}: {value}\r\n\r\n");
        Assert.Contains($"X-Real-IP: {client}\n", response, StringComparison.OrdinalIgnoreCase);
        Assert.Contains($"X-Forwarded-For: {client}", response, StringComparison.Ordinal);
        Assert.DoesNotContain("203.0.113.9", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("for=192.0.2.7;proto=https", "http", "https")]
    [InlineData("proto=https, for=192.0.2.7", "https", "http")]
    public async Task Scheme_comes_from_the_clients_Forwarded_element(string value, string forged, string scheme)
    {
        await ServeAsync(CreateTrustingPort("127.0.0.0/8") with { ClientIPHeader = "Forwarded" });
        var response = await SendRawAsync($"{Request}X-Forwarded-Proto: {forged}\r\nForwarded: {value}\r\n\r\n");
        Assert.Contains($"X-Forwarded-Proto: {scheme}\n", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Header_from_an_untrusted_peer_is_removed()
    {
        await ServeAsync(CreateTrustingPort("10.0.0.0/8") with { ClientIPHeader = "CF-Connecting-IP" });
        var response = await SendRawAsync(
            $"{Request}cf-connecting-ip: 192.0.2.7\r\nCF_Connecting_IP: 192.0.2.7\r\n\r\n");
        Assert.Contains("X-Forwarded-For: 127.0.0.1\n", response, StringComparison.Ordinal);
        Assert.DoesNotContain("192.0.2.7", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("None", ProxyHeader, "192.0.2.7")]
    [InlineData("none", ProxyHeader, "192.0.2.7")]
    [InlineData("None", "PROXY UNKNOWN\r\n", "127.0.0.1")]
    public async Task Header_None_trusts_only_the_PROXY_protocol(string name, string header, string client)
    {
        await ServeAsync(CreateTrustingPort("0.0.0.0/0") with { ClientIPHeader = name });
        var response = await SendRawAsync(
            $"{header}{Request}X-Forwarded-For: 10.0.0.1\r\nNone: 10.0.0.1\r\nX-Forwarded-Proto: https\r\n\r\n");
        Assert.Contains($"X-Real-IP: {client}\n", response, StringComparison.OrdinalIgnoreCase);
        Assert.Contains($"X-Forwarded-For: {client}\n", response, StringComparison.Ordinal);
        Assert.Contains("X-Forwarded-Proto: http\n", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ProxyProtocolMode.Required, "127.0.0.0/8", ProxyHeader, "X-Forwarded-For: 192.0.2.7\n")]
    [InlineData(ProxyProtocolMode.Required, "127.0.0.0/8", "PROXY UNKNOWN\r\n", "HTTP/1.1 200 ")]
    [InlineData(ProxyProtocolMode.Required, "10.0.0.0/8", "", "HTTP/1.1 200 ")]
    [InlineData(ProxyProtocolMode.Disabled, "127.0.0.0/8", "", "HTTP/1.1 200 ")]
    [InlineData(ProxyProtocolMode.Disabled, "127.0.0.0/8", ProxyHeader, "HTTP/1.1 400 ")]
    public async Task PROXY_protocol_mode_applies_to_trusted_proxies(
        ProxyProtocolMode mode, string range, string header, string expected)
    {
        await ServeAsync(CreateTrustingPort(range) with { ProxyProtocol = mode });
        Assert.Contains(expected, await SendRawAsync($"{header}{Request}\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connection_without_a_required_PROXY_header_is_closed()
    {
        await ServeAsync(CreateTrustingPort("127.0.0.0/8") with { ProxyProtocol = ProxyProtocolMode.Required });
        var response = "";
        var exception = await Record.ExceptionAsync(async () => response = await SendRawAsync($"{Request}\r\n"));
        Assert.True(exception is null or IOException);
        Assert.Empty(response);
    }

    [Theory]
    [InlineData(ProxyHeader, ProxyProtocolMode.Disabled, true)]
    [InlineData(ProxyHeader, ProxyProtocolMode.Required, false)]
    [InlineData("", ProxyProtocolMode.Required, true)]
    [InlineData("", ProxyProtocolMode.Disabled, false)]
    public async Task Mode_change_closes_the_connections_that_violate_it(
        string header, ProxyProtocolMode mode, bool isClosed)
    {
        var port = CreateTrustingPort("127.0.0.0/8");
        await ServeAsync(port);
        await using var stream = new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), true);
        using var reader = new StreamReader(stream);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"{header}HEAD / HTTP/1.1\r\nHost: a\r\n\r\n"), Cancellation);
        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(Cancellation));

        await ServeAsync(port with { ProxyProtocol = mode });

        var rest = "";
        await Record.ExceptionAsync(async () =>
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"{Request}\r\n"), Cancellation);
            rest = await reader.ReadToEndAsync(Cancellation);
        });
        Assert.Equal(isClosed, !rest.Contains("HTTP/1.1 200 OK", StringComparison.Ordinal));
        Assert.Equal(isClosed, Statistics.Errors.ContainsKey("access_revoked"));
    }

    private GatewayPort CreateTrustingPort(string range)
    {
        Assert.True(Prefix.TryParse(range, out var prefix));
        return CreatePort(CreateRule()) with { TrustedProxies = [prefix] };
    }
}
