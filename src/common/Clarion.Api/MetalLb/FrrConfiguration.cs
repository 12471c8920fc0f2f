using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.MetalLb;

/// <summary>
/// frrk8s.metallb.io/v1beta1 FRRConfiguration. Clarion does not implement it, and reads only enough to warn about it.
/// </summary>
public sealed record FrrConfiguration : ApiObject
{
    public FrrConfigurationSpec? Spec { get; init; }

    /// <summary>Whether FRR-K8s accepts routes from any neighbor. By default, it accepts none.</summary>
    [JsonIgnore]
    public bool ReceivesRoutes => (Spec?.Bgp?.Routers ?? []).SelectMany(router => router.Neighbors ?? [])
        .Any(neighbor => neighbor.ToReceive?.Allowed is { Mode: "all" } or { Prefixes.Count: > 0 });
}

/// <summary>FRRConfiguration <c>spec</c>.</summary>
public sealed record FrrConfigurationSpec(FrrBgp? Bgp = null);

/// <summary>FRRConfiguration <c>spec.bgp</c>.</summary>
public sealed record FrrBgp(IReadOnlyList<FrrBgpRouter>? Routers = null);

/// <summary>FRRConfiguration <c>spec.bgp.routers[]</c>.</summary>
public sealed record FrrBgpRouter(IReadOnlyList<FrrNeighbor>? Neighbors = null);

/// <summary>FRRConfiguration <c>spec.bgp.routers[].neighbors[]</c>.</summary>
public sealed record FrrNeighbor(FrrReceivePolicy? ToReceive = null);

/// <summary>The <c>toReceive</c> field of a neighbor.</summary>
public sealed record FrrReceivePolicy(FrrAllowedPrefixes? Allowed = null);

/// <summary>The <c>toReceive.allowed</c> field of a neighbor.</summary>
/// <param name="Mode">Either <c>all</c> or <c>filtered</c>, which is the default.</param>
public sealed record FrrAllowedPrefixes(string? Mode = null, IReadOnlyList<FrrPrefixSelector>? Prefixes = null);

/// <summary>The <c>toReceive.allowed.prefixes[]</c> field of a neighbor.</summary>
public sealed record FrrPrefixSelector(string? Prefix = null);
