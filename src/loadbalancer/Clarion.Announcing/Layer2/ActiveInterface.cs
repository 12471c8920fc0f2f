using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Announcing.Layer2.Responders;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;

namespace Clarion.Announcing.Layer2;

/// <summary>An interface with open ARP and NDP sockets. The responder thread closes the sockets.</summary>
internal sealed class ActiveInterface
{
    private ActiveInterface(InterfacePlan plan, ResponderSocket arp, ResponderSocket ndp)
    {
        Plan = plan;
        Arp = arp;
        Ndp = ndp;
    }

    /// <summary>The plan that is currently in effect.</summary>
    public InterfacePlan Plan { get; private set; }

    /// <summary>The socket for IPv4 replies and announcements.</summary>
    public ResponderSocket Arp { get; }

    /// <summary>The socket for IPv6 replies and announcements.</summary>
    public ResponderSocket Ndp { get; }

    /// <summary>Whether a socket has failed and must be reopened.</summary>
    public bool IsBroken => Arp.IsBroken || Ndp.IsBroken;

    /// <summary>Opens both sockets. On failure, neither is left open.</summary>
    public static bool TryOpen(
        InterfacePlan plan,
        ResponderTable table,
        NeighborBindingQueue bindings,
        out ActiveInterface? active,
        out LinuxFailure failure)
    {
        active = null;
        if (!ResponderSocket.TryOpenArp(table, bindings, out var arp, out failure))
            return false;
        if (!ResponderSocket.TryOpenNdp(table, bindings, out var ndp, out failure))
        {
            arp!.Dispose();
            return false;
        }

        active = new ActiveInterface(plan, arp!, ndp!);
        return true;
    }

    /// <summary>Returns the socket that sends the frames of an IP family.</summary>
    public PacketSocket GetSocket(IpFamily family) => family == IpFamily.IPv4 ? Arp.Socket : Ndp.Socket;

    /// <summary>Replaces the plan and the address table, starting with the next frame.</summary>
    public void Publish(InterfacePlan plan, ResponderTable table)
    {
        Plan = plan;
        Arp.Publish(table);
        Ndp.Publish(table);
    }
}
