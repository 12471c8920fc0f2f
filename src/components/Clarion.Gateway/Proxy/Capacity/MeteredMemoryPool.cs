using System.Buffers;
using System.Runtime.CompilerServices;
using Clarion.Gateway.Proxy.Connections;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Gateway.Proxy.Capacity;

/// <summary>
/// Rents buffers from the shared array pool and charges them to one connection. Kestrel uses a connection's pool for
/// all its pipes: those of the socket, of TLS and of every HTTP/2 stream.
/// </summary>
internal sealed class MeteredMemoryPool(ClientConnection connection) : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int DefaultBufferLength = 4 * 1024;

    /// <summary>There is no maximum, because a pipe would bypass the pool for larger buffers.</summary>
    public override int MaxBufferSize => Array.MaxLength;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(minBufferSize < 0 ? DefaultBufferLength : minBufferSize);
        connection.Charge(buffer.Length);
        return new Lease(connection, buffer);
    }

    /// <summary>Creates a socket transport that uses this pool.</summary>
    public SocketConnectionContextFactory CreateTransport(SocketConnectionFactoryOptions options)
    {
        SetMemoryPoolFactory(options, this);
        return new SocketConnectionContextFactory(options, NullLogger.Instance);
    }

    MemoryPool<byte> IMemoryPoolFactory<byte>.Create(MemoryPoolOptions? options) => this;

    protected override void Dispose(bool disposing)
    {
        // The leases own the buffers.
    }

    /// <summary>
    /// Sets a property that ASP.NET Core 10 does not expose. If a later version renames it, every HTTP test fails.
    /// </summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_MemoryPoolFactory")]
    private static extern void SetMemoryPoolFactory(
        SocketConnectionFactoryOptions options, IMemoryPoolFactory<byte> factory);

    private sealed class Lease(ClientConnection connection, byte[] rented) : IMemoryOwner<byte>
    {
        private byte[]? buffer = rented;

        public Memory<byte> Memory => buffer;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref buffer, null) is not { } returned)
                return;
            connection.Charge(-returned.Length);
            ArrayPool<byte>.Shared.Return(returned);
        }
    }
}
