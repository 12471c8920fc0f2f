using System.Net;
using System.Net.ServerSentEvents;
using System.Threading.Channels;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Applications;

/// <summary>Tests server-sent events with the client and the server of .NET.</summary>
public sealed class EventStreamTests : ProxyTest
{
    private static readonly TimeSpan EventTimeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Each_event_arrives_before_the_next_is_sent_and_the_server_detects_a_disconnect(
        bool clientUsesHttp2, bool backendUsesHttp2)
    {
        var events = Channel.CreateUnbounded<SseItem<string>>();
        var disconnected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await TestBackend.StartAsync(async context =>
        {
            var aborted = context.RequestAborted;
            aborted.Register(disconnected.SetResult);
            context.Response.ContentType = "text/event-stream";
            await context.Response.Body.FlushAsync(aborted);
            await SseFormatter.WriteAsync(events.Reader.ReadAllAsync(aborted), context.Response.Body, aborted);
        });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule() with { Backends = [new WeightedBackend("pod", 1, [], backendUsesHttp2)] })],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [backendUsesHttp2 ? server.Http2Endpoint : server.Endpoint],
            }));
        using var client = new HttpClient(new SocketsHttpHandler { MaxResponseDrainSize = 0 });
        client.DefaultRequestVersion = clientUsesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11;
        client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        // The response headers must arrive before the first event exists.
        await using (var stream = await client.GetStreamAsync($"http://127.0.0.1:{Port}/", Cancellation))
        {
            await using var received = SseParser.Create(stream).EnumerateAsync(Cancellation)
                .GetAsyncEnumerator(Cancellation);
            for (var i = 0; i < 3; i++)
            {
                await events.Writer.WriteAsync(new SseItem<string>($"event {i}"), Cancellation);
                Assert.True(await received.MoveNextAsync().AsTask().WaitAsync(EventTimeout, Cancellation));
                Assert.Equal($"event {i}", received.Current.Data);
            }
        }

        await disconnected.Task.WaitAsync(EventTimeout, Cancellation);
    }
}
