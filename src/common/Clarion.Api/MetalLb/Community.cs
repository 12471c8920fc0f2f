using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>Community defines aliases for BGP communities, which BGPAdvertisements can refer to by name.</summary>
[CustomResource("v1beta1", "Community", "communities")]
public sealed record Community : ApiObject
{
    /// <summary>The community aliases.</summary>
    public CommunitySpec Spec { get; init => field = value ?? new(); } = new();

    /// <summary>The validation status of the aliases.</summary>
    public ConfigurationStatus? Status { get; init; }
}

/// <summary>A list of aliases for BGP communities.</summary>
public sealed record CommunitySpec
{
    /// <summary>The community aliases. Each name can be defined in only one Community object.</summary>
    public IReadOnlyList<CommunityAlias>? Communities { get; init; }
}

/// <summary>An alias for one BGP community.</summary>
public sealed record CommunityAlias
{
    /// <summary>The name of the alias.</summary>
    public string? Name { get; init; }

    /// <summary>The community value, either standard (65000:100) or large (large:65000:1:2).</summary>
    public string? Value { get; init; }
}
