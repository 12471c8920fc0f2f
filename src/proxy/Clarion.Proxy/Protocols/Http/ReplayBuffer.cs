using System.Buffers;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>Records a request body of up to 64 KiB, so that it can be sent again for a retry or a mirror.</summary>
internal sealed class ReplayBuffer
{
    public const int MaxLength = 64 * 1024;

    private readonly ArrayBufferWriter<byte> bytes = new();

    public ReadOnlyMemory<byte> Bytes => bytes.WrittenMemory;

    /// <summary>Whether the end of the body has been read.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether the recording was discarded, because the body is too long or invalid.</summary>
    public bool IsDiscarded { get; set; }

    public void Add(ReadOnlySequence<byte> data, bool isLast)
    {
        IsComplete = isLast;
        IsDiscarded |= bytes.WrittenCount + data.Length > MaxLength;
        if (IsDiscarded)
        {
            bytes.Clear();
            return;
        }

        foreach (var segment in data)
            bytes.Write(segment.Span);
    }
}
