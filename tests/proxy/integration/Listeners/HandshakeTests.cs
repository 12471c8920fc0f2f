using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Listeners;

/// <summary>Tests what a client can do on a TLS port before its first request.</summary>
public sealed class HandshakeTests : ManualTimeProxyTest
{
    private const string Host = "a.example";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        using var authority = new TestCertificateAuthority();
        using var rsaKey = RSA.Create(2048);
        var listener = new GatewayListener("https", "", [CreateRule()], ["ecdsa", "rsa"]);
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Tls)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
        {
            Certificates = new Dictionary<string, TlsCertificate>
            {
                ["ecdsa"] = authority.Issue(Host),
                ["rsa"] = TestCertificateAuthority.SelfSign("rsa", Host, rsaKey),
            },
        });
    }

    [Fact]
    public async Task Client_has_a_minute_for_its_first_bytes()
    {
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await Time.WaitForTimerAsync(dueTime => dueTime == Timeout, Cancellation);

        await Time.ExpireAsync(client.ReceiveAsync(new byte[1], Cancellation).AsTask(), Timeout, Cancellation);

        Assert.Equal(1, Statistics.Errors["first_bytes_timeout"]);
    }

    [Fact]
    public async Task Client_can_pause_in_the_handshake_for_a_minute()
    {
        await using var client = new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), true);
        await client.WriteAsync(await CreateClientHelloAsync(), Cancellation);
        await client.ReadExactlyAsync(new byte[1], Cancellation);

        await Time.ExpireAsync(client.CopyToAsync(Stream.Null, Cancellation), Timeout, Cancellation);

        // The Kestrel servers of other tests report the same label.
        Assert.Contains("tls_handshake_failed", Statistics.Errors.Keys);
    }

    [Theory]
    [InlineData("GET", 0)]
    [InlineData("POST", 5_000_000)]
    public async Task Cleartext_request_gets_400_with_the_reason(string method, int bodyLength)
    {
        var response = await SendRawAsync(
            $"{method} / HTTP/1.1\r\nHost: a\r\nContent-Length: {bodyLength}\r\n\r\n{new string('x', bodyLength)}");

        Assert.StartsWith("HTTP/1.1 400 Bad Request\r\n", response, StringComparison.Ordinal);
        var body = response.Split("\r\n\r\n")[1];
        Assert.Contains("https://", body, StringComparison.Ordinal);
        Assert.Contains($"Content-Length: {body.Length}\r\n", response, StringComparison.Ordinal);
        await Eventually.WaitUntilAsync(
            "the connection has ended", Timeout,
            _ => Task.FromResult(Proxy.Capacity.Connections.Count == 0), Cancellation);
    }

    [Theory]
    [InlineData("\u0016\u0003\u0001\0\u0004\u0001\0\0\0")]
    [InlineData("\0\0\0\u0008\u0004\u00d2\u0016/")]
    public async Task Other_protocols_get_no_HTTP_response(string data) =>
        await Assert.ThrowsAsync<IOException>(() => SendRawAsync(data));

    [Theory]
    [InlineData(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256)]
    [SupportedOSPlatform("linux")]
    public async Task Client_with_one_default_suite_gets_a_matching_certificate(TlsCipherSuite suite)
    {
        await using var stream = new SslStream(
            new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), ownsSocket: true));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = Host,
            CipherSuitesPolicy = new CipherSuitesPolicy([suite]),
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };

        await stream.AuthenticateAsClientAsync(options, Cancellation);

        Assert.Equal(suite, stream.NegotiatedCipherSuite);
    }

    /// <summary>Returns what a client writes to a stream that ends without a reply.</summary>
    private static async Task<byte[]> CreateClientHelloAsync()
    {
        using var output = new MemoryStream();
        await using var stream = new SslStream(output);
        await Assert.ThrowsAsync<IOException>(() => stream.AuthenticateAsClientAsync(Host));
        return output.ToArray();
    }
}
