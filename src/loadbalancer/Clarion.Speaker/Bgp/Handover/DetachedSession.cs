using System.Net.Sockets;
using Clarion.Speaker.Bfd;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>An established session whose loop has stopped, and which is ready for the next speaker.</summary>
/// <param name="Bfd">The BFD session, which is still running, or null.</param>
internal sealed record DetachedSession(SessionState State, Socket Socket, BfdSessionHandle? Bfd) : IDisposable
{
    /// <summary>Closes this process's socket. That ends the connection only if no other speaker has it.</summary>
    public void Dispose()
    {
        Socket.Dispose();
        Bfd?.Dispose();
    }
}
