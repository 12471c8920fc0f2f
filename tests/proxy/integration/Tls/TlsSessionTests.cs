using System.Diagnostics;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Sources;
using Clarion.Tls;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests resumption and the messages after a handshake, with <c>openssl s_client</c> as the client.</summary>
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
