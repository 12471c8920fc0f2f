using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Inspection.Logs;

public sealed class LogStreamTests
{
    /// <summary>The number of concurrent requests that kube-apiserver allows on a connection.</summary>
    private const int MaxStreams = 100;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task More_logs_than_fit_one_HTTP2_connection_do_not_block_other_requests()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.Http2.MaxStreamsPerConnection = MaxStreams;
            kestrel.Listen(
                IPAddress.Loopback, 0, options => options.UseHttps(certificate).Protocols = HttpProtocols.Http2);
        });
        await using var server = builder.Build();
        server.Run(async context =>
        {
            await context.Response.WriteAsync("""{"gitVersion": "v1"}""", context.RequestAborted);
            if (context.Request.Query.ContainsKey("follow"))
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });
        await server.StartAsync(Cancellation);
        var configuration =
            new ClientConfiguration { Server = new Uri(server.Urls.Single()), InsecureSkipTlsVerify = true };
        await using var client =
            KubernetesClient.Connect(configuration, TimeProvider.System, NullLoggerFactory.Instance);

        var streams = new List<Stream>();
        var query = new PodLogQuery(null) { Follows = true };
        for (var i = 0; i < 2 * MaxStreams; i++)
            streams.Add((await client.Raw.OpenLogAsync(new ObjectKey("a", $"{i}"), query, Cancellation)).ValueOrThrow);

        Assert.Equal("v1", (await client.Raw.GetVersionAsync(Cancellation)).ValueOrThrow);
        foreach (var stream in streams)
            await stream.DisposeAsync();
    }
}
