using System.Globalization;

namespace Clarion.Linux.Links;

/// <summary>Reads the integer sysctls under <c>net.ipv4.conf</c> and <c>net.ipv6.conf</c>.</summary>
public static class InterfaceSetting
{
    /// <summary>
    /// Returns the interface's IPv4 value or the value for <c>all</c>, whichever is higher. For most settings, this is
    /// the value that the kernel applies. Returns 0 if the interface does not exist or the setting cannot be read.
    /// </summary>
    /// <param name="setting">The name of the sysctl, for example <c>rp_filter</c>.</param>
    public static int GetEffectiveValue(string interfaceName, string setting) =>
        Find(IpFamily.IPv4, interfaceName, setting) is { } value
            ? Math.Max(value, Find(IpFamily.IPv4, "all", setting) ?? 0)
            : 0;

    /// <summary>Returns the value of a setting, or <c>null</c> if it does not exist or cannot be read.</summary>
    /// <param name="interfaceName">The name of an interface, or <c>all</c>.</param>
    public static int? Find(IpFamily family, string interfaceName, string setting)
    {
        var path = $"/proc/sys/net/{(family == IpFamily.IPv4 ? "ipv4" : "ipv6")}/conf/{interfaceName}/{setting}";
        try
        {
            return File.Exists(path) ? int.Parse(File.ReadAllText(path), CultureInfo.InvariantCulture) : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }
}
