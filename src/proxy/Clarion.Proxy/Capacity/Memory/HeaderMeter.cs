using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// Charges a connection for its decoded request headers. With HPACK, a few bytes of input can decode to 100 KB.
/// </summary>
/// <remarks>
/// The charge has two parts:
/// <list type="bullet">
/// <item>
/// <em>Pending</em> bytes have been decoded, but belong to no request that has started. They are incomplete header
/// blocks, queued requests, streams that Kestrel rejected, and trailers.
/// </item>
/// <item>
/// <em>Retained</em> bytes are the peak number of concurrent streams times the largest request. Kestrel pools finished
/// streams with their headers, so the end of a request does not free them.
/// </item>
/// </list>
/// Kestrel does not report when it frees either part, so both expire after two calls to <see cref="Expire"/>.
/// </remarks>
internal sealed class HeaderMeter
{
    /// <summary>The limit on concurrent requests on one HTTP/2 connection, as in nginx.</summary>
    public const int MaxStreams = 128;

    /// <summary>The size of the objects and collection entries for one header, without the characters.</summary>
    private const int BytesPerHeader = 160;

    /// <summary>An allowance for the request line, or for the pseudo-headers except the path.</summary>
    private const int RequestLineBytes = 512;

    /// <summary>The pending bytes that a connection can have even while the proxy is out of memory.</summary>
    private const int GuaranteedBytes = 32 * 1024;

    /// <summary>The pending bytes that are not charged, so that an ordinary request needs no lock.</summary>
    private const int FreeBytes = 4 * 1024;

    /// <summary>The buffers of a connection above which it may have streams that wait to be sent.</summary>
    private const int MaxIdleBufferBytes = 8 * 1024;

    private readonly ClientConnection connection;
    private readonly Lock gate;
    private long pendingBytes;
    private long olderPendingBytes;
    private int newStreams;
    private int peakStreams;
    private int olderPeakStreams;
    private long largestRequestBytes;
    private long largestResponseBytes;
    private long chargedBytes;

    /// <param name="gate">
    /// The connection's lock. Callers of <see cref="OnRequestStarted"/> and <see cref="Expire"/> hold it.
    /// </param>
    public HeaderMeter(ClientConnection connection, Lock gate)
    {
        this.gate = gate;
        this.connection = connection;
        Encoding = new MeteredEncoding(OnHeaderDecoded);
    }

    public MeteredEncoding Encoding { get; }

    /// <summary>Returns the memory that a request line occupies, in bytes.</summary>
    public static long MeasureRequestLine(string target) => RequestLineBytes + (target.Length * sizeof(char));

    /// <summary>Returns the memory that a header occupies, in bytes.</summary>
    public static long MeasureHeader(string name, StringValues values)
    {
        // Over HTTP/2, each cookie is a separate header, and Kestrel joins them (RFC 9113, section 8.2.3).
        long fields = values.Count + (name == "Cookie" ? values.ToString().AsSpan().Count(';') : 0);
        var bytes = fields * (BytesPerHeader + (name.Length * sizeof(char)));
        foreach (var value in values)
            bytes += (value?.Length ?? 0) * sizeof(char);
        return bytes;
    }

    /// <summary>Returns the memory that all headers of a message occupy, in bytes.</summary>
    public static long MeasureHeaders(IHeaderDictionary headers)
    {
        long bytes = 0;
        foreach (var (name, values) in headers)
            bytes += MeasureHeader(name, values);
        return bytes;
    }

    /// <param name="length">The combined length of the name and the value.</param>
    /// <exception cref="InvalidOperationException">
    /// The connection must not decode more headers. Kestrel treats this exception as a connection error.
    /// </exception>
    public void OnHeaderDecoded(int length)
    {
        var pending = Interlocked.Add(ref pendingBytes, BytesPerHeader + (length * sizeof(char)));
        if (pending > FreeBytes)
        {
            lock (gate)
                UpdateCharge();
        }

        // Decompression is faster than eviction, so it must stop by itself.
        if (pending > GuaranteedBytes && connection.Budget.IsExhausted)
            connection.Close(CloseReason.OutOfMemory);
        if (connection.ClosedReason is { } reason)
            throw new InvalidOperationException($"The proxy closed the connection: {reason}.");
    }

    /// <param name="bytes">The memory that the request line and the headers occupy.</param>
    /// <param name="concurrentRequests">The number of requests in flight on the connection, including this one.</param>
    /// <param name="isNewStream">Whether Kestrel had no pooled stream for the request.</param>
    public void OnRequestStarted(long bytes, int concurrentRequests, bool isNewStream)
    {
        var consumed = Math.Min(bytes, Volatile.Read(ref pendingBytes));
        Interlocked.Add(ref pendingBytes, -consumed);
        olderPendingBytes -= Math.Min(bytes - consumed, olderPendingBytes);
        // A stream outlives its request: it waits until the client accepts the response, and then stays in the pool.
        if (isNewStream && newStreams < MaxStreams)
            newStreams++;
        peakStreams = Math.Max(peakStreams, Math.Max(concurrentRequests, newStreams));
        largestRequestBytes = Math.Max(largestRequestBytes, bytes);
        UpdateCharge();
    }

    /// <summary>Charges for the response headers and trailers that an HTTP/2 stream keeps after its request.</summary>
    public void OnResponseEnded(long bytes)
    {
        if (bytes <= MemoryCosts.Stream)
            return;
        lock (gate)
        {
            largestResponseBytes = Math.Max(largestResponseBytes, bytes);
            UpdateCharge();
        }
    }

    /// <summary>Ends a period.</summary>
    /// <param name="hasOldRequest">Whether a request has been in flight for the whole period.</param>
    public void Expire(bool hasOldRequest)
    {
        var hasUnsentResponses = connection.BufferBytes > MaxIdleBufferBytes;
        if (hasUnsentResponses)
            return;
        newStreams = 0;
        if (hasOldRequest)
            return;
        olderPendingBytes = Interlocked.Exchange(ref pendingBytes, 0);
        olderPeakStreams = peakStreams;
        // The connection's parser keeps buffers that fit its largest request.
        peakStreams = 1;
        UpdateCharge();
    }

    private void UpdateCharge()
    {
        var streamBytes = MemoryCosts.Stream + largestRequestBytes + largestResponseBytes;
        var streams = Math.Max(1, Math.Max(peakStreams, olderPeakStreams));
        var retainedBytes = (streams * streamBytes) - MemoryCosts.Stream;
        var bytes = Math.Max(0, Volatile.Read(ref pendingBytes) - FreeBytes) + olderPendingBytes + retainedBytes;
        if (bytes != chargedBytes)
            connection.Charge(bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
