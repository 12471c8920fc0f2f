using Clarion.Api.Reports;
using Clarion.Linux.Links;
using Clarion.Linux.Routes;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Detects asymmetric routing that makes strict reverse path filtering (rp_filter) drop client traffic.
/// </summary>
internal static class ReturnPathCheck
{
    /// <summary>
    /// Checks the interface that has the session's local address. Returns null if the interface is not affected.
    /// </summary>
    public static SessionProblem? FindProblem(IpAddress localAddress)
    {
        var addresses = KernelAddressTable.Read();
        var interfaceName = addresses.FirstOrDefault(entry => entry.Address == localAddress).Interface;
        if (interfaceName is null or "lo" || !ReversePath.DropsRemoteClients(interfaceName))
            return null;
        // Loose mode does not help on an interface without an IPv4 address, as on an unnumbered link.
        if (!addresses.Any(entry => entry.Interface == interfaceName && entry.Address.Family == IpFamily.IPv4))
        {
            return CreateProblem(
                $"rp_filter drops IPv4 client packets on {interfaceName} because it has no IPv4 address and replies "
                    + "leave through a different interface",
                $"Set net.ipv4.conf.all.rp_filter and net.ipv4.conf.{interfaceName}.rp_filter to 0.");
        }

        return CreateProblem(
            $"rp_filter=1 drops client packets on {interfaceName} because replies leave through a different "
                + "interface",
            $"Set net.ipv4.conf.all.rp_filter and net.ipv4.conf.{interfaceName}.rp_filter to 2.");
    }

    private static SessionProblem CreateProblem(string detail, string fix) =>
        new(BgpProblemKind.ReversePathFilter, detail, fix) { Family = IpFamily.IPv4 };
}
