using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>
/// Applies the <c>sourceRanges</c> of a class's default policy to its TCP and UDP ports. The deny list applies to all
/// of them. The allow list can admit only a CDN, which would stop mail, so it applies only to the ports in
/// <see cref="IngressClassAnnotations.AllowListPorts"/>.
/// </summary>
/// <remarks>The ranges are read from the spec, so that an error in a setting for HTTP does not close a port.</remarks>
internal sealed class PortSourceRanges
{
    private const string Annotation = IngressClassAnnotations.AllowListPorts;

    /// <summary>The end of an entry for a port that is meant to stay open.</summary>
    private const string OpenSuffix = "=open";

    private readonly HashSet<string> restrictedPorts = new(StringComparer.Ordinal);
    private readonly HashSet<string> openPorts = new(StringComparer.Ordinal);
    private readonly List<Diagnostic> warnings = [];
    private readonly PolicyPart? denyList;
    private readonly PolicyPart? allowList;

    public PortSourceRanges(IngressClassState owner)
    {
        var ports = owner.Service.FurtherPorts;
        foreach (var entry in ClassPort.Split(owner.Service.FindAnnotation(Annotation) ?? ""))
            ReadEntry(entry, ports);

        // Fail closed: a policy that cannot be read could deny any client.
        var policy = owner.Policies.Bindings.ElementAtOrDefault(0)?.Policy;
        var ranges = policy?.Spec.SourceRanges;
        if (owner.HasInvalidParameters || policy?.Policy.Metadata.Unreadable is not null
            || ranges is { Allow: null, Deny: null })
        {
            denyList = new PolicyPart(IngressNames.DenyAllPolicy, ProxyPolicy.DenyAll, []);
            return;
        }

        denyList = CreatePart($"deny list of {owner.Name}", ranges?.Deny, list => new SourceRangeRule(Deny: list));
        allowList = CreatePart($"allow list of {owner.Name}", ranges?.Allow, list => new SourceRangeRule(list));
        if (allowList is null)
            warnings.AddRange(restrictedPorts.Order(StringComparer.Ordinal).Select(DescribeMissingList));
        else if (!Protection.Create([allowList.Policy]).IsOpen)
            warnings.AddRange(ports.Where(IsUnlisted).Select(port => DescribeOpenPort(port, policy!)));
    }

    public IReadOnlyList<Diagnostic> Warnings => warnings;

    public IEnumerable<PolicyPart> GetPolicies(ClassPort port) =>
        new[] { denyList, restrictedPorts.Contains(port.Name) ? allowList : null }.OfType<PolicyPart>();

    /// <returns>The policy, which denies all clients if a range is invalid, or null if there is no list.</returns>
    private static PolicyPart? CreatePart(
        string name, IReadOnlyList<string>? texts, Func<List<Prefix>, SourceRangeRule> createRule)
    {
        if (texts is null)
            return null;
        var ranges = new List<Prefix>();
        foreach (var text in texts)
        {
            if (!Prefix.TryParse(text, out var range))
                return new PolicyPart(IngressNames.DenyAllPolicy, ProxyPolicy.DenyAll, []);
            ranges.Add(range);
        }

        return new PolicyPart($"(Ingress)/{name}", new ProxyPolicy { SourceRanges = createRule(ranges) }, []);
    }

    private static Diagnostic DescribeMissingList(string port) => RoutingReason.SettingIgnored.ToDiagnostic(
        $"Port {port} admits all clients, because the class has no allow list for annotation {Annotation}.",
        "Set spec.sourceRanges.allow in the default policy of the class.").AtAnnotation(Annotation);

    private static Diagnostic DescribeOpenPort(ClassPort port, TrafficPolicyState policy) =>
        RoutingReason.SettingIgnored.ToDiagnostic(
            $"Port {port.Name} admits clients outside the allow list of TrafficPolicy {policy.Key}.",
            $"Add {port.Name} to the annotation {Annotation}, or {port.Name}{OpenSuffix} if the port is public.")
            .AtAnnotation(Annotation);

    private bool IsUnlisted(ClassPort port) => !restrictedPorts.Contains(port.Name) && !openPorts.Contains(port.Name);

    /// <summary>Reads <c>PORT[/PROTOCOL][=open]</c>. A number alone stands for both protocols.</summary>
    private void ReadEntry(string entry, IReadOnlyList<ClassPort> ports)
    {
        var isOpen = entry.EndsWith(OpenSuffix, StringComparison.Ordinal);
        var name = (isOpen ? entry[..^OpenSuffix.Length] : entry).ToUpperInvariant();
        var named = ports.Where(port => name == port.Name || name == $"{port.Number}").ToList();
        (isOpen ? openPorts : restrictedPorts).UnionWith(named.Select(port => port.Name));
        if (named.Count > 0)
            return;
        warnings.Add(RoutingReason.SettingIgnored.ToDiagnostic(
            $"The entry {UserText.Quote(entry)} in annotation {Annotation} names no TCP or UDP port of the class.",
            $"Use a port of the annotation {IngressClassAnnotations.Ports}, such as 22 or 53/UDP.")
            .AtAnnotation(Annotation));
    }
}
