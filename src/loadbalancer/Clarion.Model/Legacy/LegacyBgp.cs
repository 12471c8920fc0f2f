using System.Text.Json;
using Clarion.Api;
using Clarion.Api.MetalLb;
using Clarion.Model.Legacy.Migration;
using Clarion.Model.Peers;

namespace Clarion.Model.Legacy;

/// <summary>
/// The BGP settings of a legacy ConfigMap, converted to the objects that <c>clarion migrate</c> would generate. Sharing
/// the conversion guarantees that the ConfigMap and the migrated objects behave the same.
/// </summary>
internal sealed record LegacyBgp(
    ImmutableArray<BgpPeer> Peers,
    ImmutableArray<BgpAdvertisement> Advertisements,
    ImmutableArray<Community> Communities,
    ImmutableArray<BfdProfile> BfdProfiles)
{
    public const string PeerSection = "peers";

    public static readonly LegacyBgp Empty = new([], [], [], []);

    /// <summary>Gets the validation errors of the conversion, including errors in pools.</summary>
    public ImmutableArray<Diagnostic> Errors { get; private init; } = [];

    public static LegacyBgp Read(LegacyDocument document)
    {
        var migrated = LegacyMigration.Convert(document, "", name => name);
        var byKind = migrated.Objects.Select(item => item.Json).ToLookup(json => (string?)json["kind"]);
        var passwords = byKind["Secret"].ToDictionary(
            secret => (string)secret["metadata"]!["name"]!, secret => (string)secret["stringData"]!["password"]!);
        var peers = byKind["BGPPeer"]
            .Select(json => json.Deserialize(ApiJson.Default.BgpPeer)!)
            .Select(peer => InlinePassword(peer, passwords))
            .Select(peer => (Peer: peer, Errors: PeerParser.Parse(peer).Errors))
            .ToList();
        return new LegacyBgp(
            [.. peers.Where(parsed => parsed.Errors.IsEmpty).Select(parsed => parsed.Peer)],
            [.. byKind["BGPAdvertisement"].Select(json => json.Deserialize(ApiJson.Default.BgpAdvertisement)!)],
            [.. byKind["Community"].Select(json => json.Deserialize(ApiJson.Default.Community)!)],
            [.. byKind["BFDProfile"].Select(json => json.Deserialize(ApiJson.Default.BfdProfile)!)])
        {
            Errors =
            [
                .. migrated.Errors,
                .. peers.SelectMany(parsed => parsed.Errors).Select(error => error with
                {
                    Subject = new ObjectId("ConfigMap", document.Name), Field = GetFieldPath(error.Subject),
                }),
            ],
        };
    }

    /// <summary>Returns the path of the ConfigMap field that a generated object came from.</summary>
    public static string GetFieldPath(ObjectId source) => source.Kind switch
    {
        "BGPPeer" => $"{PeerSection}[{PeerMigration.GetIndex(source.Name)}]",
        "Community" => "bgp-communities",
        "BFDProfile" => "bfd-profiles",
        _ => LegacyParser.PoolSection,
    };

    /// <summary>Returns the name of the pool that an advertisement was generated from.</summary>
    public static string GetPoolName(BgpAdvertisement advertisement) => advertisement.Spec.IpAddressPools![0];

    private static BgpPeer InlinePassword(BgpPeer peer, Dictionary<string, string> passwords)
    {
        if (peer.Spec.PasswordSecret?.Name is not { } secretName)
            return peer;
        return peer with { Spec = peer.Spec with { Password = passwords[secretName], PasswordSecret = null } };
    }
}
