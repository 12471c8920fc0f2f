using Clarion.Linux.Multicast;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;

namespace Clarion.LabHost;

/// <summary>
/// Joins a given number of solicited-node groups, prints the number of sockets used, and then leaves half of the
/// groups.
/// </summary>
internal static class JoinCommand
{
    public static int Run(string interfaceName, int count)
    {
        using var membership = new MulticastMembership();
        var index = ListenCommand.GetInterfaceIndex(interfaceName);
        for (var i = 0; i < count; i++)
        {
            if (!membership.TryJoin(index, GetGroupAddress(i), out var failure))
                throw new IOException(failure.ToString());
        }

        Console.Out.WriteLine($"joined {membership.Count} {membership.SocketCount}");
        for (var i = 0; i < count; i += 2)
            membership.Leave(index, GetGroupAddress(i));
        Console.Out.WriteLine($"kept {membership.Count}");
        Console.In.ReadToEnd();
        return 0;
    }

    private static IpAddress GetGroupAddress(int i) =>
        Ipv6Multicast.GetSolicitedNodeAddress(new(IpFamily.IPv6, (UInt128)i));
}
