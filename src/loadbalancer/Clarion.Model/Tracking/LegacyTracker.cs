using System.Text.Json.Nodes;
using Clarion.Model.Advertisements;
using Clarion.Model.Legacy;
using Clarion.Model.Pools;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Tracking;

/// <summary>
/// Tracks the legacy ConfigMap, the last valid version of each of its pools, and the configuration from the last
/// document that could be parsed.
/// </summary>
internal sealed class LegacyTracker
{
    private readonly Dictionary<PoolName, LegacyPool> lastValidPools = [];
    private LegacyDocument? document;
    private BgpTracker bgp = new();
    private LegacyConfiguration parsed = new([], [], []);
    private LegacyBgp parsedBgp = LegacyBgp.Empty;
    private LegacyBgp lastValidBgp = LegacyBgp.Empty;
    private Configuration? lastConfiguration;

    public string? Name => document?.Name;

    private ObjectId Source => new("ConfigMap", document!.Name);

    /// <summary>Replaces the tracked ConfigMap. Returns false if nothing changed.</summary>
    public bool Update(LegacyDocument? newDocument)
    {
        // Compare the content too, because an API server restored from a backup reuses resourceVersion values.
        if (newDocument?.Version == document?.Version && newDocument?.Name == document?.Name
            && newDocument?.Error == document?.Error && JsonNode.DeepEquals(newDocument?.Root, document?.Root))
            return false;
        if (newDocument is not null)
        {
            var newParsed = LegacyParser.Parse(newDocument);
            parsedBgp = LegacyBgp.Read(newDocument);
            parsed = newParsed;
        }
        document = newDocument;
        return true;
    }

    /// <summary>Discards the remembered valid versions. Called when the ConfigMap is deleted or overridden.</summary>
    public void Reset()
    {
        lastValidPools.Clear();
        bgp = new BgpTracker();
        lastValidBgp = LegacyBgp.Empty;
        lastConfiguration = null;
    }

    /// <summary>
    /// Returns the configuration that the ConfigMap defines. Call this only if no custom resource overrides it.
    /// </summary>
    public Configuration Read()
    {
        if (parsed.Errors.IsEmpty)
        {
            lastConfiguration = ReadEntries();
            return lastConfiguration;
        }
        var fallback = lastConfiguration ?? Configuration.Empty with
        {
            FrozenPools = [new FrozenPool(new PoolName(""), [], LabelSet.Empty, MatchesAnyAddress: true)],
            L2Rules = [new L2Rule(document!.Name) { IsFrozen = true }],
        };
        return fallback with { Errors = parsed.Errors, Warnings = GetWarnings() };
    }

    private Configuration ReadEntries()
    {
        var names = parsed.Pools.Select(entry => entry.Name).ToHashSet();
        foreach (var removedName in lastValidPools.Keys.Where(name => !names.Contains(name)).ToList())
            lastValidPools.Remove(removedName);

        var selection = new PoolSelection();
        var rules = new List<L2Rule>();
        foreach (var entry in parsed.Pools)
        {
            var lastValid = lastValidPools.GetValueOrDefault(entry.Name);
            var activePool =
                selection.Admit(entry.Parsed, lastValid?.Parsed.Value, Source, $"{entry.Field}.addresses");
            if (ReferenceEquals(activePool, entry.Parsed.Value))
            {
                lastValidPools[entry.Name] = entry;
                lastValid = entry;
            }
            if ((lastValid ?? entry).IsLayer2)
                rules.Add(CreateL2Rule(entry, isFrozen: activePool is null));
        }

        lastValidBgp = MergeLastValidBgp();
        bgp.Update(
            new BgpObjects(
                lastValidBgp.Peers, lastValidBgp.Advertisements, lastValidBgp.Communities, lastValidBgp.BfdProfiles));
        var configuration = bgp.ApplyTo(new Configuration()
        {
            Pools = [.. selection.Admitted.OrderBy(pool => pool.Name)],
            FrozenPools = [.. selection.Frozen.OrderBy(pool => pool.Name)],
            L2Rules = [.. rules.OrderBy(rule => rule.Name, StringComparer.Ordinal)],
        });
        return configuration with
        {
            BgpRules =
            [
                .. configuration.BgpRules,
                .. parsed.Pools.Where(pool => !pool.IsLayer2)
                    .Where(pool => !configuration.BgpRules.Any(rule => rule.Pools.Contains(pool.Name)))
                    .Select(pool => new BgpRule(pool.Name.Value) { Pools = [pool.Name], IsFrozen = true }),
            ],
            Errors =
            [
                .. selection.Errors, .. parsedBgp.Errors.Except(selection.Errors),
                .. configuration.Errors.Select(AttributeToConfigMap),
            ],
            Warnings = [.. GetWarnings(), .. configuration.Warnings.Select(AttributeToConfigMap)],
        };
    }

    private Diagnostic AttributeToConfigMap(Diagnostic error) =>
        error with { Subject = Source, Field = LegacyBgp.GetFieldPath(error.Subject) };

    /// <summary>
    /// Merges the last valid BGP settings into the current ones. Legacy peers have no names and cannot be matched
    /// across versions, so all peers keep their previous settings while any peer is invalid. An invalid pool keeps its
    /// previous advertisements.
    /// </summary>
    private LegacyBgp MergeLastValidBgp()
    {
        var hasInvalidPeer = parsedBgp.Errors.Any(
            error => error.Field.StartsWith(LegacyBgp.PeerSection, StringComparison.Ordinal));
        var advertisedPools = parsedBgp.Advertisements.Select(LegacyBgp.GetPoolName).ToHashSet(StringComparer.Ordinal);
        return parsedBgp with
        {
            Peers = hasInvalidPeer && !lastValidBgp.Peers.IsEmpty ? lastValidBgp.Peers : parsedBgp.Peers,
            Advertisements =
            [
                .. parsedBgp.Advertisements,
                .. lastValidBgp.Advertisements.Where(rule => !advertisedPools.Contains(LegacyBgp.GetPoolName(rule))
                    && parsed.Pools.Any(pool => !pool.IsLayer2 && pool.Name.Value == LegacyBgp.GetPoolName(rule))),
            ],
        };
    }

    /// <summary>
    /// Creates the layer 2 rule for a pool, named after the pool. If the pool has no valid name, the rule is frozen and
    /// applies to all pools.
    /// </summary>
    private static L2Rule CreateL2Rule(LegacyPool entry, bool isFrozen) => entry.Name.Value.Length == 0
        ? new L2Rule(entry.Field) { IsFrozen = true }
        : new L2Rule(entry.Name.Value) { Pools = [entry.Name], IsFrozen = isFrozen };

    private ImmutableArray<Diagnostic> GetWarnings()
    {
        var legacyFormatWarning = ValidationReason.LegacyConfigMapInUse.ToWarning(
            Source, $"data.{LegacyDocument.DataKey}",
            $"the cluster is configured by ConfigMap \"{document!.Name}\" in the format of MetalLB v0.12 and earlier",
            "Run 'clarion migrate' to convert it to custom resources.");
        return [legacyFormatWarning, .. parsed.Warnings, .. parsed.Pools.SelectMany(pool => pool.Parsed.Warnings)];
    }
}
