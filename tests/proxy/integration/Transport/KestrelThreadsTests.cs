using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using Clarion.Hosting.Http;
using Clarion.Proxy.Listeners;
using Clarion.Proxy.Transport;
using Clarion.Proxy.Transport.Kestrel;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Clarion.Tests.Integration.Proxy.Transport;

/// <summary>Tests the undocumented behavior of Kestrel that keeps HTTP/2 on the event loop.</summary>
public sealed class KestrelThreadsTests
{
    private const int RequestCount = 200;

    [Fact]
    public async Task HTTP2_requests_are_parsed_handled_and_written_on_the_loop()
    {
        var cancellation = TestContext.Current.CancellationToken;
        var endpoint = new VirtualEndPoint("HTTP/2");
        var builder = KestrelHost.CreateBuilder(
            options => options.Listen(endpoint, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.Replace(ServiceDescriptor.Singleton<IConnectionListenerFactory>(new VirtualTransport()));
        await using var server = builder.Build();
        KestrelThreads.SchedulePipesOnLoops(server.Services.GetRequiredService<IServer>());
        using var pool = new RecordingPool();
        server.Run(context =>
        {
            pool.Record();
            KestrelThreads.StartStreamsInline(context.Features);
            return Task.CompletedTask;
        });
        await server.StartAsync(cancellation);
        using var listener = new LoopbackListener(socket => endpoint.HandOverAsync(
            new SocketConnection(new ClientSocket(socket, EventLoop.Next()), pool, isHttp2: true),
            cancellation).AsTask());
        using var client = new HttpClient
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        for (var i = 0; i < RequestCount; i++)
            await client.GetStringAsync(new Uri($"http://{listener.Endpoint}/"), cancellation);

        // Each request needs a buffer for its input and one for its output. The connection starts on the thread pool,
        // and Kestrel's heartbeat wakes it there once per second.
        Assert.InRange(pool.WasOnLoop.Count, 3 * RequestCount, int.MaxValue);
        Assert.InRange(pool.WasOnLoop.Count(wasOnLoop => !wasOnLoop), 0, RequestCount / 2);
    }

    private sealed class RecordingPool : MemoryPool<byte>
    {
        public ConcurrentQueue<bool> WasOnLoop { get; } = new();

        public override int MaxBufferSize => Shared.MaxBufferSize;

        public void Record() => WasOnLoop.Enqueue(EventLoop.Current is not null);

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        {
            Record();
            return Shared.Rent(Math.Max(minBufferSize, 4_096));
        }

        protected override void Dispose(bool disposing)
        {
        }
    }
}
