using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Threading.Channels;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Proxy.Comparison.Peers;

/// <summary>Either end of an HTTP/2 connection (RFC 9113), with flow control in both directions.</summary>
internal sealed class Http2Connection
{
    private const int MagicLength = 24;
    private const int MaxFrameLength = 16 * 1024;
    private const int DefaultWindow = 65_535;
    private const int ReceiveWindow = 256 * 1024;
    private const byte InitialWindowSetting = 4;

    private readonly ConcurrentDictionary<int, Http2Peer> streams = [];
    private readonly Channel<Http2Peer> requests = Channel.CreateUnbounded<Http2Peer>();

    /// <summary>Has an item while a frame is being written.</summary>
    private readonly Channel<bool> writeLock = Channel.CreateBounded<bool>(1);

    /// <summary>The window updates minus the sent data, by stream ID. The connection has the ID 0.</summary>
    private readonly ConcurrentDictionary<int, int> credits = [];

    private volatile TaskCompletionSource nextFrame = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile int initialWindow = DefaultWindow;

    private Http2Connection(Wire wire) => Wire = wire;

    public Wire Wire { get; }

    /// <summary>The streams that the client opens, until the connection ends.</summary>
    public IAsyncEnumerable<Http2Peer> Requests => requests.Reader.ReadAllAsync(Wire.Cancellation);

    /// <summary>Starts a client's connection, and returns its first stream.</summary>
    public static async Task<Http2Peer> ConnectAsync(Wire wire)
    {
        var connection = new Http2Connection(wire);
        var stream = connection.streams[1] = new Http2Peer(connection, 1, isClient: true);
        await connection.StartAsync(Preface[..MagicLength]);
        return stream;
    }

    public static async Task<Http2Connection> AcceptAsync(Wire wire)
    {
        await wire.Stream.ReadExactlyAsync(new byte[MagicLength], wire.Cancellation);
        var connection = new Http2Connection(wire);
        await connection.StartAsync([]);
        return connection;
    }

    public static byte[] EncodeNumber(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    /// <param name="halfway">Runs in the middle of the frame. If it stops the sending, no other frame follows.</param>
    public async Task SendAsync(byte[] frame, Func<Task>? halfway = null)
    {
        await writeLock.Writer.WriteAsync(true, Wire.Cancellation);
        var endsInFrame = false;
        try
        {
            await Wire.WriteAsync(frame, halfway);
        }
        catch (StoppedSendingException)
        {
            endsInFrame = true;
            throw;
        }
        finally
        {
            if (!endsInFrame)
                writeLock.Reader.TryRead(out _);
        }
    }

    /// <summary>Sends a frame in the background, so that a blocked or failed write does not stop the reading.</summary>
    public void Post(byte[] frame) => _ = SendAsync(frame);

    public Task GoAwayAsync(int lastStreamId) =>
        SendAsync(Encode(GoAwayFrame, 0, 0, [.. EncodeNumber(lastStreamId), .. EncodeNumber(0)]));

    /// <summary>Half-closes the connection between two frames.</summary>
    public async Task HalfCloseAsync()
    {
        await writeLock.Writer.WriteAsync(true, Wire.Cancellation);
        await Wire.HalfCloseAsync();
    }

    /// <summary>Waits until flow control permits a DATA frame, and returns its length.</summary>
    public async Task<int> ReserveWindowAsync(Http2Peer stream, int maxLength)
    {
        while (true)
        {
            var change = nextFrame.Task;
            if (!stream.CanSend)
                throw new StoppedSendingException();
            var window = Math.Min(
                DefaultWindow + credits.GetValueOrDefault(0), initialWindow + credits.GetValueOrDefault(stream.Id));
            var length = Math.Min(window, Math.Min(maxLength, MaxFrameLength));
            if (length > 0)
            {
                AddCredit(0, -length);
                AddCredit(stream.Id, -length);
                return length;
            }

            await change.WaitAsync(Wire.Cancellation);
        }
    }

    private async Task StartAsync(byte[] magic)
    {
        await SendAsync(
        [
            .. magic,
            .. Encode(SettingsFrame, 0, 0, [0, InitialWindowSetting, .. EncodeNumber(ReceiveWindow)]),
            .. Encode(WindowUpdateFrame, 0, 0, EncodeNumber(1 << 30)),
        ]);
        _ = ReceiveAsync();
    }

    private async Task ReceiveAsync()
    {
        try
        {
            while (true)
            {
                var (type, flags, id, payload) = await ReadWithFlagsAsync(Wire.Stream, Wire.Cancellation);
                OnFrame(type, flags, id, payload);
                WakeSenders();
            }
        }
        catch (Exception exception) when (Wire.IsDisconnect(exception))
        {
            requests.Writer.Complete();
            foreach (var stream in streams.Values)
                stream.OnAborted();
            WakeSenders();
        }
    }

    private void OnFrame(byte type, byte flags, int id, byte[] payload)
    {
        switch (type)
        {
            case HeadersFrame or DataFrame:
                if (streams.TryAdd(id, new Http2Peer(this, id, isClient: false)))
                    requests.Writer.TryWrite(streams[id]);
                streams[id].OnFrame(type, payload, isLast: (flags & EndStreamFlag) != 0);
                break;
            case ResetFrame:
                streams.GetValueOrDefault(id)?.OnAborted();
                break;
            case SettingsFrame when flags != AckFlag:
                foreach (var setting in payload.Chunk(6).Where(setting => setting[1] == InitialWindowSetting))
                    initialWindow = BinaryPrimitives.ReadInt32BigEndian(setting.AsSpan(2));
                Post(Encode(SettingsFrame, AckFlag, 0, []));
                break;
            case PingFrame when flags != AckFlag:
                Post(Encode(PingFrame, AckFlag, 0, payload));
                break;
            case WindowUpdateFrame:
                AddCredit(id, BinaryPrimitives.ReadInt32BigEndian(payload));
                break;
        }
    }

    private void AddCredit(int id, int bytes) => credits.AddOrUpdate(id, bytes, (_, credit) => credit + bytes);

    private void WakeSenders()
    {
        var waiting = nextFrame;
        nextFrame = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        waiting.SetResult();
    }
}
