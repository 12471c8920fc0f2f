using System.Buffers.Binary;
using System.Net.Security;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Clarion.Routing.Distribution;

namespace Clarion.Distribution;

/// <summary>
/// Frames the messages between controllers and proxies. Each message is a 4-byte big-endian length followed by JSON. A
/// length of 0 is a heartbeat.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>The controller sends a <see cref="ControllerGreeting"/>. A proxy that looks for the leader can close the
/// connection at this point.</item>
/// <item>The proxy sends a <see cref="ProxyReport"/> with the version that it has.</item>
/// <item>The controller streams <see cref="SnapshotChange"/> messages and heartbeats. The proxy sends a report after
/// each change and repeats it as its heartbeat.</item>
/// </list>
/// </remarks>
public static class SnapshotMessages
{
    /// <summary>The maximum time between two messages in either direction.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    /// <summary>The time without any data after which the peer counts as dead, even if TCP reports no error.</summary>
    public static readonly TimeSpan ReadTimeout = HeartbeatInterval * 3;

    public const int HeaderLength = 4;

    /// <summary>The maximum size of a snapshot message. 40,000 routes take about 20 MB.</summary>
    public const int MaxSnapshotBytes = 256 * 1024 * 1024;

    /// <summary>The maximum size of a report. It allows the most errors, with every character escaped.</summary>
    public const int MaxReportBytes = 512 * 1024;

    /// <summary>The maximum length of a Kubernetes object name.</summary>
    public const int MaxPodNameLength = 253;

    /// <summary>The ALPN protocol name. An incompatible message format must use a different name.</summary>
    public static SslApplicationProtocol AlpnProtocol { get; } = new("clarion-parts");

    public static byte[] Heartbeat { get; } = new byte[HeaderLength];

    public static byte[] Encode(SnapshotChange change) => Encode(change, SnapshotJson.Default.SnapshotChange);

    public static byte[] Encode(ProxyReport report) => Encode(report, SnapshotJson.Default.ProxyReport);

    public static byte[] Encode(ControllerGreeting greeting) =>
        Encode(greeting, SnapshotJson.Default.ControllerGreeting);

    /// <summary>Reads a message from a peer like <see cref="ReadAsync"/>, within <see cref="ReadTimeout"/>.</summary>
    public static async Task<T?> ReceiveAsync<T>(
        Stream stream, JsonTypeInfo<T> json, int maxBytes, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new TimeoutSource(ReadTimeout, time, cancellationToken);
        try
        {
            return await ReadAsync(stream, json, maxBytes, timeout.Token, () => timeout.Restart(ReadTimeout));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"The peer sent no data for {ReadTimeout.TotalSeconds:0}s.");
        }
    }

    /// <summary>
    /// Reads a message, and parses and returns it on the thread pool. In the proxy, a read completes on a socket
    /// thread, which must not be blocked because it also serves client connections.
    /// </summary>
    /// <param name="maxBytes">The maximum message size in bytes.</param>
    /// <param name="onProgress">Called after each read from the message body.</param>
    /// <returns>The message, or the default value for a heartbeat.</returns>
    /// <exception cref="IOException">The stream ended.</exception>
    /// <exception cref="InvalidDataException">The message is too long or invalid.</exception>
    public static async Task<T?> ReadAsync<T>(
        Stream stream,
        JsonTypeInfo<T> json,
        int maxBytes,
        CancellationToken cancellationToken,
        Action? onProgress = null)
    {
        var header = new byte[HeaderLength];
        await stream.ReadExactlyAsync(header, cancellationToken);
        var length = BinaryPrimitives.ReadInt32BigEndian(header);
        if (length < 0 || length > maxBytes)
            throw new InvalidDataException($"Invalid message length {length}: the limit is {maxBytes} bytes.");
        var body = new byte[length];
        var totalRead = 0;
        while (totalRead < length)
        {
            var count = await stream.ReadAsync(body.AsMemory(totalRead), cancellationToken);
            if (count == 0)
                throw new EndOfStreamException();
            totalRead += count;
            onProgress?.Invoke();
        }

        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (length == 0)
            return default;
        try
        {
            return JsonSerializer.Deserialize(body, json);
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"Invalid JSON in message: {exception.Message}", exception);
        }
    }

    private static byte[] Encode<T>(T value, JsonTypeInfo<T> json) =>
        AddHeader(JsonSerializer.SerializeToUtf8Bytes(value, json));

    internal static byte[] AddHeader(byte[] body)
    {
        var message = new byte[HeaderLength + body.Length];
        BinaryPrimitives.WriteInt32BigEndian(message, body.Length);
        body.CopyTo(message, HeaderLength);
        return message;
    }
}
