using System.Globalization;

namespace Clarion.Linux.Links;

/// <summary>The next hop of a default route.</summary>
/// <param name="Interface">The name of the route's interface.</param>
/// <param name="Address">The address of the gateway. An IPv6 gateway usually has a link-local address.</param>
public sealed record DefaultGateway(string Interface, IpAddress Address)
{
    /// <summary>
    /// Returns the interface's IPv4 default gateway from the main routing table, or else its IPv6 default gateway, or
    /// <c>null</c> if it has neither.
    /// </summary>
    public static IpAddress? Find(string interfaceName) =>
        ReadAll().FirstOrDefault(gateway => gateway.Interface == interfaceName)?.Address;

    /// <summary>Returns the default gateways of all interfaces, with the IPv4 gateways first.</summary>
    public static IEnumerable<DefaultGateway> ReadAll()
    {
        foreach (var gateway in ReadRouteFile("/proc/net/route", ParseIPv4Route))
            yield return gateway;
        foreach (var gateway in ReadRouteFile("/proc/net/ipv6_route", ParseIPv6Route))
            yield return gateway;
    }

    /// <summary>
    /// Parses a line of /proc/net/route. Column 0 is the interface, 1 the destination, 2 the gateway and 7 the mask.
    /// Addresses are printed as hexadecimal integers in host byte order.
    /// </summary>
    private static DefaultGateway? ParseIPv4Route(string[] fields)
    {
        var isDefaultRoute = fields[1] == "00000000" && fields[7] == "00000000";
        if (!isDefaultRoute)
            return null;

        var gateway = uint.Parse(fields[2], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return gateway != 0 ? new DefaultGateway(fields[0], IpAddress.FromBytes(BitConverter.GetBytes(gateway))) : null;
    }

    /// <summary>
    /// Parses a line of /proc/net/ipv6_route. Column 1 is the destination prefix length, 4 is the gateway, and the last
    /// column is the interface.
    /// </summary>
    private static DefaultGateway? ParseIPv6Route(string[] fields) =>
        fields[1] == "00" && fields[4].AsSpan().ContainsAnyExcept('0')
            ? new DefaultGateway(fields[^1], IpAddress.FromBytes(Convert.FromHexString(fields[4])))
            : null;

    private static List<DefaultGateway> ReadRouteFile(string file, Func<string[], DefaultGateway?> parseRoute)
    {
        try
        {
            return File.ReadLines(file)
                .Select(line => parseRoute(line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)))
                .OfType<DefaultGateway>()
                .ToList();
        }
        catch (IOException)
        {
            // The file does not exist if the IP family is disabled.
            return [];
        }
    }
}
