using Clarion.Hosting.Otlp;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Hosting.Otlp;

public sealed class ExportFailureLoggerTests
{
    [Fact]
    public async Task Exporter_downloads_no_issuer_of_the_collector()
    {
        using var trap = new IssuerDownloadTrap();
        using var certificate = trap.CreateCertificate();
        using var collector = new TlsResponder(certificate);
        using var client = new HttpClient(new ExportFailureLogger("traces", NullLogger.Instance));

        await Assert.ThrowsAsync<HttpRequestException>(
            () => client.GetAsync(collector.Url, TestContext.Current.CancellationToken));

        Assert.False(trap.WasContacted);
    }
}
