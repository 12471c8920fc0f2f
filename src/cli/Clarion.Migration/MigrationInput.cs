using System.Text.Json.Nodes;
using Clarion.Translation.Inputs;

namespace Clarion.Migration;

/// <summary>The objects to migrate, and the functions that are implemented outside the core.</summary>
/// <param name="Namespace">Clarion's namespace, in which the converted configuration is created.</param>
/// <param name="Validate">
/// Validates objects as one configuration, in which earlier objects take precedence. Each result has the position of
/// its object in the list.
/// </param>
/// <param name="Translate">Returns the gateway controller's diagnostics for objects, in the same form.</param>
public sealed record MigrationInput(
    IReadOnlyList<InputObject> Objects,
    string Namespace,
    YamlParser ParseYaml,
    Func<IReadOnlyList<JsonObject>, IEnumerable<(int Index, Diagnostic Diagnostic)>> Validate,
    Func<IReadOnlyList<JsonObject>, IEnumerable<(int Index, Diagnostic Diagnostic)>> Translate)
{
    /// <summary>Whether the objects come from a cluster, so that a missing object is known not to exist.</summary>
    public bool IsCluster { get; init; }

    /// <summary>Whether another load balancer keeps providing the IPs, so that only the proxy is migrated.</summary>
    public bool IsProxyOnly { get; init; }

    /// <summary>The IDs of the entries that the user has reviewed.</summary>
    public IReadOnlySet<string> Reviewed { get; init; } = ImmutableHashSet<string>.Empty;

    /// <summary>All ConfigMaps of a cluster. They are searched for names, and never read as settings.</summary>
    public IReadOnlyList<InputObject> AllConfigMaps { get; init; } = [];

    /// <summary>The kinds that could not be listed in the cluster.</summary>
    public IReadOnlyList<string> UnreadKinds { get; init; } = [];

    /// <summary>Whether a resource that can define pools was not read, so that any IP may be in a pool.</summary>
    public bool HasUnreadPools =>
        UnreadKinds.Any(kind => kind is "IPAddressPool" or "AddressPool" or "CiliumLoadBalancerIPPool" or "ConfigMap");

    public required CertificateParser Certificates { get; init; }

    /// <summary>The entries of <see cref="Migrator.GetReferences"/> that do not exist in the cluster.</summary>
    public IReadOnlySet<SourceResource> AbsentReferences { get; init; } = ImmutableHashSet<SourceResource>.Empty;
}

/// <summary>Parses YAML that is embedded in a string, and returns the value or an error message.</summary>
/// <param name="typedKeys">The only keys with numbers and Booleans, or null if every scalar can be one.</param>
public delegate (JsonNode? Root, string? Error) YamlParser(string text, IReadOnlySet<string>? typedKeys = null);
