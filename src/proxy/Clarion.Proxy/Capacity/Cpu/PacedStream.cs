using System.Net.Sockets;

namespace Clarion.Proxy.Capacity.Cpu;

/// <summary>A socket's stream whose reads pass through a <see cref="ReadPacer"/>.</summary>
internal sealed class PacedStream(Socket socket, ReadPacer pacer, bool ownsSocket) : NetworkStream(socket, ownsSocket)
{
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        pacer.PaceAsync(base.ReadAsync(buffer, cancellationToken));
}
