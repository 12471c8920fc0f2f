using System.Net.Sockets;
using System.Text;

namespace Clarion.Lab.Control;

/// <summary>Sends commands to a lab that runs in another process.</summary>
public static class ControlClient
{
    /// <summary>The size of the receive buffer, which exceeds the longest status output.</summary>
    private const int MaxReplyBytes = 64 * 1024;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether root may be running a lab. The current user could neither see nor control such a lab.</summary>
    public static bool MayRootLabExist =>
        !Environment.IsPrivilegedProcess && Directory.Exists(LabFolder.RootLabsFolder);

    /// <summary>Sends a command and waits for its result.</summary>
    /// <param name="line">The command line, for example <c>crash n2</c>.</param>
    /// <returns>The result, or <c>null</c> if no lab with this name is listening.</returns>
    public static async Task<LabCommandResult?> SendAsync(string name, string line, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(LabFolder.GetSocketPath(name)), cancellationToken);
            await socket.SendAsync(Encoding.UTF8.GetBytes(line + "\n"), cancellationToken);
            var buffer = new byte[MaxReplyBytes];
            var length = 0;
            while (length < buffer.Length
                && await socket.ReceiveAsync(buffer.AsMemory(length), cancellationToken) is var count and > 0)
                length += count;
            return length > 0
                ? new LabCommandResult(buffer[0] == '+', Encoding.UTF8.GetString(buffer, 1, length - 1))
                : new LabCommandResult(false, "The lab has stopped.");
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Stops a lab if it is running and removes everything that it left behind.</summary>
    /// <returns>Whether there was a lab or any leftovers.</returns>
    /// <exception cref="LabException">A namespace or the lab's folder cannot be removed.</exception>
    public static async Task<bool> DownAsync(string name, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var wasLocked = false; ; wasLocked = true)
        {
            if (await Leftovers.TryRemoveAsync(name) is { } hadLeftovers)
                return wasLocked || hadLeftovers;
            await SendAsync(name, "down", cancellationToken);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }
}
