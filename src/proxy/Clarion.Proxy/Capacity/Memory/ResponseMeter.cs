using System.Buffers;
using System.Net;
using System.Text;

namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// Charges a quota for the response of an authorization server, a page backend or a mirror as it arrives. Disposing of
/// the meter releases the charge. It is thread-safe, because an HTTP/2 connection decodes headers on its own task.
/// </summary>
/// <param name="connection">The connection to charge as well, or null if the response can outlive it.</param>
internal sealed class ResponseMeter(
    Quota quota, string owner, BackendId? backend, IPAddress client, ClientConnection? connection) : IDisposable
{
    /// <summary>The unit of the charge. <see cref="MemoryCosts.Request"/> includes the first one.</summary>
    private const int StepBytes = 8 * 1024;

    private const int ReadBytes = 4 * 1024;

    private readonly List<Quota.Permit> permits = [];
    private MeteredEncoding? encoding;
    private long usedBytes;
    private bool isDisposed;

    /// <summary>Whether the quota has rejected a charge.</summary>
    public bool IsExhausted { get; private set; }

    /// <summary>The part of the quota that the response holds, in bytes.</summary>
    public long ChargedBytes => isDisposed ? 0 : Volatile.Read(ref usedBytes) / StepBytes * StepBytes;

    /// <exception cref="IOException">The quota is full.</exception>
    public void Charge(long bytes)
    {
        var total = Interlocked.Add(ref usedBytes, bytes);
        var steps = (total / StepBytes) - ((total - bytes) / StepBytes);
        if (steps == 0)
            return;
        if (!quota.TryAcquire(owner, backend, client, steps * StepBytes, out var permit))
        {
            IsExhausted = true;
            throw new IOException("The proxy has no capacity for the response.");
        }

        if (connection is not null)
            permit = permit.ChargeTo(connection, permit.Bytes);
        lock (permits)
        {
            if (isDisposed)
                permit.Dispose();
            else
                permits.Add(permit);
        }
    }

    /// <summary>Charges for the name of a header, and returns an encoding that charges for its value.</summary>
    public Encoding ChargeHeader(string name)
    {
        Charge(HeaderMeter.MeasureHeader(name, ""));
        return encoding ??= new MeteredEncoding(length => Charge(length * sizeof(char)));
    }

    /// <summary>Reads a body into a buffer that grows with the data, whatever length the server announces.</summary>
    /// <exception cref="IOException">The body is truncated or too large, or the quota is full.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadBodyAsync(
        HttpResponseMessage response, int maxBytes, CancellationToken cancellationToken)
    {
        await using var source = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var buffer = MemoryPool<byte>.Shared.Rent(ReadBytes);
        var body = new ArrayBufferWriter<byte>();
        while (await source.ReadAsync(buffer.Memory, cancellationToken) is var count and > 0)
        {
            if (body.WrittenCount + count > maxBytes)
                throw new IOException($"The endpoint's response is larger than {maxBytes} bytes.");
            // The writer grows by doubling.
            Charge(2 * count);
            body.Write(buffer.Memory.Span[..count]);
        }

        return body.WrittenMemory;
    }

    public void Dispose()
    {
        lock (permits)
        {
            isDisposed = true;
            permits.ForEach(permit => permit.Dispose());
            permits.Clear();
        }
    }
}
