namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Defines which Clarion assemblies may reference each other. References point in one direction, from the executables
/// down to the core.
/// </summary>
internal static class ReferenceRules
{
    /// <summary>The decision logic of all products, which does no I/O (<see cref="CoreAllowList"/>).</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Core = new Dictionary<string, string[]>
    {
        ["Clarion.Primitives"] = [],
        ["Clarion.Api"] = ["Clarion.Primitives"],
        ["Clarion.Schemas"] = ["Clarion.Primitives"],
        ["Clarion.Model"] = ["Clarion.Primitives", "Clarion.Api"],
        ["Clarion.Ipam"] = ["Clarion.Primitives", "Clarion.Model"],
        ["Clarion.Placement"] = ["Clarion.Primitives", "Clarion.Membership", "Clarion.Model"],
        ["Clarion.Membership"] = ["Clarion.Primitives"],
        ["Clarion.Checks"] =
            ["Clarion.Primitives", "Clarion.Api", "Clarion.Model", "Clarion.Neighbors", "Clarion.Health"],
        ["Clarion.Bgp"] = ["Clarion.Primitives"],
        ["Clarion.Bfd"] = ["Clarion.Primitives"],
        ["Clarion.Flows"] = ["Clarion.Primitives"],
        ["Clarion.Neighbors"] = ["Clarion.Primitives"],
        ["Clarion.Routing"] = ["Clarion.Primitives", "Clarion.Api"],
        ["Clarion.Translation"] = ["Clarion.Primitives", "Clarion.Api", "Clarion.Routing"],
        ["Clarion.Migration"] =
        [
            "Clarion.Primitives", "Clarion.Api", "Clarion.Schemas", "Clarion.Model", "Clarion.Routing",
            "Clarion.Translation",
        ],
        ["Clarion.Health"] =
        [
            "Clarion.Primitives", "Clarion.Api", "Clarion.Model", "Clarion.Membership", "Clarion.Placement",
            "Clarion.Neighbors", "Clarion.Flows",
        ],
    };

    public static readonly IReadOnlyDictionary<string, string[]> Platform = new Dictionary<string, string[]>
    {
        ["Clarion.Kubernetes"] = ["Clarion.Primitives", "Clarion.Api"],
        ["Clarion.Linux"] = ["Clarion.Primitives"],
        ["Clarion.Flows.Linux"] = ["Clarion.Primitives", "Clarion.Flows", "Clarion.Linux"],
    };

    /// <summary>The libraries that the components share, with the assemblies that each one may reference.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Shared = new Dictionary<string, string[]>
    {
        ["Clarion.Hosting"] = ["Clarion.Primitives", "Clarion.Api"],
        ["Clarion.Tls"] = ["Clarion.Primitives", "Clarion.Routing"],
        ["Clarion.Distribution"] =
            ["Clarion.Primitives", "Clarion.Api", "Clarion.Routing", "Clarion.Hosting", "Clarion.Tls"],
        ["Clarion.Announcing"] =
        [
            "Clarion.Primitives", "Clarion.Flows", "Clarion.Membership", "Clarion.Neighbors", "Clarion.Linux",
            "Clarion.Hosting",
        ],
        ["Clarion.Inputs"] =
        [
            "Clarion.Primitives", "Clarion.Api", "Clarion.Model", "Clarion.Ipam", "Clarion.Membership",
            "Clarion.Placement", "Clarion.Flows", "Clarion.Health", "Clarion.Kubernetes", "Clarion.Hosting",
        ],
    };

    public static readonly string[] Components =
        ["Clarion.Controller", "Clarion.GatewayController", "Clarion.Proxy", "Clarion.Speaker", "Clarion.Vip"];

    /// <summary>These assemblies are not part of an installation. They may reference every lower layer.</summary>
    public static readonly string[] Lab = ["Clarion.EmbeddedApiServer", "Clarion.Lab"];

    public const string Executable = "clarion";

    /// <summary>The name of each executable that <c>clarion</c> starts for a component, by its project.</summary>
    public static readonly Dictionary<string, string> ComponentExecutables = new()
    {
        ["Clarion.Node"] = "clarion-node",
        ["Clarion.ProxyHost"] = "clarion-proxy",
    };

    /// <summary>The released executables, and the commands that they share.</summary>
    public static readonly string[] Cli = [Executable, .. ComponentExecutables.Values, "Clarion.Cli.Shared"];

    /// <summary>The executable for the lab and the embedded API server. It may use every other assembly.</summary>
    public const string LabExecutable = "clarion-lab";

    public static IEnumerable<string> All =>
        [.. Core.Keys, .. Platform.Keys, .. Shared.Keys, .. Components, .. Lab, .. Cli, LabExecutable];

    /// <summary>Returns one line for each reference that violates the layering.</summary>
    public static IEnumerable<string> FindViolations(AssemblyUsage usage) =>
        usage.Assemblies
            .Where(reference => All.Contains(reference) && !MayReference(usage.Name, reference))
            .Select(reference => $"{usage.Name} refers to {reference}");

    private static bool MayReference(string source, string target)
    {
        if (Core.TryGetValue(source, out var allowed)
            || Platform.TryGetValue(source, out allowed)
            || Shared.TryGetValue(source, out allowed))
            return allowed.Contains(target);
        if (Components.Contains(source))
            return Core.ContainsKey(target) || Platform.ContainsKey(target) || Shared.ContainsKey(target);
        if (Cli.Contains(source))
            return !Lab.Contains(target) && target != LabExecutable;
        if (Lab.Contains(source))
            return !Lab.Contains(target) && !Cli.Contains(target) && target != LabExecutable;
        return source == LabExecutable;
    }
}
