using System.Diagnostics;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Sources;
using Clarion.Tls;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests CA names, resumption and later messages, with <c>openssl s_client</c> as the client.</summary>
[NeedsTools]
public sealed class TlsSessionTests : ProxyTest
{
    private const string Request = "GET / HTTP/1.1\r\nHost: 0.example\r\nConnection: close\r\n\r\n";

    private readonly ManualTime time;
    private readonly TestCertificateAuthority authority = new();
    private readonly DirectoryInfo sessions = Directory.CreateTempSubdirectory();
    private readonly Dictionary<string, TlsCertificate> certificates = [];

    public TlsSessionTests()
        : this(new ManualTime())
    {
    }

    private TlsSessionTests(ManualTime time)
        : base(time) => this.time = time;

    public static TheoryData<string> Versions => ["-tls1_2", "-tls1_3"];

    public override async ValueTask DisposeAsync()
    {
        authority.Dispose();
        sessions.Delete(recursive: true);
        await base.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Certificate_request_names_each_CA_of_the_host_once(string version)
    {
        await ServeAsync(
            RequestCertificate("0.example", "first", "second", "first"),
            RequestCertificate("1.example", "third"),
            CreateListener("2.example"));

        Assert.Equal(["first", "second"], await GetCaNamesAsync("0.example", version));
        Assert.Equal(["third"], await GetCaNamesAsync("1.example", version));
        Assert.Empty(await GetCaNamesAsync("2.example", version));
        // In TLS 1.3, this client needs a HelloRetryRequest.
        Assert.Equal(["third"], await GetCaNamesAsync("1.example", version, "-groups", "X448:P-256"));
    }

    [Theory]
    [InlineData(200, 200)]
    [InlineData(500, 0)]
    public async Task Certificate_request_names_all_CAs_of_a_large_bundle_or_none(int count, int expected)
    {
        var names = Enumerable.Range(0, count).Select(index => $"{index}".PadLeft(60, 'x'));
        await ServeAsync(RequestCertificate("0.example", [.. names]));

        Assert.Equal(expected, (await GetCaNamesAsync("0.example", "-tls1_3")).Count);
    }

    [Fact]
    public async Task Sessions_resume_with_many_certificates()
    {
        var hosts = Enumerable.Range(0, 40).Select(index => $"{index}.example").ToList();
        await ServeAsync([.. hosts.Select(CreateListener)]);
        foreach (var host in hosts)
            await SaveSessionAsync(host, "-tls1_3");

        foreach (var host in hosts)
            Assert.True(await ResumesAsync(host, "-tls1_3", savedHost: host));
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Session_resumes_only_with_its_server_name_and_its_settings(string version)
    {
        var listener = CreateListener("*.example");
        await ServeAsync(listener);
        await SaveSessionAsync("0.example", version);
        Assert.False(await ResumesAsync("1.example", version));

        await ServeAsync(listener with { ClientValidation = new ClientValidation(authority.CertificatePem, true) });
        Assert.False(await ResumesAsync("0.example", version));

        await ServeAsync(listener);
        Assert.True(await ResumesAsync("0.example", version));

        await ServeAsync(CreateListener("*.example"));
        Assert.False(await ResumesAsync("0.example", version));
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Ticket_keys_rotate(string version)
    {
        await ServeAsync(CreateListener("0.example"));
        await SaveSessionAsync("0.example", version);
        time.Advance(SslFactory.KeyLifetime / 2);
        Assert.True(await ResumesAsync("0.example", version));

        time.Advance(SslFactory.KeyLifetime / 2);
        Assert.False(await ResumesAsync("0.example", version));
    }

    [Fact]
    public async Task Tickets_allow_no_early_data_and_the_connection_ends_with_close_notify()
    {
        await ServeAsync(CreateListener("0.example"));
        var output = await RunClientAsync(Request, "-ign_eof", "-msg", "-servername", "0.example");

        Assert.Contains("Max Early Data: 0", output, StringComparison.Ordinal);
        Assert.Matches("<<< .*close_notify", output);
    }

    [Fact]
    public async Task Connection_works_after_key_updates()
    {
        await ServeAsync(CreateListener("0.example"));
        using var client = StartClient("-tls1_3", "-msg", "-servername", "0.example");
        // The client treats all input that it reads together with a command as a part of that command.
        for (var i = 0; i < 3; i++)
        {
            await client.StandardInput.WriteAsync("K\n");
            await ReadUntilAsync(client, ">>> TLS 1.3, Handshake [length 0005], KeyUpdate");
        }

        await client.StandardInput.WriteAsync(Request);
        await ReadUntilAsync(client, "<<< TLS 1.3, Handshake [length 0005], KeyUpdate");
        await ReadUntilAsync(client, "HTTP/1.1 200 OK");
    }

    [Fact]
    public async Task Renegotiation_is_refused()
    {
        await ServeAsync(CreateListener("0.example"));
        using var client = StartClient("-tls1_2", "-msg", "-servername", "0.example");
        await client.StandardInput.WriteAsync("R\n");

        await ReadUntilAsync(client, "<<< TLS 1.2, Alert [length 0002], warning no_renegotiation");
    }

    private static async Task ReadUntilAsync(Process client, string expected)
    {
        while (await client.StandardOutput.ReadLineAsync(Cancellation) is var line && line != expected)
            Assert.True(line is not null, $"The client ended without the line \"{expected}\".");
    }

    private GatewayListener CreateListener(string host)
    {
        certificates[host] = authority.Issue(host);
        return new GatewayListener(host, host, [CreateRule()], [host]);
    }

    /// <summary>Creates a listener that requests an optional certificate from CAs with the given names.</summary>
    private GatewayListener RequestCertificate(string host, params string[] caNames)
    {
        var bundle = caNames.Select(name =>
        {
            using var issuer = new TestCertificateAuthority(name);
            return issuer.CertificatePem;
        });
        return CreateListener(host) with { ClientValidation = new ClientValidation(string.Join('\n', bundle), true) };
    }

    private async Task<List<string>> GetCaNamesAsync(string host, params string[] options)
    {
        var output = await RunClientAsync(Request, ["-ign_eof", "-servername", host, .. options]);
        Assert.Contains("HTTP/1.1 ", output, StringComparison.Ordinal);
        return [.. output.Split('\n').Where(line => line.StartsWith("CN", StringComparison.Ordinal))
            .Select(line => line.Split('=')[1].Trim())];
    }

    private Task ServeAsync(params GatewayListener[] listeners) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [new GatewayPort("a/front", Port, Port, listeners, PortProtocol.Tls)],
        new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
    {
        Certificates = certificates.ToDictionary(),
    });

    private Task<string> SaveSessionAsync(string host, string version) =>
        RunClientAsync(Request, "-ign_eof", version, "-servername", host, "-sess_out", $"{sessions}/{host}");

    private async Task<bool> ResumesAsync(string host, string version, string savedHost = "0.example")
    {
        var output = await RunClientAsync(
            Request, "-ign_eof", version, "-servername", host, "-sess_in", $"{sessions}/{savedHost}");
        Assert.Contains("HTTP/1.1 ", output, StringComparison.Ordinal);
        return output.Contains("\nReused, ", StringComparison.Ordinal);
    }

    private async Task<string> RunClientAsync(string input, params string[] options)
    {
        using var client = StartClient(options);
        await client.StandardInput.WriteAsync(input);
        return await client.StandardOutput.ReadToEndAsync(Cancellation);
    }

    /// <summary>Starts a client, which ends when the proxy closes the connection.</summary>
    private Process StartClient(params string[] options) => Process.Start(
        new ProcessStartInfo(TestTools.GetProgram("openssl"), ["s_client", "-connect", $"127.0.0.1:{Port}", .. options])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
}
