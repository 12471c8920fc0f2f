using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Transport;
using Clarion.Proxy.Transport.Kestrel;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Transport;

/// <summary>Tests that an exception in the event loop ends only the connection that it belongs to.</summary>
public sealed class StepFailureTests() : ProxyTest(PatientTime.ForProxy, loop: Loop)
{
    private const string Bug = "A bug in a step.";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>A separate loop, because the proxies of other tests would report the exceptions on theirs.</summary>
    private static readonly EventLoop Loop = new();

    /// <summary>The ways to run code on the loop. Each function makes the loop throw.</summary>
    private static readonly Dictionary<string, Action<LoopSocket>> Faults = new()
    {
        ["step"] = socket => Loop.Post(socket, Throw),
        ["step from a step"] = socket => Loop.Post(socket, () => Loop.Post(socket, Throw)),
        ["code after NextStep"] = socket => socket.NextStep().OnCompleted(Throw),
        ["reader of a pipe"] = socket => Loop.Post(socket, () => Loop.PostFollowUp(Throw)),
        ["reader of a pipe after a write"] = socket => Loop.PostWrite(socket, () => Loop.PostFollowUp(Throw)),
        ["frame writer"] = socket => PostAsFrameWriter(socket, Throw),
        ["read"] = socket => socket.StartRead(ThrowInAttempt),
        ["code after a read"] = socket => ThrowAfterOperation(socket, isRead: true),
        ["write"] = socket => socket.StartWrite(ThrowInAttempt),
        ["code after a write"] = socket => ThrowAfterOperation(socket, isRead: false),
        ["last write before a close"] = socket => Loop.Post(socket, () =>
        {
            socket.Dispose();
            socket.StartWrite(ThrowInAttempt);
        }),
    };

    public static TheoryData<string> Kinds => [.. Faults.Keys];

