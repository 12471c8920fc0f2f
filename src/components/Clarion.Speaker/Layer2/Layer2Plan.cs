using Clarion.Linux.Links;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Speaker.Layer2;

/// <summary>
/// The assignment of addresses to interfaces. It is a pure function of the links, the exclusion list and the desired
/// addresses.
/// </summary>
/// <param name="Interfaces">
/// Every usable interface. Interfaces without addresses are included so that their sockets are already open when
/// needed.
/// </param>
/// <param name="Outcomes">The outcome of every address, in the requested order.</param>
/// <param name="UnusableInterfaces">
/// Every unusable interface. Those that are down or have no carrier come first, because they are the easiest to fix.
/// </param>
internal sealed record Layer2Plan(
    ImmutableArray<InterfacePlan> Interfaces,
    ImmutableArray<AnnouncementOutcome> Outcomes,
    ImmutableArray<UnusableInterface> UnusableInterfaces)
{
    /// <summary>
    /// The maximum number of interfaces in a message. A node may have hundreds, one for each container.
    /// </summary>
    private const int MaxListedInterfaces = 8;

    /// <summary>A message that explains why no interface is usable, or <c>null</c> if at least one is.</summary>
    public string? NoInterfaceMessage
    {
        get
        {
            if (!Interfaces.IsEmpty)
                return null;
            var interfaceList = string.Join(
                ", ", UnusableInterfaces.Take(MaxListedInterfaces).Select(entry => $"{entry.Name} ({entry.Verdict})"));
            var overflowSuffix = UnusableInterfaces.Length > MaxListedInterfaces
                ? $" and {UnusableInterfaces.Length - MaxListedInterfaces} more"
                : "";
            return $"no usable network interface: "
                + $"{(interfaceList.Length > 0 ? interfaceList : "the node has none")}{overflowSuffix}. Bring "
                + "up an Ethernet interface, or remove one from the exclusion list in ConfigMap metallb-excludel2";
        }
    }

    public static Layer2Plan Create(
        LinkSnapshot links, InterfaceExclusion exclusion, ImmutableArray<AnnouncedAddress> desired)
    {
        var stack = new LinkStack(links, exclusion);
        var verdicts = new Dictionary<string, InterfaceVerdict>();
        foreach (var link in links.Links)
            verdicts[link.Name] = InterfaceRules.Evaluate(GetProperties(link, stack), exclusion);
        var usable = links.Links.Where(link => verdicts[link.Name] == InterfaceVerdict.Usable).ToImmutableArray();
        return new Layer2Plan(
            [.. usable.Select(link => CreateInterfacePlan(link, stack, desired))],
            [.. desired.Select(entry => CreateOutcome(entry, usable, verdicts))],
            [
                .. verdicts.Where(entry => entry.Value != InterfaceVerdict.Usable)
                    .OrderByDescending(entry => entry.Value).ThenBy(entry => entry.Key, StringComparer.Ordinal)
                    .Select(entry => new UnusableInterface(entry.Key, entry.Value)),
            ]);
    }

    private static InterfacePlan CreateInterfacePlan(
        Link link, LinkStack stack, ImmutableArray<AnnouncedAddress> desired) =>
        new InterfacePlan(link.Index, link.Name, link.Mac!.Value,
            [
                .. desired.Where(entry => InterfaceRules.IsSelected(link.Name, entry.Interfaces))
                    .Select(entry => entry.Address),
            ],
            link.Ipv6Epoch,
            stack.GetPathVersion(link));

    private static AnnouncementOutcome CreateOutcome(
        AnnouncedAddress desired, ImmutableArray<Link> usable, Dictionary<string, InterfaceVerdict> verdicts) =>
        new AnnouncementOutcome(desired.Address,
            [
                .. usable.Select(link => link.Name)
                    .Where(name => InterfaceRules.IsSelected(name, desired.Interfaces))
                    .Order(StringComparer.Ordinal),
            ],
            [
                .. desired.Interfaces
                    .Select(name => new UnusableInterface(
                        name, verdicts.GetValueOrDefault(name, InterfaceVerdict.Missing)))
                    .Where(unusable => unusable.Verdict != InterfaceVerdict.Usable),
            ]);

    private static InterfaceProperties GetProperties(Link link, LinkStack stack) => new()
    {
        Name = link.Name,
        Mac = link.Mac,
        IsUp = link.Flags.HasFlag(LinkFlags.Up),
        IsRunning = link.Flags.HasFlag(LinkFlags.Running),
        IsLoopback = link.Flags.HasFlag(LinkFlags.Loopback),
        HasNoArp = link.Flags.HasFlag(LinkFlags.NoArp),
        IsEnslaved = stack.IsEnslaved(link),
    };
}

/// <summary>The addresses that one usable interface should announce.</summary>
/// <param name="Index">The interface index.</param>
/// <param name="Name">The interface name.</param>
/// <param name="Mac">The MAC address of the interface.</param>
/// <param name="Addresses">The addresses, in announcement order.</param>
/// <param name="Ipv6Epoch">A counter that changes when the interface has lost its multicast group memberships.</param>
/// <param name="PathVersion">A number that changes when the interface may have moved to another switch port.</param>
internal sealed record InterfacePlan(
    InterfaceIndex Index,
    string Name,
    MacAddress Mac,
    ImmutableArray<IpAddress> Addresses,
    int Ipv6Epoch,
    int PathVersion = 0);

/// <summary>
/// The complete set of addresses to announce, wrapped in a reference type so that it can be replaced atomically.
/// </summary>
internal sealed record Layer2DesiredState(ImmutableArray<AnnouncedAddress> Addresses)
{
    public static Layer2DesiredState Empty { get; } = new([]);
}
