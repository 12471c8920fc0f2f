using Clarion.Api.MetalLb;
using Clarion.Model.Hosts;
using Clarion.Model.Legacy;
using Clarion.Model.Refusals;

namespace Clarion.Model.Tracking;

/// <summary>All objects that configure Clarion, as its namespace holds them at one moment.</summary>
public sealed record ConfigurationInput
{
    public ImmutableArray<IPAddressPool> Pools { get; init; } = [];

    public ImmutableArray<L2Advertisement> L2Advertisements { get; init; } = [];

    public ImmutableArray<BgpAdvertisement> BgpAdvertisements { get; init; } = [];

    public ImmutableArray<BgpPeer> BgpPeers { get; init; } = [];

    public ImmutableArray<Community> Communities { get; init; } = [];

    public ImmutableArray<BfdProfile> BfdProfiles { get; init; } = [];

    public LegacyDocument? Legacy { get; init; }

    /// <summary>The addresses that machines of the cluster have themselves, sorted.</summary>
    public ImmutableArray<HostAddress> HostAddresses { get; init; } = [];
}

/// <summary>One object under its name: what it says now, and the last version of it that came into force.</summary>
internal sealed class TrackedObject<TObject, TValue>(TObject current, Parsed<TValue> parsed)
    where TValue : class
{
    public TObject Current { get; set; } = current;

    public Parsed<TValue> Parsed { get; set; } = parsed;

    /// <summary>Null: no version was ever valid.</summary>
    public TValue? LastGood { get; set; }

    /// <summary>What is in force of it: the present version if it is valid, else <see cref="LastGood"/>.</summary>
    /// <param name="refusals">Gets what is wrong with the present version.</param>
    public TValue? Apply(ICollection<Refusal> refusals)
    {
        foreach (var refusal in Parsed.Refusals)
            refusals.Add(refusal);
        return LastGood = Parsed.IsValid ? Parsed.Value : LastGood;
    }
}
