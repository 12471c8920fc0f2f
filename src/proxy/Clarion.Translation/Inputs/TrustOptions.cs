using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>The gateway controller's options that declare trust.</summary>
public sealed record TrustOptions(Tenancy Tenancy, bool AllowsExternalNames, bool AllowsControlPlaneBackends)
{
    public const string MultiTenancyOption = "--multi-tenancy";
    public const string DomainsOption = "--domains";
    public const string MebibytesOption = "--namespace-mebibytes";
    public const string PortsOption = "--namespace-ports";
    public const string ExternalNamesOption = "--allow-external-names";
    public const string ControlPlaneOption = "--allow-control-plane-backends";

    public static TrustOptions Default { get; } =
        new(Tenancy.Off, AllowsExternalNames: false, AllowsControlPlaneBackends: false);

    public NamespaceLimits Limits { get; init; } = NamespaceLimits.None;

    /// <summary>Reads a container's arguments. Returns null if a controller would not start with them.</summary>
    public static TrustOptions? Read(IEnumerable<string> arguments)
    {
        var words = arguments.SelectMany(word => word.StartsWith('-') ? word.Split('=', 2) : [word]).ToList();
        try
        {
            var tenancy = IsSet(MultiTenancyOption) ? ParseDomains(GetNextWord(DomainsOption)) : Tenancy.Off;
            var limits = NamespaceLimits.FromMebibytes(
                GetNumber(MebibytesOption) ?? NamespaceLimits.DefaultMebibytes,
                GetNumber(PortsOption) ?? NamespaceLimits.DefaultPorts);
            return new TrustOptions(tenancy, IsSet(ExternalNamesOption), IsSet(ControlPlaneOption))
            {
                Limits = tenancy.IsEnabled ? limits : NamespaceLimits.None,
            };
        }
        catch (FormatException)
        {
            // The controller's log has the cause.
            return null;
        }

        string GetNextWord(string option) => words.SkipWhile(word => word != option).ElementAtOrDefault(1) ?? "";

        int? GetNumber(string option) => int.TryParse(GetNextWord(option), out var number) ? number : null;

        bool IsSet(string option) =>
            words.Contains(option) && !GetNextWord(option).Equals("false", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Parses a comma-separated list of <c>DOMAIN=NAMESPACE+NAMESPACE</c>.</summary>
    /// <exception cref="FormatException">An entry is invalid. The message is the fix.</exception>
    public static Tenancy ParseDomains(string text)
    {
        var domains = new SortedDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var entry in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (entry.Split('=') is not [var domain, var list])
                throw new FormatException($"Write \"{entry}\" as DOMAIN=NAMESPACE or DOMAIN=NAMESPACE+NAMESPACE.");
            var labels = domain.Split('.');
            if (!labels.Skip(labels[0] == "*" ? 1 : 0).All(IsLabel))
                throw new FormatException($"Replace \"{domain}\" with a lowercase hostname, *.HOSTNAME or *.");
            var namespaces = list.Split('+', StringSplitOptions.RemoveEmptyEntries);
            if (!namespaces.All(IsLabel))
                throw new FormatException($"Use the names of namespaces after the equals sign in \"{entry}\".");
            if (!domains.TryAdd(domain, namespaces))
                throw new FormatException($"Assign {domain} only once, and join its namespaces with +.");
        }

        return new Tenancy(domains);
    }

    public GatewayObjects ApplyTo(GatewayObjects objects) => objects with
    {
        Tenancy = Tenancy,
        Limits = Limits,
        AllowsExternalNames = AllowsExternalNames,
        AllowsControlPlaneBackends = AllowsControlPlaneBackends,
    };

    private static bool IsLabel(string text) =>
        text.Length > 0 && text.All(character => character is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-');
}
