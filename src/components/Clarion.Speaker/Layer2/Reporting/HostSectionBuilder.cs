using Clarion.Api.Reports;
using Clarion.Linux.Links;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>Builds the host section of the speaker's report. The report writer's loop owns it.</summary>
/// <param name="linkMonitor">Provides the interfaces. It is null on a simulated network.</param>
internal sealed class HostSectionBuilder(Layer2Protocol layer2, LinkMonitor? linkMonitor, TimeProvider time)
{
    /// <summary>The maximum number of interfaces in a report. A node may have one for each VLAN.</summary>
    private const int MaxInterfaces = 200;

    /// <summary>How often addresses and routes are read again while the interfaces do not change.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(10);

    private LinkSnapshot? links;
    private ImmutableArray<UnusableInterface> unusable = [];
    private Instant refreshAt;
    private HostSection section = new();

    public HostSection Build()
    {
        var now = Instant.Now(time);
        var view = layer2.AnnouncerView;
        var currentLinks = linkMonitor?.Current;
        var hasChanged = !ReferenceEquals(currentLinks, links) || !view.UnusableInterfaces.SequenceEqual(unusable);
        if (currentLinks is not null && (hasChanged || now >= refreshAt || section.Interfaces.Count == 0))
        {
            links = currentLinks;
            unusable = view.UnusableInterfaces;
            refreshAt = now + RefreshInterval;
            section = ReadInterfaces(currentLinks, view);
        }

        return section with
        {
            Problems =
            [
                .. layer2.HostFindings.Select(
                    finding => new HostSettingProblem { Reason = finding.Problem.ToString(), Detail = finding.Detail }),
            ],
        };
    }

    private static HostSection ReadInterfaces(LinkSnapshot links, AnnouncerView view)
    {
        var verdicts = view.UnusableInterfaces.ToDictionary(entry => entry.Name, entry => entry.Verdict);
        foreach (var name in view.Interfaces)
            verdicts[name] = InterfaceVerdict.Usable;
        var addresses = AddressTable.Read().Where(entry => !entry.Address.IsLinkLocal)
            .ToLookup(entry => entry.Interface, entry => $"{entry.Address}/{entry.Subnet.Length}");
        var interfaces = links.Links
            .Where(link => verdicts.TryGetValue(link.Name, out var verdict)
                && IsReported(verdict, addresses.Contains(link.Name)))
            .OrderBy(link => link.Name, StringComparer.Ordinal)
            .Select(link => CreateInterface(link, verdicts[link.Name], addresses[link.Name]))
            .ToList();
        var gateways = interfaces.Where(entry => entry.Addresses.Count > 0)
            .Select(entry => DefaultGateway.Find(entry.Name)).OfType<IpAddress>().Distinct().Order();
        return new HostSection
        {
            Interfaces = [.. interfaces.Take(MaxInterfaces)],
            OmittedInterfaces = Math.Max(0, interfaces.Count - MaxInterfaces),
            Gateways = [.. gateways.Select(gateway => gateway.ToString())],
        };
    }

    /// <summary>
    /// Returns whether an interface belongs in the report. The interfaces of pods are excluded by name or are bridge
    /// ports without an address, so starting a pod causes no write.
    /// </summary>
    private static bool IsReported(InterfaceVerdict verdict, bool hasAddress) => verdict switch
    {
        InterfaceVerdict.Loopback or InterfaceVerdict.Excluded => false,
        InterfaceVerdict.Usable or InterfaceVerdict.Down or InterfaceVerdict.NotRunning => true,
        _ => hasAddress,
    };

    private static HostInterface CreateInterface(Link link, InterfaceVerdict verdict, IEnumerable<string> addresses) =>
        new()
        {
            Name = link.Name,
            Mac = link.Mac?.ToString(),
            HasCarrier = link.Flags.HasFlag(LinkFlags.Running),
            UnusableReason = verdict == InterfaceVerdict.Usable ? null : verdict.ToString(),
            Addresses = [.. addresses.Order(StringComparer.Ordinal)],
        };
}
