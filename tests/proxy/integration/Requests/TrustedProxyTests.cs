using System.Text;
using Clarion.Primitives;
using Clarion.Proxy.Protocols.Tcp;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>
/// Tests the Gateway proxy behind a trusted proxy, which reports the client IP with the PROXY protocol or
/// <c>X-Forwarded-For</c>.
/// </summary>
public sealed class TrustedProxyTests : ProxyTest
{
    private const string GetRequestPrefix = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n";
    private const string ProxyV1Header = "PROXY TCP4 192.0.2.7 192.0.2.1 5000 80\r\n";
    private const string ProxyV2Signature = "\r\n\r\n\0\r\nQUIT\n";

    /// <summary>The same header in PROXY protocol version 2, with a TLV after the addresses.</summary>
    private const string ProxyV2Header = ProxyV2Signature
        + "\x21\x11\0\x0f\xc0\0\x02\x07\xc0\0\x02\x01\x13\x88\0\x50\x04\0\0";

    [Theory]
    [InlineData("", "203.0.113.9, 127.0.0.1", "https")]
    [InlineData(ProxyV1Header, "192.0.2.7", "http")]
    [InlineData(ProxyV2Header, "192.0.2.7", "http")]
    [InlineData("PROXY TCP6 2001:db8::7 2001:db8::1 5000 80\r\n", "2001:db8::7", "http")]
    [InlineData("PROXY UNKNOWN\r\n", "203.0.113.9, 127.0.0.1", "https")]
    [InlineData(ProxyV2Signature + "\x20\0\0\0", "203.0.113.9, 127.0.0.1", "https")]
    public async Task Forwarding_information_is_accepted_from_a_trusted_proxy_but_not_from_its_client(
        string header, string chain, string scheme)
    {
        await ServeAsync(CreatePort(CreateRule()) with { TrustedProxies = ParseRanges("127.0.0.0/8") });
        var response = await SendRawAsync(
            $"{header}{GetRequestPrefix}X-Forwarded-For: 203.0.113.9\r\nX-Forwarded-Proto: https\r\n"
            + "X_Forwarded_For: forged\r\nX-Forwarded-Host: forged\r\nX-Forwarded-Uri: forged\r\n\r\n");
        Assert.Contains($"X-Forwarded-For: {chain}\n", response, StringComparison.Ordinal);
        Assert.Contains($"X-Forwarded-Proto: {scheme}\n", response, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.0/8", "", "192.0.2.7", 200)]
    [InlineData("127.0.0.0/8", "", "198.51.100.1, 192.0.2.7, 127.0.0.9", 200)]
    [InlineData("127.0.0.0/8", "", "192.0.2.7, 198.51.100.1", 403)]
    [InlineData("127.0.0.0/8", "", "192.0.2.7, unknown", 403)]
    [InlineData("10.0.0.0/8", "", "192.0.2.7", 403)]
    [InlineData("10.0.0.0/8", ProxyV1Header, "192.0.2.7", 400)]
    public async Task Forged_client_IP_does_not_bypass_source_ranges(
        string trustedRange, string header, string chain, int status)
    {
        await ServeAsync(
            CreatePort(CreateRule() with { Policies = AllowOnly(ParseRanges("192.0.2.0/24")) })
                with { TrustedProxies = ParseRanges(trustedRange) });
        var response = await SendRawAsync($"{header}{GetRequestPrefix}X-Forwarded-For: {chain}\r\n\r\n");
        Assert.StartsWith($"HTTP/1.1 {status} ", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ProxyV2Header, "192.0.2.0/24", "220 hello")]
    [InlineData("", null, "220 hello")]
    [InlineData("", "127.0.0.0/8", "")]
    public async Task Tcp_backend_can_send_first_unless_source_ranges_require_the_client_IP(
        string header, string? sources, string expected)
    {
        using var backend = new LoopbackListener(async client =>
        {
            using (client)
                await client.SendAsync("220 hello"u8.ToArray());
        });
        var rule = new StreamRule("a/mail", [""], [new WeightedBackend("pod", 1, [])])
        {
            Policies = sources is null ? null : AllowOnly(ParseRanges(sources)),
        };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [
                new GatewayPort(
                    "a/front", Port, Port, [new GatewayListener("tcp", "", []) { Streams = [rule] }], PortProtocol.Tcp)
                {
                    TrustedProxies = ParseRanges("127.0.0.0/8"),
                },
            ],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] })
        {
            Policies = Policies,
        });
        Assert.Equal(expected, await SendRawAsync(header));
    }

    [Theory]
    [InlineData(ProxyV1Header, true)]
    [InlineData(ProxyV2Header, true)]
    [InlineData("PROXY TCP4 invalid 192.0.2.1 5000 80\r\n", false)]
    [InlineData(ProxyV2Signature + "\x21\x21\0\x01\0", false)]
    [InlineData(ProxyV2Signature + "\x31\0\0\0", false)]
    public void Proxy_protocol_header_is_validated_only_when_complete(string text, bool isValid)
    {
        var bytes = Encoding.Latin1.GetBytes(text);
        for (var length = 1; length < bytes.Length; length++)
            Assert.False(ProxyHeader.TryRead(bytes.AsSpan(0, length), out _));
        Assert.True(ProxyHeader.TryRead(bytes, out var header));
        Assert.Equal(isValid ? bytes.Length : null, header?.Length);
    }

    private static Prefix[] ParseRanges(string text) => Prefix.TryParse(text, out var range) ? [range] : [];
}
