using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Matching;

/// <summary>Tests that an internationalized hostname keeps its ASCII form, which .NET decodes in some APIs.</summary>
public sealed class InternationalHostTests : TlsProxyTest
{
    private const string Host = "xn--mnchen-3ya.example";

    [Fact]
    public async Task Server_name_selects_the_listener_and_the_backend_receives_the_same_host()
    {
        await ServeTlsAsync(null, CreateListener(Host));

        var response = await GetAsync(await ConnectAsync(Host), Host);

        Assert.Contains($"\nHost: {Host}\n", response, StringComparison.Ordinal);
        Assert.Null(await ConnectAsync("munchen.example"));
    }

    [Theory]
    [InlineData(Host, "", 204)]
    [InlineData("a.example", $"DNS:{Host}", 204)]
    [InlineData("xn--kln-sna.example", "", 502)]
    public async Task Certificate_of_a_backend_is_verified(string hostname, string names, int status)
    {
        using var certificate = TestCertificateAuthority.LoadWithKey(Authority.Issue(Host));
        using var server = new LoopbackListener(async socket =>
        {
            await using var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsServerAsync(certificate);
            await stream.ReadExactlyAsync(new byte[1], Cancellation);
            await stream.WriteAsync(Encoding.ASCII.GetBytes("HTTP/1.1 204 No Content\r\n\r\n"), Cancellation);
        });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule())], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [server.Endpoint] })
        {
            BackendTls = new Dictionary<string, BackendTlsSettings>
            {
                ["pod"] = new BackendTlsSettings(hostname, Authority.CertificatePem, names),
            },
        });

        using var response = await GetAsync("/");

        Assert.Equal(status, (int)response.StatusCode);
    }
}
