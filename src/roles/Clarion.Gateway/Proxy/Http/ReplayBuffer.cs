using System.Buffers;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>What has passed of a request's body, kept for whoever gets it, too.</summary>
internal sealed class ReplayBuffer
{
    private const int LengthMax = 64 * 1024;

    private readonly ArrayBufferWriter<byte> bytes = new();

    public ReadOnlyMemory<byte> Bytes => bytes.WrittenMemory;

    /// <summary>Whether the whole body has passed.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>Whether it was too long to be kept.</summary>
    public bool IsLost { get; set; }

    public void Add(ReadOnlySequence<byte> more, bool isLast)
    {
        IsWhole = isLast;
        IsLost |= bytes.WrittenCount + more.Length > LengthMax;
        if (IsLost)
        {
            bytes.Clear();
            return;
        }

        foreach (var piece in more)
            bytes.Write(piece.Span);
    }
}
