using Clarion.Linux.Interop;

namespace Clarion.Linux.Streams;

/// <summary>
/// Counts the TCP segments that the kernel dropped in this network namespace before they reached a connection. These
/// counters are the only evidence of a wrong TCP MD5 password.
/// </summary>
/// <param name="Md5Mismatch">Segments whose TCP MD5 signature (RFC 2385) does not match the local key.</param>
/// <param name="Md5Missing">Segments without a signature although a key is configured.</param>
/// <param name="Md5Unexpected">Segments with a signature although no key is configured.</param>
/// <param name="TtlTooLow">Segments whose TTL is below the minimum (GTSM, RFC 5082).</param>
public readonly record struct DroppedSegments(long Md5Mismatch, long Md5Missing, long Md5Unexpected, long TtlTooLow)
{
    /// <summary>Reads the counters. Counters that the kernel does not provide are 0.</summary>
    public static DroppedSegments Read()
    {
        var getCounter = KernelCounters.ReadGroup("/proc/net/netstat", "TcpExt:");
        return new DroppedSegments(
            getCounter("TCPMD5Failure"), getCounter("TCPMD5NotFound"), getCounter("TCPMD5Unexpected"),
            getCounter("TCPMinTTLDrop"));
    }
}
