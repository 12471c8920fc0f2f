using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Proxy.Transport;

/// <summary>A pipe that moves data between two TCP sockets of one loop without copying it, with splice(2).</summary>
/// <remarks>
/// All connections of a loop share one pipe, which each step leaves empty. A stalled connection therefore needs no
/// further file descriptors.
/// </remarks>
internal sealed class SplicePipe
{
    /// <summary>The pipe holds one packet for each 4 KiB of its size, so 64 KiB of small packets need this.</summary>
    private const int Size = 256 * 1024;

    [ThreadStatic]
    private static SplicePipe? current;

    private readonly SafeFileHandle reader;
    private readonly SafeFileHandle writer;
    private int length;

    private SplicePipe()
    {
        SafeFileHandle.CreateAnonymousPipe(out reader, out writer);
        // A pipe that keeps its default size only moves less at once.
        _ = SystemCalls.ControlFile(writer, SystemCalls.F_SETPIPE_SZ, Size);
    }

    /// <summary>Returns the empty pipe of the calling loop, or null if no file descriptor is left.</summary>
    public static SplicePipe? TryGet()
    {
        if (current is { length: 0 })
            return current;
        // A step that has failed can leave data behind, which must not reach another connection.
        current?.reader.Dispose();
        current?.writer.Dispose();
        try
        {
            return current = new SplicePipe();
        }
        catch (IOException)
        {
            // pipe(2) fails only at a limit on files or on their memory. The caller copies the data instead.
            return null;
        }
    }

    /// <summary>Takes the data that has arrived. The caller must then call <see cref="Drain"/>.</summary>
    /// <returns>
    /// The number of bytes. Only a receive can tell whether 0 means the end, urgent data or an empty socket.
    /// </returns>
    /// <exception cref="IOException">The socket has failed.</exception>
    public int Fill(LoopSocket source, int maxLength)
    {
        length = source.IsClosed ? 0 : Splice(source.Socket.SafeHandle, writer, maxLength);
        return length;
    }

    /// <summary>Sends as much as the destination accepts, and copies the rest into a buffer.</summary>
    /// <param name="buffer">The room for all the data. The unsent part keeps its offset.</param>
    /// <returns>The number of bytes that were sent.</returns>
    public int Drain(LoopSocket destination, Span<byte> buffer)
    {
        var sentLength = 0;
        try
        {
            if (length > 0 && !destination.IsClosed)
                sentLength = Splice(reader, destination.Socket.SafeHandle, length);
        }
        catch (IOException)
        {
            // The kernel reports an error only once, so a pending read would take a reset for the end of the data.
            destination.Reset();
        }

        for (var unsent = buffer[sentLength..length]; !unsent.IsEmpty;)
            unsent = unsent[RandomAccess.Read(reader, unsent, fileOffset: 0)..];
        length = 0;
        return sentLength;
    }

    /// <returns>The number of bytes, which is 0 if the socket is not ready.</returns>
    private static int Splice(SafeHandle source, SafeHandle destination, int maxLength)
    {
        var result = SystemCalls.Splice(source, 0, destination, 0, maxLength, SystemCalls.SPLICE_F_NONBLOCK);
        if (result < 0 && Marshal.GetLastPInvokeError() != SystemCalls.EAGAIN)
            throw LoopSocket.CreateException(new SocketException());
        return (int)Math.Max(result, 0);
    }
}
