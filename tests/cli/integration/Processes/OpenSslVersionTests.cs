using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Runs the proxy with the machine's OpenSSL and with the released image's version, which must behave alike. The
/// clients and the backends are the <c>openssl</c> command.
/// </summary>
[NeedsTools]
public sealed class OpenSslVersionTests : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly TestCertificateAuthority authority = new();
    private readonly DistributionRig rig = new();
    private readonly int tlsPort = FreePorts.Take(1)[0];
    private readonly int httpPort = FreePorts.Take(1)[0];
    private readonly int backendPort = FreePorts.Take(1)[0];
    private readonly Dictionary<string, string> environment = new() { ["OPENSSL_CONF"] = "/dev/null" };
    private string openSsl = "openssl";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Proxy_accepts_common_key_exchange_groups_and_refuses_expensive_ones(bool usesReleaseVersion)
    {
        await using var proxy = await StartProxyAsync(usesReleaseVersion, authority.Issue("site"));

        foreach (var group in (string[])["X25519", "P-256", "P-384", "P-521", "ffdhe8192:X25519"])
        {
            Assert.True((await ConnectAsync($"-tls1_3 -groups {group}")).Succeeded, group);
            // In TLS 1.2, the groups must include the curve of the certificate.
            var groups = group == "P-256" ? group : $"{group}:P-256";
            Assert.True((await ConnectAsync($"-tls1_2 -groups {groups}")).Succeeded, groups);
        }

        foreach (var group in (string[])["ffdhe2048", "ffdhe3072", "ffdhe8192"])
        {
            var result = await ConnectAsync($"-tls1_3 -groups {group}");
            Assert.False(result.Succeeded, group);
            Assert.Contains("CONNECTED", result.Output, StringComparison.Ordinal);
        }

        if (usesReleaseVersion)
            Assert.Contains("group: X25519MLKEM768", (await ConnectAsync("")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Proxy_sends_the_configured_chain_whatever_its_CA_bundle_contains(bool usesReleaseVersion)
    {
        using var otherAuthority = new TestCertificateAuthority("other");
        var issued = authority.IssueWithIntermediates("site", 2);
        // The bundle completes the path before the chain ends, as it does for a cross-signed root.
        var certificate = issued with { Chain = $"{issued.Chain}\n{otherAuthority.CertificatePem}" };
        environment["SSL_CERT_FILE"] = WriteFile("bundle.pem", authority.CertificatePem);
        await using var proxy = await StartProxyAsync(usesReleaseVersion, certificate);

        var result = await ConnectAsync("-showcerts");

        Assert.Equal(FindCertificates(certificate.Chain), FindCertificates(result.Output));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Proxy_reaches_backends_with_old_cipher_suites_but_prefers_modern_ones(bool usesReleaseVersion)
    {
        using var key = RSA.Create(2048);
        var device = TestCertificateAuthority.SelfSign("device", "device", key);
        var file = WriteFile("device.pem", $"{device.Chain}\n{device.Key}");
        await using var proxy = await StartProxyAsync(usesReleaseVersion, authority.Issue("site"));
        using var client = LoopbackClient.CreateHttpClient("127.0.0.2", httpPort);
        List<string> lists =
        [
            "ECDHE-RSA-AES128-SHA", "AES128-GCM-SHA256", "AES256-SHA", "ECDHE-RSA-CHACHA20-POLY1305",
            "AES256-GCM-SHA384:ECDHE-RSA-AES256-SHA384:ECDHE-RSA-AES128-GCM-SHA256",
        ];
        // The machine's OpenSSL may have been built without DHE suites.
        if (usesReleaseVersion)
            lists.Add("DHE-RSA-AES256-SHA");

        foreach (var list in lists)
        {
            await using var backend =
                CreateCommand($"s_server -www -tls1_2 -accept 127.0.0.1:{backendPort} -cert {file} -cipher {list}")
                    .Start();
            await Eventually.WaitUntilAsync(
                "the backend listens", WaitTimeout,
                _ => Task.FromResult(backend.Output.Contains("ACCEPT", StringComparison.Ordinal)), Cancellation);

            var page = await client.GetStringAsync("http://site/", Cancellation);

            Assert.Contains($"Cipher is {list.Split(':')[^1]}\n", page, StringComparison.Ordinal);
        }
    }

    public async ValueTask DisposeAsync()
    {
        authority.Dispose();
        await rig.DisposeAsync();
    }

    private static IEnumerable<string> FindCertificates(string text) =>
        Regex.Matches(text, "BEGIN CERTIFICATE-----[^-]+").Select(match => match.Value);

    private string WriteFile(string name, string text)
    {
        var path = Path.Combine(rig.Folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    private Command CreateCommand(string arguments) =>
        new(openSsl, arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)) { Environment = environment };

    private Task<CommandResult> ConnectAsync(string options) =>
        (CreateCommand($"s_client -connect 127.0.0.1:{tlsPort} {options}") with { Input = "" }).RunAsync(Cancellation);

    private async Task<ProxyProcess> StartProxyAsync(bool usesReleaseVersion, TlsCertificate certificate)
    {
        if (usesReleaseVersion)
        {
            openSsl = File.ResolveLinkTarget(TestTools.GetPath("release/openssl"), returnFinalTarget: true)!.FullName;
            environment["LD_LIBRARY_PATH"] = Path.GetFullPath("../../lib", openSsl);
        }

        var rule = new HttpRule("a/site", [""], [new HttpRouteMatch()], [], [new WeightedBackend("device", 1, [])]);
        GatewayPort[] ports =
        [
            new("a/front", 80, httpPort, [new GatewayListener("http", "", [rule])]),
            new("a/front", 443, tlsPort, [new GatewayListener("https", "", [rule], ["site"])], PortProtocol.Tls),
        ];
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["device"] = [$"127.0.0.1:{backendPort}"] };
        var replica = rig.StartReplica(isLeader: true);
        replica.Source.Publish(PartitionedSnapshot.Create(new RoutingSnapshot(ports, endpoints)
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = certificate },
            BackendTls = new Dictionary<string, BackendTlsSettings> { ["device"] = new("", null, IsVerified: false) },
        }));
        var proxy = new ProxyProcess(replica.Port, rig.Folder, environment: environment);
        await Eventually.WaitUntilAsync(
            "the proxy listens", WaitTimeout, async _ => (await ConnectAsync("")).Succeeded, Cancellation);
        return proxy;
    }
}
