using System.Text.Json.Nodes;
using Clarion.Model.Pools;
using Clarion.Model.Validation;

namespace Clarion.Model.Legacy;

/// <summary>The parsed address pools of a legacy ConfigMap.</summary>
/// <param name="Errors">
/// The errors that make the whole document unusable. Errors in a single pool are in that pool's entry.
/// </param>
/// <param name="Warnings">Settings that are present but have no effect.</param>
internal sealed record LegacyConfiguration(
    ImmutableArray<Diagnostic> Errors, ImmutableArray<LegacyPool> Pools, ImmutableArray<Diagnostic> Warnings);

/// <summary>An entry of <c>address-pools</c>.</summary>
/// <param name="Field">The entry's path, such as <c>address-pools[0]</c>.</param>
/// <param name="Parsed">The pool. Its name is empty if the name is missing or a duplicate.</param>
/// <param name="IsLayer2">
/// Whether the pool is announced with ARP and NDP. Also true if the protocol is missing or invalid.
/// </param>
internal sealed record LegacyPool(string Field, Parsed<AddressPool> Parsed, bool IsLayer2)
{
    public PoolName Name => Parsed.Value.Name;
}

/// <summary>The legacy ConfigMap after YAML parsing and before validation.</summary>
/// <param name="Version">
/// A value that changes whenever the text changes, such as <c>metadata.resourceVersion</c>.
/// </param>
/// <param name="Root">
/// The YAML document under the data key <c>config</c>, or null if it is empty or cannot be parsed.
/// </param>
/// <param name="Error">The parse error and its position, or null if parsing succeeded.</param>
public sealed record LegacyDocument(string Name, string Version, JsonNode? Root, string? Error)
{
    /// <summary>The ConfigMap data key that contains the YAML document.</summary>
    public const string DataKey = "config";

    /// <summary>
    /// The keys that have a number or a Boolean. MetalLB decodes all other scalars into strings, so that an unquoted
    /// password such as <c>012345</c> keeps its text.
    /// </summary>
    public static readonly IReadOnlySet<string> TypedKeys = ImmutableHashSet.Create(
        "my-asn", "peer-asn", "peer-port", "ebgp-multihop", "auto-assign", "avoid-buggy-ips", "aggregation-length",
        "aggregation-length-v6", "localpref", "receive-interval", "transmit-interval", "detect-multiplier",
        "echo-interval", "minimum-ttl", "echo-mode", "passive-mode");

    /// <summary>
    /// Returns whether a YAML document has a top-level key that identifies it as MetalLB's legacy format.
    /// </summary>
    public static bool IsLegacy(JsonNode? root) =>
        root is JsonObject mapping && (mapping.ContainsKey("address-pools") || mapping.ContainsKey("peers"));
}