    private long FailureCount => Statistics.Errors.GetValueOrDefault("internal_error");

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Exception_resets_its_socket_and_is_reported_while_other_sockets_continue(string kind)
    {
        using var failing = new SocketPair();
        using var other = new SocketPair();

        Faults[kind](failing.Local);

        await AssertResetAsync(failing.Peer);
        await AssertTransfersAsync(other);
        Assert.NotEqual(0, FailureCount);
        Assert.NotEmpty(Logs.Warnings);
        Assert.All(Logs.Warnings, line => Assert.Contains(Bug, line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Proxy_releases_the_failed_connection_and_keeps_serving_the_others()
    {
        await ServeAsync(CreateRule());
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await client.SendAsync("GET / HTTP/1.1\r\nHost: a.example\r\n"u8.ToArray(), Cancellation);
        await WaitUntilAsync("the proxy has the connection", () => Proxy.Capacity.Connections.All.Any());
        var failing = Proxy.Capacity.Connections.All.Single();
        using var before = await GetAsync("/");
        var other = Proxy.Capacity.Connections.All.Single(connection => connection != failing);

        Loop.Post(failing.Socket, Throw);

        await AssertResetAsync(client);
        await WaitUntilAsync("the connection is released", () => !Proxy.Capacity.Connections.All.Contains(failing));
        using var after = await GetAsync("/");
        Assert.Equal(HttpStatusCode.OK, after.StatusCode);
        Assert.Same(other, Assert.Single(Proxy.Capacity.Connections.All));
        Assert.Equal(1, FailureCount);
    }

    [Fact]
    public async Task Pending_read_and_write_end_after_a_failed_step()
    {
        using var pair = new SocketPair();
        var read = pair.Local.ReadAsync(new byte[1], Cancellation).AsTask();
        var write = pair.Local.WriteAsync(new byte[32 << 20], Cancellation).AsTask();
        var disconnected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = pair.Local.Disconnected.Register(disconnected.SetResult);

        Loop.Post(pair.Local, Throw);

        await Assert.ThrowsAsync<IOException>(() => read.WaitAsync(Timeout, Cancellation));
        await Assert.ThrowsAsync<IOException>(() => write.WaitAsync(Timeout, Cancellation));
        await disconnected.Task.WaitAsync(Timeout, Cancellation);
    }

    [Fact]
    public async Task Flush_ends_if_its_own_write_throws()
    {
        using var pair = new SocketPair();
        var writer = new SocketPipeWriter(pair.Local, new BrokenPool());
        writer.Write("response"u8);

        var result = await writer.DrainAsync().AsTask().WaitAsync(Timeout, Cancellation);

        Assert.True(result.IsCompleted);
        Assert.Equal(1, FailureCount);
    }

    [Fact]
    public async Task Pending_read_ends_if_the_release_of_its_socket_throws()
    {
        using var socket = new FaultyRelease(CreateUdpSocket());
        var read = socket.ReadAsync(new byte[1], Cancellation).AsTask();
        await WaitForTurnsAsync(socket);

        await socket.CloseAndWaitAsync().WaitAsync(Timeout, Cancellation);

        await Assert.ThrowsAsync<IOException>(() => read.WaitAsync(Timeout, Cancellation));
        Assert.Equal(1, FailureCount);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Operation_that_wakes_itself_and_always_throws_is_abandoned(bool isRead)
    {
        using var pair = new SocketPair();
        Action<Func<bool>> start = isRead ? pair.Local.StartRead : pair.Local.StartWrite;

        start(() =>
        {
            pair.Local.Wake();
            return ThrowInAttempt();
        });

        await AssertResetAsync(pair.Peer);
        await WaitForTurnsAsync(pair.Local);
        var count = FailureCount;
        await WaitForTurnsAsync(pair.Local);
        Assert.Equal(count, FailureCount);
    }

    [Fact]
    public async Task Repeated_exception_is_counted_each_time_and_logged_once()
    {
        const int Count = 1_000;
        using var pair = new SocketPair();

        for (var i = 0; i < Count; i++)
        {
            var message = $"Failure {i}.";
            Loop.Post(pair.Local, () => throw new InvalidOperationException(message));
        }

        await WaitForTurnsAsync(pair.Local);
        Assert.Equal(Count, FailureCount);
        Assert.Single(Logs.Warnings);
    }

    [Fact]
    public async Task Listener_stays_open_and_repeats_a_failed_read_for_the_next_client()
    {
        using var listener = new LoopSocket(CreateUdpSocket(), Loop) { IsListener = true };
        using var client = CreateUdpSocket();
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        listener.StartRead(() => FailureCount == 0
            ? ThrowInAttempt()
            : listener.TryReceiveFrom(new byte[1], sender: null) == 1 && received.TrySetResult());
        await WaitForTurnsAsync(listener);

        client.SendTo([1], listener.Socket.LocalEndPoint!);

        await received.Task.WaitAsync(Timeout, Cancellation);
        Assert.False(listener.IsClosed);
        Assert.Equal(1, FailureCount);
    }

    [Fact]
    public async Task Failed_frame_writer_leaves_no_synchronization_context_on_the_loop()
    {
        using var pair = new SocketPair();
        var context = new TaskCompletionSource<SynchronizationContext?>(
            TaskCreationOptions.RunContinuationsAsynchronously);

        PostAsFrameWriter(pair.Local, Throw);
        Loop.Post(pair.Local, () => context.SetResult(SynchronizationContext.Current));

        Assert.Null(await context.Task.WaitAsync(Timeout, Cancellation));
        Assert.Equal(1, FailureCount);
    }

    public override async ValueTask DisposeAsync()
    {
        // The last attempts of this test's sockets must not count toward the next test.
        using var pair = new SocketPair();
        await WaitForTurnsAsync(pair.Local);
        await base.DisposeAsync();
    }

    private static void Throw() => throw new InvalidOperationException(Bug);

    private static bool ThrowInAttempt() => throw new InvalidOperationException(Bug);

    /// <summary>Uses no <c>await</c>, because an asynchronous method would pass the exception to its task.</summary>
    private static void ThrowAfterOperation(LoopSocket socket, bool isRead) => Loop.Post(socket, () =>
    {
        var operation = new SocketOperation<bool>(socket, (out isDone) => isDone = true);
#pragma warning disable CA2012 // The continuation consumes the operation.
        if (isRead)
            operation.ReadAsync(CancellationToken.None).GetAwaiter().UnsafeOnCompleted(Throw);
        else
            operation.WriteAsync(isDeferred: true, CancellationToken.None).GetAwaiter().UnsafeOnCompleted(Throw);
#pragma warning restore CA2012
        socket.WakeReader();
    });

    private static void PostAsFrameWriter(LoopSocket socket, Action action)
    {
        ReadOnlySpan<byte> headersFrame = [0, 0, 0, 1];
        var previous = SynchronizationContext.Current;
        KestrelThreads.MoveFrameWriterToLoop(socket, headersFrame);
        SynchronizationContext.Current!.Post(_ => action(), null);
        SynchronizationContext.SetSynchronizationContext(previous);
    }

    /// <summary>Waits for a socket's queued steps, and for the few turns of work that follow from them.</summary>
    private static async Task WaitForTurnsAsync(LoopSocket socket)
    {
        for (var i = 0; i < 5; i++)
        {
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Loop.Post(socket, () => Loop.PostWrite(socket, ended.SetResult));
            await ended.Task.WaitAsync(Timeout, Cancellation);
        }
    }

    private static Task<bool> WaitUntilAsync(string description, Func<bool> condition) =>
        Eventually.WaitUntilAsync(description, Timeout, _ => Task.FromResult(condition()), Cancellation);

    private static async Task AssertResetAsync(Socket peer)
    {
        var error = await Assert.ThrowsAsync<SocketException>(
            () => peer.ReceiveAsync(new byte[1]).WaitAsync(Timeout, Cancellation));
        Assert.Equal(SocketError.ConnectionReset, error.SocketErrorCode);
    }

    private static async Task AssertTransfersAsync(SocketPair pair)
    {
        var buffer = new byte[1];
        pair.Peer.Send([7]);
        Assert.Equal(1, await pair.Local.ReadAsync(buffer, Cancellation).AsTask().WaitAsync(Timeout, Cancellation));
        await pair.Local.WriteAsync(buffer, Cancellation).AsTask().WaitAsync(Timeout, Cancellation);
        Assert.Equal(1, await pair.Peer.ReceiveAsync(buffer).WaitAsync(Timeout, Cancellation));
    }

    private static Socket CreateUdpSocket()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    /// <summary>A loopback connection with one end on the loop.</summary>
    private sealed class SocketPair : IDisposable
    {
        public SocketPair()
        {
            using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            listener.Listen();
            Peer.Connect(listener.LocalEndPoint!);
            Local = new ClientSocket(listener.Accept(), Loop);
        }

        public Socket Peer { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        public ClientSocket Local { get; }

        public void Dispose()
        {
            Local.Dispose();
            Peer.Dispose();
        }
    }

    private sealed class FaultyRelease(Socket socket) : LoopSocket(socket, StepFailureTests.Loop)
    {
        protected override void OnReleased() => Throw();
    }

    /// <summary>A pool that throws when it first gets a buffer back, which happens after a write.</summary>
    private sealed class BrokenPool : MemoryPool<byte>
    {
        public override int MaxBufferSize => 4_096;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => new Lease();

        protected override void Dispose(bool disposing)
        {
        }

        private sealed class Lease : IMemoryOwner<byte>
        {
            private int returnCount;

            public Memory<byte> Memory { get; } = new byte[4_096];

            public void Dispose()
            {
                if (++returnCount == 1)
                    Throw();
            }
        }
    }
}
