using System.Buffers;

namespace Clarion.Routing.Paths;

/// <summary>A copy of a path in pooled memory. No step makes a path longer, so all steps work in place.</summary>
internal readonly ref struct PathBuffer : IDisposable
{
    private readonly char[] memory;

    public PathBuffer(ReadOnlySpan<char> path)
    {
        memory = ArrayPool<char>.Shared.Rent(path.Length);
        Span = memory.AsSpan(0, path.Length);
        path.CopyTo(Span);
    }

    public Span<char> Span { get; }

    public void Dispose() => ArrayPool<char>.Shared.Return(memory);
}
