using System.Text.Json;
using Clarion.Api;
using Clarion.Api.MetalLb;
using Clarion.Model.Advertisements;
using Clarion.Model.Communities;
using Clarion.Model.Peers;
using Clarion.Model.Pools;
using Clarion.Model.Validation;

namespace Clarion.Model.Tracking;

/// <summary>
/// Tracks the BGP configuration objects and validates them against each other. It resolves community names and BFD
/// profiles, and checks that aggregated prefixes fit their pools.
/// </summary>
internal sealed class BgpTracker
{
    private readonly ObjectTracker<BgpPeer, PeerDefinition> peers = new(
        PeerParser.Parse, peer => JsonSerializer.SerializeToUtf8Bytes(peer.Spec, ApiJson.Default.BgpPeerSpec));

    private readonly ObjectTracker<BgpAdvertisement, BgpRule> rules = new(
        BgpRuleParser.Parse,
        rule => JsonSerializer.SerializeToUtf8Bytes(rule.Spec, ApiJson.Default.BgpAdvertisementSpec));

    private readonly ObjectTracker<Community, CommunityNames> communities = new(
        CommunityParser.Parse, names => JsonSerializer.SerializeToUtf8Bytes(names.Spec, ApiJson.Default.CommunitySpec));

    private readonly ObjectTracker<BfdProfile, BfdParameters> profiles = new(
        BfdProfileParser.Parse,
        profile => JsonSerializer.SerializeToUtf8Bytes(profile.Spec, ApiJson.Default.BfdProfileSpec));

    /// <summary>Replaces the tracked objects. Returns false if nothing relevant changed.</summary>
    public bool Update(BgpObjects objects) => peers.Update(objects.Peers)
        | profiles.Update(objects.BfdProfiles)
        | rules.Update(objects.Advertisements)
        | communities.Update(objects.Communities);

    /// <summary>
    /// Returns a copy of the configuration that also contains the active BGP peers and rules, with their errors and
    /// warnings.
    /// </summary>
    /// <param name="configuration">A configuration that already contains the active pools.</param>
    public Configuration ApplyTo(Configuration configuration)
    {
        var errors = new List<Diagnostic>();
        var warnings = new List<Diagnostic>();
        var bfdProfiles = profiles.OldestFirst.ToDictionary(
            profile => profile.Current.Metadata.Name, profile => profile.UpdateActiveValue(errors),
            StringComparer.Ordinal);
        ImmutableArray<PeerDefinition> activePeers =
        [
            .. peers.OldestFirst.Select(peer => peer.UpdateActiveValue(errors)).OfType<PeerDefinition>()
                .Select(peer => ResolveBfdProfile(peer, bfdProfiles, warnings)),
        ];
        var names = ResolveCommunityNames(errors);
        var activeRules = ResolveRules(names, configuration.Pools, errors);
        return configuration with
        {
            Peers = activePeers,
            BgpRules = activeRules,
            BfdProfiles = [.. bfdProfiles.Keys.Order(StringComparer.Ordinal)],
            Errors = [.. configuration.Errors, .. errors],
            Warnings =
            [
                .. configuration.Warnings, .. warnings, .. peers.OldestFirst.SelectMany(peer => peer.Parsed.Warnings),
                .. rules.OldestFirst.SelectMany(rule => rule.Parsed.Warnings),
                .. profiles.OldestFirst.SelectMany(profile => profile.Parsed.Warnings),
                .. communities.OldestFirst.SelectMany(community => community.Parsed.Warnings),
                .. BgpDuplicates.FindDuplicatePeers(activePeers),
                .. BgpDuplicates.FindDuplicateRules(activeRules, configuration.Pools),
            ],
        };
    }

    /// <summary>
    /// Resolves a peer's BFD profile. A missing profile is only a warning: a session without BFD detects failures more
    /// slowly, but rejecting the peer would leave the router without any routes.
    /// </summary>
    private static PeerDefinition ResolveBfdProfile(
        PeerDefinition peer, Dictionary<string, BfdParameters?> profiles, List<Diagnostic> warnings)
    {
        if (peer.BfdProfile is not { } name)
            return peer;
        var bfd = profiles.GetValueOrDefault(name);
        void Warn(ValidationReason reason, string detail, string? fix = null) =>
            warnings.Add(reason.ToWarning(new ObjectId("BGPPeer", peer.Name), "spec.bfdProfile", detail, fix));
        if (bfd is null)
            Warn(ValidationReason.UnknownReference,
                $"BFDProfile \"{name}\" is missing or invalid, so the session runs without BFD",
                "Create or correct it.");
        else if (bfd.EchoInterval > TimeSpan.Zero && !peer.IsGateway
            && (peer.IsMultihop || (peer.Address.Family != IpFamily.IPv4 && peer.NodeSources.PeerAddress is null)))
            Warn(ValidationReason.SettingIgnored,
                $"BFDProfile \"{name}\" enables echoMode, which requires a directly connected IPv4 peer, so this "
                    + "session runs without echo mode");
        return peer with { Bfd = bfd };
    }

