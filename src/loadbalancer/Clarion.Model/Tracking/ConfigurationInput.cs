using Clarion.Api.MetalLb;
using Clarion.Model.Hosts;
using Clarion.Model.Legacy;
using Clarion.Model.Validation;

namespace Clarion.Model.Tracking;

/// <summary>A snapshot of the configuration objects in Clarion's namespace.</summary>
public sealed record ConfigurationInput
{
    public ImmutableArray<IPAddressPool> Pools { get; init; } = [];

    public ImmutableArray<L2Advertisement> L2Advertisements { get; init; } = [];

    public ImmutableArray<BgpAdvertisement> BgpAdvertisements { get; init; } = [];

    public ImmutableArray<BgpPeer> BgpPeers { get; init; } = [];

    public ImmutableArray<Community> Communities { get; init; } = [];

    public ImmutableArray<BfdProfile> BfdProfiles { get; init; } = [];

    public LegacyDocument? Legacy { get; init; }

    /// <summary>Gets the sorted addresses of the nodes and the API server.</summary>
    public ImmutableArray<HostAddress> HostAddresses { get; init; } = [];
}

/// <summary>A configuration object with its parse result and its last valid value.</summary>
internal sealed class TrackedObject<TObject, TValue>(TObject current, Parsed<TValue> parsed)
    where TValue : class
{
    public TObject Current { get; set; } = current;

    public Parsed<TValue> Parsed { get; set; } = parsed;

    /// <summary>Gets or sets the last valid value, or null if no version has been valid.</summary>
    public TValue? LastValid { get; set; }

    /// <summary>
    /// Returns the value to use: the current one if it is valid, otherwise <see cref="LastValid"/>. A valid value is
    /// remembered.
    /// </summary>
    /// <param name="errors">Receives the errors of the current version.</param>
    public TValue? UpdateActiveValue(ICollection<Diagnostic> errors)
    {
        foreach (var error in Parsed.Errors)
            errors.Add(error);
        if (Parsed.IsValid)
            LastValid = Parsed.Value;
        return LastValid;
    }
}
