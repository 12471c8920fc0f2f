using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Clarion.Testing.Network;

/// <summary>
/// The longest address of a Unix socket: a temporary path that leaves no room for its terminator. Linux reports it as
/// one byte longer than <c>struct sockaddr_un</c>.
/// </summary>
public sealed class LongUnixAddress : EndPoint, IDisposable
{
    private const int PathLength = 108;

    private readonly string path = $"/tmp/{RandomNumberGenerator.GetHexString(PathLength)}"[..PathLength];

    public override AddressFamily AddressFamily => AddressFamily.Unix;

    /// <summary>Connects to a server from this address.</summary>
    public async Task<Socket> ConnectAsync(EndPoint server, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(this);
        await socket.ConnectAsync(server, cancellation);
        return socket;
    }

    public override SocketAddress Serialize()
    {
        var address = new SocketAddress(AddressFamily.Unix, sizeof(ushort) + PathLength);
        Encoding.ASCII.GetBytes(path, address.Buffer.Span[sizeof(ushort)..]);
        return address;
    }

    public void Dispose() => File.Delete(path);
}
