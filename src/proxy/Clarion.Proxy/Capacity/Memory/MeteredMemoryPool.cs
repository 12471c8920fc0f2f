using System.Buffers;
using Microsoft.Extensions.ObjectPool;

namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// Rents buffers from pools that all connections share, and charges them to one connection. The socket, TLS and
/// Kestrel's pipes, such as those of every HTTP/2 stream, take all their buffers from it.
/// </summary>
internal sealed class MeteredMemoryPool(ClientConnection connection) : MemoryPool<byte>
{
    /// <summary>The size of the buffers that pipes rent unless they are asked for a larger one.</summary>
    private const int BlockLength = 4 * 1024;

    /// <summary>The limit on unused blocks. They occupy up to 4 MiB, which no connection is charged for.</summary>
    private const int MaxIdleBlocks = 1024;

    /// <summary>The limit on the unused blocks that each thread keeps in addition.</summary>
    private const int MaxThreadBlocks = 8;

    /// <summary>Every request rents several blocks, so their leases are reused along with their buffers.</summary>
    private static readonly DefaultObjectPool<Block> Blocks =
        new DefaultObjectPool<Block>(new DefaultPooledObjectPolicy<Block>(), MaxIdleBlocks);

    /// <summary>The blocks that this thread reuses first, so that a small request needs no shared pool.</summary>
    [ThreadStatic]
    private static Stack<Block>? threadBlocks;

    /// <summary>There is no maximum, because a pipe would bypass the pool for larger buffers.</summary>
    public override int MaxBufferSize => Array.MaxLength;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        if (minBufferSize > BlockLength)
            return new LargeLease(connection, minBufferSize);
        if (threadBlocks is not { } cached || !cached.TryPop(out var block))
            block = Blocks.Get();
        block.ChargeTo(connection);
        return block;
    }

    protected override void Dispose(bool disposing)
    {
        // The leases own the buffers.
    }

    private sealed class Block : IMemoryOwner<byte>
    {
        private readonly byte[] buffer = new byte[BlockLength];
        private ClientConnection? owner;

        public Memory<byte> Memory => buffer;

        public void ChargeTo(ClientConnection connection)
        {
            owner = connection;
            connection.ChargeBuffer(BlockLength);
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref owner, null) is not { } connection)
                return;
            connection.ChargeBuffer(-BlockLength);
            var cached = threadBlocks ??= new Stack<Block>(MaxThreadBlocks);
            if (cached.Count < MaxThreadBlocks)
                cached.Push(this);
            else
                Blocks.Return(this);
        }
    }

    private sealed class LargeLease : IMemoryOwner<byte>
    {
        private readonly ClientConnection owner;
        private byte[]? buffer;

        public LargeLease(ClientConnection owner, int minLength)
        {
            this.owner = owner;
            buffer = ArrayPool<byte>.Shared.Rent(minLength);
            owner.ChargeBuffer(buffer.Length);
        }

        public Memory<byte> Memory => buffer;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref buffer, null) is not { } returned)
                return;
            owner.ChargeBuffer(-returned.Length);
            ArrayPool<byte>.Shared.Return(returned);
        }
    }
}
