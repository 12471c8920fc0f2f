using System.Buffers;
using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Hosting.Metrics;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests that every 502, 503 and 504 has a specific cause, for every upstream protocol.</summary>
public sealed class FailureCauseTests
{
    public static TheoryData<UpstreamProtocol> TlsProtocols =>
        [UpstreamProtocol.Http1OverTls, UpstreamProtocol.Http2OverTls];

    private static string ClosedAddress => $"127.0.0.1:{FreePorts.Closed}";

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Refused_connection_is_in_the_access_log_the_metric_and_one_warning(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        using var metrics = new MetricsText(rig.Statistics.Meter);
        var address = ClosedAddress;
        await rig.SetEndpointsAsync(address);
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "ConnectionRefused");
        Assert.Equal(
            $"Traffic for HTTPRoute a/www failed with cause ConnectionRefused, endpoint {address}, 1 in total: "
                + $"The endpoint refused the connection to port {address.Split(':')[^1]}.",
            Assert.Single(rig.Logs.Warnings));
        var output = new ArrayBufferWriter<byte>();
        metrics.Write(output);
        Assert.Contains(
            "clarion_gateway_failures_total{route=\"a/www\",reason=\"PodFailed\",cause=\"ConnectionRefused\"} 1\n",
            Encoding.UTF8.GetString(output.WrittenSpan), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Reset_is_reported(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.ResetAsync());
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "ConnectionReset");
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Close_without_a_response_is_reported(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.CloseAsync());
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "ConnectionClosed");
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Malformed_response_is_reported(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.SendRawAsync("SSH-2.0-OpenSSH\r\n\r\n"));
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "InvalidResponse");
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Header_with_a_control_character_is_reported(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.SendHeadersAsync(204, "x-any: a\u0001b"));
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "InvalidResponse");
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Timeout_of_the_rule_is_reported(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        rig.Rule = rig.Rule with { Timeout = TimeSpan.FromMilliseconds(100) };
        await rig.ServeAsync(connection => connection.DiscardAsync());
        await rig.AssertFailureAsync(rig.GetAsync(), 504, "RouteTimeout");
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Status_of_the_endpoint_is_distinguished_from_a_local_reply(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.SendHeadersAsync(503));
        await rig.AssertFailureAsync(rig.GetAsync(), 503, "UpstreamStatus");
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Failure_of_the_authorization_server_is_reported_with_its_cause(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        rig.OtherBackends["auth"] = [ClosedAddress];
        var server = new AuthServer("auth", new HttpExternalAuth("HTTP", new BackendReference("")), rig.IsHttp2);
        rig.Rule = rig.Rule with { AuthServers = [server] };
        await rig.SetEndpointsAsync();
        await rig.AssertFailureAsync(rig.GetAsync(), 503, "ConnectionRefused");
        Assert.Collection(
            rig.Logs.Warnings,
            warning => Assert.Contains("total: Retried: Authorization server auth", warning, StringComparison.Ordinal),
            warning => Assert.Contains("total: Authorization server auth: ", warning, StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(TlsProtocols))]
    public async Task Certificate_for_another_name_is_reported_with_both_names(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        rig.Tls = rig.Tls! with { Hostname = "other.example" };
        await rig.ServeAsync(connection => connection.SendHeadersAsync(200));
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "CertificateNameMismatch");
        Assert.EndsWith(
            "requires other.example, but the endpoint's certificate is for DNS:pod.example.",
            Assert.Single(rig.Logs.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(UpstreamProtocol.Http1OverTls, false, "CertificateUntrusted")]
    [InlineData(UpstreamProtocol.Http2OverTls, false, "CertificateUntrusted")]
    [InlineData(UpstreamProtocol.Http1OverTls, true, "CertificateExpired")]
    [InlineData(UpstreamProtocol.Http2OverTls, true, "CertificateExpired")]
    public async Task Invalid_certificate_is_reported(UpstreamProtocol protocol, bool isTrusted, string cause)
    {
        await using var rig = new UpstreamRig(protocol);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var expired = TestCertificateAuthority.SelfSign("old", UpstreamRig.Hostname, key, validYears: 1);
        using var certificate = TestCertificateAuthority.LoadWithKey(expired);
        if (isTrusted)
            rig.Tls = rig.Tls! with { CaCertificates = expired.Chain };
        var endpoint = rig.CreateEndpoint(connection => connection.SendHeadersAsync(200), certificate);
        await rig.SetEndpointsAsync(endpoint.Address);
        await rig.AssertFailureAsync(rig.GetAsync(), 502, cause);
    }

    [Theory]
    [MemberData(nameof(TlsProtocols))]
    public async Task Cleartext_endpoint_behind_a_TLS_policy_is_reported(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        await using var backend = await TestBackend.StartAsync();
        await rig.SetEndpointsAsync(backend.Endpoint);
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "TlsError");
    }

    [Fact]
    public async Task Http1_endpoint_behind_an_h2c_port_is_reported()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);

        // If the endpoint declines before HttpClient has sent the request, HttpClient drops the error code.
        await using var backend = await TestBackend.StartAsync(
            configure: listener => listener.Use(next => async connection =>
            {
                await WaitForAuthorityAsync(connection.Transport.Input);
                await next(connection);
            }));
        await rig.SetEndpointsAsync(backend.Endpoint);
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "Http2NotSupported");

        static async Task WaitForAuthorityAsync(PipeReader input)
        {
            var result = await input.ReadAsync();
            while (!result.IsCompleted && result.Buffer.ToArray().AsSpan().IndexOf("127.0.0.1"u8) < 0)
            {
                input.AdvanceTo(result.Buffer.Start, result.Buffer.End);
                result = await input.ReadAsync();
            }

            input.AdvanceTo(result.Buffer.Start);
        }
    }

    [Fact]
    public async Task Failed_connection_of_a_TCPRoute_is_reported()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1) { StreamProtocol = PortProtocol.Tcp };
        await rig.SetEndpointsAsync(ClosedAddress);
        using var client = await rig.SendRawAsync("");
        Assert.Contains(
            "cause ConnectionRefused,", await rig.WaitForLogAsync("TCPRoute a/www"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Conflicting_content_lengths_are_reported()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await rig.ServeAsync(connection => connection.SendHeadersAsync(200, "content-length: 2\r\ncontent-length: 3"));
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "InvalidResponse");
    }

    [Fact]
    public async Task Endpoint_without_a_route_is_reported()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        // The kernel rejects a TCP connection to a multicast address without sending a packet.
        await rig.SetEndpointsAsync("224.0.0.1:80");
        await rig.AssertFailureAsync(rig.GetAsync(), 502, "Unreachable");
    }

    [Fact]
    public async Task Invalid_backend_of_a_GRPCRoute_is_reported()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.H2c);
        rig.Rule = rig.Rule with { IsGrpc = true, Backends = [new WeightedBackend(null, 1, [])] };
        await rig.SetEndpointsAsync();
        using var content = new StringContent("", Encoding.UTF8, "application/grpc");
        await rig.AssertFailureAsync(
            rig.Client.PostAsync(new Uri("/", UriKind.Relative), content, TestContext.Current.CancellationToken),
            503, "InvalidBackend");
    }

    [Fact]
    public async Task Malformed_body_for_the_authorization_server_is_reported()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        var settings = new HttpExternalAuth("HTTP", new BackendReference(""), ForwardBody: new ForwardBody(100));
        rig.Rule = rig.Rule with { AuthServers = [new AuthServer("auth", settings, false)] };
        await rig.SetEndpointsAsync();
        using var client = await rig.SendRawAsync(
            "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\nno chunk\r\n");
        Assert.Contains("reason BadRequest,", await rig.WaitForLogAsync(" 400 in "), StringComparison.Ordinal);
    }
}
