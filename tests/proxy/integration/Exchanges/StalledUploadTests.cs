using System.IO.Pipelines;
using System.Net;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>Tests that the streams of an HTTP/2 connection do not block each other.</summary>
public sealed class StalledUploadTests : ProxyTest
{
    private long uploadedBytes;

    /// <param name="length">
    /// The length of the other upload. 60 MB is more than the rest of the connection's flow-control window.
    /// </param>
    [Theory]
    [Slow]
    [InlineData(2, 1_000_000)]
    [InlineData(99, 60_000_000)]
    public async Task Stalled_uploads_do_not_block_another_upload_on_the_same_connection(int count, int length)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var stopToken = stopSource.Token;
        await using var backend = await TestBackend.StartAsync(context => ReadUnlessStalledAsync(context, stopToken));
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule() with { Policies = AddPolicy(StreamsBodies) })],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] })
        {
            Policies = Policies,
        });
        Client.DefaultRequestVersion = HttpVersion.Version20;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        // A stalled upload that timed out would release its part of the flow-control window.
        Client.Timeout = Timeout.InfiniteTimeSpan;
        var uploads = Enumerable.Range(0, count).Select(_ => UploadEndlesslyAsync(stopToken)).ToList();
        try
        {
            await WaitUntilUploadsStallAsync();
            using var body = new ByteArrayContent(new byte[length]);
            using var response = await Client.PostAsync($"http://127.0.0.1:{Port}/", body, Cancellation)
                .WaitAsync(TimeSpan.FromSeconds(90), Cancellation);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            Assert.DoesNotContain(uploads, upload => upload.IsCompleted);
        }
        finally
        {
            await stopSource.CancelAsync();
        }
    }

    private static Task ReadUnlessStalledAsync(HttpContext context, CancellationToken stopToken)
    {
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = null;
        context.Features.GetRequiredFeature<IHttpMinRequestBodyDataRateFeature>().MinDataRate = null;
        if (context.Request.Path == "/stall")
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stopToken);
        return context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
    }

    private async Task UploadEndlesslyAsync(CancellationToken cancellationToken)
    {
        var pipe = new Pipe();
        using var body = new StreamContent(pipe.Reader.AsStream());
        var response = Client.PostAsync($"http://127.0.0.1:{Port}/stall", body, cancellationToken);
        var chunk = new byte[16 * 1024];
        while (!response.IsCompleted && !(await pipe.Writer.WriteAsync(chunk, cancellationToken)).IsCompleted)
            Interlocked.Add(ref uploadedBytes, chunk.Length);
    }

    private async Task WaitUntilUploadsStallAsync()
    {
        var samples = new List<long>();
        await Eventually.WaitUntilAsync(
            "the uploads make no more progress", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(Interlocked.Read(ref uploadedBytes)),
            bytes =>
            {
                samples.Add(bytes);
                return bytes > 1_000_000 && samples.Count(sample => sample == bytes) >= 5;
            },
            Cancellation);
    }
}
