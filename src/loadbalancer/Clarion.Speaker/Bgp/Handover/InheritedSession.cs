using System.Net.Sockets;
using Clarion.Speaker.Bfd;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>An established session that the previous speaker has handed over.</summary>
internal sealed record InheritedSession(SessionState State, Socket Socket, BfdTransfer? Bfd)
{
    /// <summary>Closes the sockets of a session that is not continued.</summary>
    public void Close()
    {
        Socket.Dispose();
        Bfd?.Sender.Dispose();
        Bfd?.Receiver.Dispose();
    }
}
