using System.Security.Authentication;
using System.Security.Cryptography;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests the default certificate, and the TLS versions and cipher suites of listeners.</summary>
public sealed class ListenerTlsTests : TlsProxyTest
{
    private const string Aes128 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    private const string RsaAes128 = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

#pragma warning disable CA5398 // The tests need specific versions.
    private const SslProtocols Tls12 = SslProtocols.Tls12;
    private const SslProtocols Tls13 = SslProtocols.Tls13;

    [Theory]
    [InlineData("a.example", "a.example", "CN=own", "200")]
    [InlineData("", "a.example", "CN=default", "200")]
    [InlineData("unknown.example", "unknown.example", "CN=default", "404")]
    [InlineData("unknown.example", "a.example", "CN=default", "421")]
    [InlineData("missing.example", "missing.example", "CN=default", "200")]
    public async Task Default_certificate_serves_clients_that_no_other_certificate_serves(
        string serverName, string host, string subject, string status)
    {
        await ServeTlsAsync(
            "default", CreateListener("a.example"), CreateListener("missing.example") with { Certificates = null });
        var stream = await ConnectAsync(serverName);
        Assert.Equal(subject, stream?.RemoteCertificate?.Subject);
        Assert.Equal(status, await GetStatusAsync(stream, host));
    }

    [Theory]
    [InlineData("", "mtls.example", "421")]
    [InlineData("unknown.example", "mtls.example", "421")]
    [InlineData("mtls.example", "mtls.example", Closed)]
    [InlineData("", "guard.example", "421")]
    [InlineData("guard.example", "guard.example", Closed)]
    public async Task Default_certificate_does_not_bypass_client_validation_or_a_guard(
        string serverName, string host, string status)
    {
        var validation = new ClientValidation(Authority.CertificatePem, false);
        await ServeTlsAsync(
            "default",
            CreateListener("mtls.example") with { Certificates = null, ClientValidation = validation },
            CreateListener("guard.example") with { Certificates = null, IsGuard = true });
        Assert.Equal(status, await GetStatusAsync(await ConnectAsync(serverName), host));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Minimum_version_rejects_older_clients(bool isStream)
    {
        await ServeTlsAsync(null, CreateTerminatingListener(isStream) with { Tls = new ListenerTlsSettings("1.3") });
        Assert.Null(await ConnectAsync("a.example", Tls12));
        Assert.Equal("200", await GetStatusAsync(await ConnectAsync("a.example"), "a.example"));
    }

    [Fact]
    public async Task Cipher_suites_restrict_TLS_12_select_the_certificate_and_keep_TLS_13()
    {
        using var key = RSA.Create(2048);
        Certificates["rsa"] = TestCertificateAuthority.SelfSign("rsa", "a.example", key);
        using var ecdsaKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Certificates["ecdsa"] = TestCertificateAuthority.SelfSign("ecdsa", "a.example", ecdsaKey);
        await ServeTlsAsync(null, CreateListener("a.example") with
        {
            Certificates = ["ecdsa", "rsa"],
            Tls = new ListenerTlsSettings(CipherSuites: ["TLS_DHE_RSA_WITH_AES_128_GCM_SHA256", RsaAes128]),
        });
        await using var older = await ConnectAsync("a.example", Tls12);
        Assert.Equal(RsaAes128, older?.NegotiatedCipherSuite.ToString());
        Assert.Equal("200", await GetStatusAsync(await ConnectAsync("a.example", Tls13), "a.example"));
        Assert.Empty(Proxy.Errors);
    }

    [Theory]
    [InlineData("1.1", Aes128, "\"1.1\"")]
    [InlineData(null, "ECDHE-ECDSA-AES128-GCM-SHA256", "\"ECDHE-ECDSA-AES128-GCM-SHA256\"")]
    [InlineData(null, "TLS_RSA_WITH_NULL_SHA", "none of its cipher suites is supported")]
    [InlineData(null, RsaAes128, "rejects TLS 1.2 clients")]
    public async Task Unusable_settings_fail_closed_and_are_reported(string? version, string suite, string expected)
    {
        await ServeTlsAsync(
            null,
            CreateListener("a.example") with { Tls = new ListenerTlsSettings(version, [suite]) },
            CreateListener("b.example"));
        Assert.Null(await ConnectAsync("a.example", Tls12));
        Assert.Contains(expected, Assert.Single(Proxy.Errors).ToString(), StringComparison.Ordinal);
        Assert.Equal("200", await GetStatusAsync(await ConnectAsync("b.example"), "b.example"));
    }

    [Theory]
    [InlineData("b.example", Tls12, "421")]
    [InlineData("", Tls12, "421")]
    [InlineData("", Tls13, "200")]
    public async Task Connection_for_a_lenient_listener_cannot_reach_a_strict_one(
        string serverName, SslProtocols protocol, string status)
    {
        await ServeTlsAsync(
            null,
            CreateListener("b.example"),
            CreateListener("a.example") with { Tls = new ListenerTlsSettings("1.3") });
        Assert.Equal(status, await GetStatusAsync(await ConnectAsync(serverName, protocol), "a.example"));
    }

    [Fact]
    public async Task Session_from_a_lenient_listener_is_not_resumed_by_a_strict_one()
    {
        await ServeTlsAsync(null, CreateListener("a.example"));
        var first = await ConnectAsync("a.example", Tls12);
        Assert.NotEqual(Aes128, first!.NegotiatedCipherSuite.ToString());
        Assert.Equal("200", await GetStatusAsync(first, "a.example"));

        await ServeTlsAsync(null, CreateListener("a.example") with { Tls = new ListenerTlsSettings(null, [Aes128]) });
        await using var second = await ConnectAsync("a.example", Tls12);
        Assert.Equal(Aes128, second?.NegotiatedCipherSuite.ToString());

        await ServeTlsAsync(null, CreateListener("a.example") with { Tls = new ListenerTlsSettings("1.3") });
        Assert.Null(await ConnectAsync("a.example", Tls12));
    }

    [Theory]
    [InlineData(false, "1.3", null)]
    [InlineData(false, null, Aes128)]
    [InlineData(true, "1.3", null)]
    public async Task Stricter_settings_close_only_the_connections_that_do_not_comply(
        bool isStream, string? version, string? suite)
    {
        var listener = CreateTerminatingListener(isStream);
        await ServeTlsAsync(null, listener);
        var older = await ConnectAsync("a.example", Tls12);
        var newer = await ConnectAsync("a.example", Tls13);
        Assert.NotNull(older);
        var settings = new ListenerTlsSettings(version, suite is null ? null : [suite]);
        await ServeTlsAsync(null, listener with { Tls = settings });
        Assert.Equal(Closed, await GetStatusAsync(older, "a.example"));
        Assert.Equal("200", await GetStatusAsync(newer, "a.example"));
    }
#pragma warning restore CA5398

    private static GatewayListener CreateTerminatingListener(bool isStream) => CreateListener("a.example") with
    {
        Streams = isStream ? [new StreamRule("a/tls", ["a.example"], [new WeightedBackend("pod", 1, [])])] : null,
    };
}
