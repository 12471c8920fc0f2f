using System.Net.Sockets;
using Clarion.Bgp.Messages;
using Clarion.Speaker.Bfd;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>An established session that the previous speaker has handed over.</summary>
internal sealed record InheritedSession(SessionState State, Socket Socket, BfdTransfer? Bfd)
{
    /// <summary>Sends a NOTIFICATION if the connection accepts it at once. A failure needs no action.</summary>
    public void Send(Notification notification)
    {
        Socket.Blocking = false;
        Socket.Send(notification.Encode(), SocketFlags.None, out _);
    }

    /// <summary>Closes the sockets of a session that is not continued.</summary>
    public void Close()
    {
        Socket.Dispose();
        Bfd?.Sender.Dispose();
        Bfd?.Receiver.Dispose();
    }
}
