using System.Net.NetworkInformation;
using System.Runtime.Versioning;
using Clarion.Linux.Links;

namespace Clarion.Commands.Check;

/// <summary>Lists the addresses and subnets of the machine that runs the CLI, on any operating system.</summary>
internal static class LocalSubnets
{
    public static List<(IpAddress Address, Prefix Subnet)> Read()
    {
        if (OperatingSystem.IsLinux())
            return ReadFromKernel();
        return
        [
            .. from networkInterface in NetworkInterface.GetAllNetworkInterfaces()
               from unicast in networkInterface.GetIPProperties().UnicastAddresses
               let address = IpAddress.From(unicast.Address)
               select (address, Prefix.Create(address, unicast.PrefixLength)),
        ];
    }

    /// <summary>Avoids the .NET API, which is unreliable on a node while pod interfaces change.</summary>
    [SupportedOSPlatform("linux")]
    private static List<(IpAddress Address, Prefix Subnet)> ReadFromKernel() =>
        [.. KernelAddressTable.Read().Select(entry => (entry.Address, entry.Subnet))];
}
