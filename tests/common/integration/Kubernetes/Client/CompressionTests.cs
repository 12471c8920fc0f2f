using System.IO.Compression;
using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Kubernetes.Client;

/// <summary>Verifies that the client handles gzip, which API servers use for responses larger than 128 KB.</summary>
public sealed class CompressionTests
{
    private string? acceptEncoding;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Client_requests_gzip_and_reads_a_compressed_list()
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
            gzip.Write("""{"metadata": {}, "items": [{"metadata": {"name": "node-1"}}]}"""u8);
        await using var server = await StartGzipServerAsync(compressed.ToArray());
        await using var client = Connect(server);

        var result = await client.ListAsync(Kinds.Node, new ListQuery(), Cancellation);

        Assert.Equal("gzip", acceptEncoding);
        Assert.True(result.TryGet(out var list, out _));
        Assert.Equal("node-1", Assert.Single(list.Items).Metadata.Name);
    }

    [Fact]
    public async Task Client_reports_invalid_gzip_data_as_an_unreadable_response()
    {
        await using var server = await StartGzipServerAsync("<html>Bad gateway</html>"u8.ToArray());
        await using var client = Connect(server);

        var result = await client.ListAsync(Kinds.Node, new ListQuery(), Cancellation);

        Assert.False(result.TryGet(out _, out var error));
        Assert.Equal(ApiErrorReason.Unreadable, error.Reason);
    }

    private static KubernetesClient Connect(TestBackend server) => KubernetesClient.Connect(
        new ClientConfiguration { Server = new Uri($"http://{server.Endpoint}") },
        TimeProvider.System,
        NullLoggerFactory.Instance);

    private Task<TestBackend> StartGzipServerAsync(byte[] body) => TestBackend.StartAsync(async context =>
    {
        acceptEncoding = context.Request.Headers.AcceptEncoding;
        context.Response.Headers.ContentEncoding = "gzip";
        await context.Response.Body.WriteAsync(body, context.RequestAborted);
    });
}
