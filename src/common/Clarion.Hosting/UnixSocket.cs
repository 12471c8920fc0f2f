using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Clarion.Hosting;

/// <summary>Creates Unix stream sockets in the abstract namespace, to which any local process may connect.</summary>
/// <remarks>
/// An asynchronous accept copies the client's address into buffers whose sizes follow from the listener's address. A
/// longer address causes an exception that ends the process. A listener must therefore use both
/// <see cref="CreateAddress"/> and <see cref="Bind"/>.
/// </remarks>
public static class UnixSocket
{
    /// <summary>The length of <c>sun_path</c> in <c>struct sockaddr_un</c>.</summary>
    private const int PathLength = 108;

    /// <summary>Returns an abstract address that is padded to the maximum length.</summary>
    /// <param name="name">Up to 107 ASCII characters.</param>
    public static UnixDomainSocketEndPoint CreateAddress(string name) => new($"\0{name}".PadRight(PathLength));

    public static Socket Create() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    /// <summary>Creates a socket that is bound to an address.</summary>
    /// <exception cref="SocketException">The address is in use.</exception>
    public static Socket Bind(UnixDomainSocketEndPoint address)
    {
        var socket = Create();
        try
        {
            socket.Bind(new RawEndPoint(address.Serialize()));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Creates a socket that is bound to an address, or returns null if the address is in use.</summary>
    public static Socket? TryBind(UnixDomainSocketEndPoint address)
    {
        try
        {
            return Bind(address);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return null;
        }
    }

    /// <summary>
    /// An address whose buffer has room for any other. The kernel reports a path of the maximum length as one byte
    /// longer than <c>struct sockaddr_un</c>.
    /// </summary>
    private sealed class RawEndPoint(SocketAddress address) : EndPoint
    {
        /// <summary>The size of <c>struct sockaddr_storage</c>.</summary>
        private const int BufferLength = 128;

        private readonly byte[] bytes = address.Buffer[..address.Size].ToArray();

        public override AddressFamily AddressFamily => AddressFamily.Unix;

        public override SocketAddress Serialize()
        {
            var copy = new SocketAddress(AddressFamily.Unix, BufferLength) { Size = bytes.Length };
            bytes.CopyTo(copy.Buffer.Span);
            return copy;
        }

        public override EndPoint Create(SocketAddress socketAddress) => new RawEndPoint(socketAddress);

        /// <summary>Returns one character for each byte, so that different addresses have different texts.</summary>
        public override string ToString() => Encoding.Latin1.GetString(bytes);
    }
}
