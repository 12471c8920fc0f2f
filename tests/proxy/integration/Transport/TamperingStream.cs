using System.Net.Sockets;

namespace Clarion.Tests.Integration.Proxy.Transport;

/// <summary>A client's stream that interferes with the byte at one position of its output.</summary>
internal sealed class TamperingStream(Socket socket, Tampering tampering, int position)
    : NetworkStream(socket, ownsSocket: true)
{
    private int sentLength;

    public bool HasTampered => sentLength > position;

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var offset = position - sentLength;
        sentLength += buffer.Length;
        if (offset < 0 || offset >= buffer.Length)
        {
            await base.WriteAsync(buffer, cancellationToken);
            return;
        }

        await base.WriteAsync(buffer[..offset], cancellationToken);
        switch (tampering)
        {
            case Tampering.Split:
                await Task.Yield();
                await base.WriteAsync(buffer[offset..], cancellationToken);
                break;
            case Tampering.Corrupt:
                byte[] rest = [(byte)~buffer.Span[offset], .. buffer.Span[(offset + 1)..]];
                await base.WriteAsync(rest, cancellationToken);
                // A corrupt length would make both sides wait.
                Socket.Shutdown(SocketShutdown.Send);
                break;
            case Tampering.HalfClose:
                Socket.Shutdown(SocketShutdown.Send);
                break;
            case Tampering.Close:
                Socket.Dispose();
                break;
            default:
                Socket.Close(timeout: 0);
                break;
        }
    }
}

public enum Tampering
{
    Split,
    Corrupt,
    HalfClose,
    Close,
    Reset,
}