    private Dictionary<string, CommunitySet> ResolveCommunityNames(List<Diagnostic> errors)
    {
        var names = new Dictionary<string, CommunitySet>(StringComparer.Ordinal);
        foreach (var tracked in communities.OldestFirst)
        {
            foreach (var (name, value) in (tracked.UpdateActiveValue(errors) ?? tracked.Parsed.Value).Values)
            {
                if (names.TryAdd(name, value))
                    continue;
                var source = new ObjectId("Community", tracked.Current.Metadata.Name);
                errors.Add(ValidationReason.Duplicate.ToError(source, "spec.communities",
                    $"\"{name}\" is already defined by an older Community", "Rename one of them."));
            }
        }

        return names;
    }

    private ImmutableArray<BgpRule> ResolveRules(
        Dictionary<string, CommunitySet> names, ImmutableArray<AddressPool> pools, List<Diagnostic> errors)
    {
        var activeRules = ImmutableArray.CreateBuilder<BgpRule>();
        foreach (var rule in rules.OldestFirst)
        {
            errors.AddRange(rule.Parsed.Errors);
            var ruleErrors = new DiagnosticCollector(
                new ObjectId("BGPAdvertisement", rule.Current.Metadata.Name));
            var resolved = ResolveCommunities(rule.Parsed.Value, names, ruleErrors);
            if (rule.Parsed.IsValid && ruleErrors.Count == 0 && !resolved.Equals(rule.LastValid))
                rule.LastValid = resolved;
            activeRules.Add(rule.LastValid ?? resolved with { IsFrozen = true });
            CheckAggregationLengths(activeRules[^1], pools, ruleErrors);
            errors.AddRange(ruleErrors.ToImmutable());
        }

        activeRules.Sort((left, right) => string.CompareOrdinal(left.Name, right.Name));
        return activeRules.DrainToImmutable();
    }

    private static BgpRule ResolveCommunities(
        BgpRule rule, Dictionary<string, CommunitySet> names, DiagnosticCollector ruleErrors)
    {
        var communities = rule.Communities;
        foreach (var name in rule.CommunityNames)
        {
            if (names.TryGetValue(name, out var value))
                communities = communities.Union(value);
            else
                ruleErrors.Add("spec.communities", ValidationReason.UnknownReference,
                    $"no Community defines \"{name}\"", "Define it, or use a numeric community such as 65000:100.");
        }

        return rule.CommunityNames.IsEmpty ? rule : rule with { Communities = communities, CommunityNames = [] };
    }

    /// <summary>
    /// Reports aggregated prefixes that are wider than a pool's range, because they would attract traffic that is not
    /// meant for the cluster. That pool's addresses are advertised as host routes instead. Other pools are unaffected.
    /// </summary>
    private static void CheckAggregationLengths(
        BgpRule rule, ImmutableArray<AddressPool> pools, DiagnosticCollector ruleErrors)
    {
        foreach (var pool in pools.Where(pool => rule.SelectsPool(pool.Name, pool.Labels)))
        {
            foreach (var range in pool.Ranges)
            {
                var minPrefixLength = range.ToPrefixes().Min(prefix => prefix.Length);
                if (rule.GetAggregationLength(range.Family) is var length && length < minPrefixLength)
                {
                    var field = range.Family == IpFamily.IPv4 ? "aggregationLength" : "aggregationLengthV6";
                    var error = ValidationReason.OutOfRange.ToError(ruleErrors.Subject, $"spec.{field}",
                        $"/{length} is wider than {range} of pool \"{pool.Name}\", so its addresses are advertised as "
                            + "host routes",
                        $"Use a length of at least {minPrefixLength}.");
                    ruleErrors.Add(error with { Effect = DiagnosticEffect.Ignored });
                }
            }
        }
    }
}

/// <summary>The objects that configure BGP.</summary>
internal readonly record struct BgpObjects(
    ImmutableArray<BgpPeer> Peers,
    ImmutableArray<BgpAdvertisement> Advertisements,
    ImmutableArray<Community> Communities,
    ImmutableArray<BfdProfile> BfdProfiles);
