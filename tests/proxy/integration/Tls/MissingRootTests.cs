using System.Net.Security;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests a CA bundle that has only an intermediate CA. As in nginx, it also needs the root.</summary>
public sealed class MissingRootTests : TlsProxyTest
{
    private const string Expected = "The CA bundle lacks the root certificate \"CN=authority\"";

    [Fact]
    public async Task Client_is_rejected_and_the_log_names_the_root()
    {
        var (context, bundle) = Issue();
        await ServeTlsAsync(
            null, CreateListener("own") with { ClientValidation = new ClientValidation(bundle, false) });

        Assert.Equal(Closed, await GetStatusAsync(await ConnectAsync("own", default, context), "own"));

        await Eventually.WaitUntilAsync(
            "the handshake is logged", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(string.Concat(Logs.Lines)),
            log => log.Contains("handshake of client", StringComparison.Ordinal), Cancellation);
        Assert.Contains(Expected, string.Concat(Logs.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Backend_is_rejected_and_the_failure_names_the_root()
    {
        var (context, bundle) = Issue();
        using var server = new TlsResponder(context.TargetCertificate);
        var upstream = new Upstream(new BackendTlsSettings("a", bundle), null);
        var endpoint = new BackendEndpoint(server.Url.Authority, EndpointPool.Empty, TimeProvider.System);

        var exception = await Assert.ThrowsAsync<UpstreamException>(
            () => upstream.ConnectAsync(endpoint, null, isLastResort: true, Cancellation));

        Assert.Contains(Expected, exception.Failure.Detail, StringComparison.Ordinal);
    }

    private (SslStreamCertificateContext Context, string Bundle) Issue()
    {
        var issued = Authority.IssueWithIntermediates("a", 1);
        var chain = TestCertificateAuthority.LoadChain(issued);
        return (
            SslStreamCertificateContext.Create(TestCertificateAuthority.LoadWithKey(issued), chain, offline: true),
            chain[1].ExportCertificatePem());
    }
}
