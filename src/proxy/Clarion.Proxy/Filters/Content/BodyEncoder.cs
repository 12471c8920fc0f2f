using System.IO.Compression;
using System.IO.Pipelines;
using Clarion.Proxy.Forwarding.Http1;

namespace Clarion.Proxy.Filters.Content;

/// <summary>Compresses one response with gzip or Brotli, synchronously and with a bounded amount of memory.</summary>
internal sealed class BodyEncoder : IDisposable
{
    /// <summary>
    /// The estimated memory of an encoder and its buffers, in bytes. Most of it is native: about 350 KiB for zlib, and
    /// about 400 KiB for Brotli with input of <see cref="SliceBytes"/>.
    /// </summary>
    public const int MemoryBytes = 640 * 1024;

    /// <summary>The largest input of one call to the library. It determines the size of Brotli's tables.</summary>
    private const int SliceBytes = 32 * 1024;

    /// <summary>The fastest level that uses dynamic Huffman codes. Level 1 compresses text much less.</summary>
    private static readonly ZLibCompressionOptions GzipOptions = new() { CompressionLevel = 2 };

    /// <summary>The highest quality that compresses each input separately, and therefore allocates no window.</summary>
    private static readonly BrotliCompressionOptions BrotliOptions = new() { Quality = 1 };

    private readonly MemoryStream compressed = new();
    private readonly Stream stream;
    private bool hasOutput;

    /// <param name="coding"><see cref="CompressionRules.Brotli"/> or <see cref="CompressionRules.Gzip"/>.</param>
    public BodyEncoder(string coding) => stream = coding == CompressionRules.Brotli
        ? new BrotliStream(compressed, BrotliOptions, leaveOpen: true)
        : new GZipStream(compressed, GzipOptions, leaveOpen: true);

    /// <summary>A gzip member without data (RFC 1952). <see cref="GZipStream"/> writes nothing in that case.</summary>
    private static ReadOnlySpan<byte> EmptyGzip => [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Writes everything that the client needs to decode the input so far.</summary>
    /// <param name="isFinal">Whether to end the compressed stream.</param>
    /// <returns>The number of bytes that were written.</returns>
    public int Encode(ReadOnlySpan<byte> input, bool isFinal, PipeWriter output)
    {
        for (var start = 0; start < input.Length; start += SliceBytes)
            stream.Write(input.Slice(start, Math.Min(SliceBytes, input.Length - start)));
        if (isFinal)
            stream.Dispose();
        else
            stream.Flush();
        hasOutput |= compressed.Length > 0;
        if (isFinal && !hasOutput && stream is GZipStream)
            compressed.Write(EmptyGzip);
        var length = (int)compressed.Length;
        ResponseBody.Write(output, compressed.GetBuffer().AsSpan(0, length));
        compressed.SetLength(0);
        return length;
    }

    public void Dispose()
    {
        stream.Dispose();
        compressed.Dispose();
    }
}
