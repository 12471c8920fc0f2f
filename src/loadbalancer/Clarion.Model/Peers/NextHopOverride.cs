using System.Diagnostics.CodeAnalysis;

namespace Clarion.Model.Peers;

/// <summary>
/// The parsed value of the annotation <c>clarion-lb.dev/next-hop</c>: an interface or fixed addresses.
/// </summary>
public sealed record NextHopOverride
{
    /// <summary>The part of an error message that describes the valid formats.</summary>
    internal const string FormatHint =
        "Use an interface name, one IP address, or one IPv4 and one IPv6 address separated by a comma.";

    /// <summary>The maximum length of a Linux interface name (IFNAMSIZ without the terminator).</summary>
    private const int MaxInterfaceNameLength = 15;

    /// <summary>Gets the interface whose addresses are the next hops, or null if the addresses are fixed.</summary>
    public string? Interface { get; private init; }

    private IpAddress? IPv4 { get; init; }

    private IpAddress? IPv6 { get; init; }

    /// <summary>Returns the fixed next hop for routes of a family, or null if there is none.</summary>
    public IpAddress? GetAddress(IpFamily family) => family == IpFamily.IPv4 ? IPv4 : IPv6;

    internal static bool TryParse(string text, [NotNullWhen(true)] out NextHopOverride? result)
    {
        result = null;
        if (IsInterfaceName(text))
        {
            result = new NextHopOverride { Interface = text };
            return true;
        }

        var parsed = new NextHopOverride();
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!IpAddress.TryParse(part, out var address) || !address.IsUnicast
                || parsed.GetAddress(address.Family) is not null)
                return false;
            parsed = address.Family == IpFamily.IPv4 ? parsed with { IPv4 = address } : parsed with { IPv6 = address };
        }

        result = parsed;
        return true;
    }

    /// <summary>Requires a leading letter, so that a mistyped IPv4 address is not taken for a name.</summary>
    private static bool IsInterfaceName(string text) => text.Length is > 0 and <= MaxInterfaceNameLength
        && char.IsAsciiLetter(text[0])
        && text.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_');
}
