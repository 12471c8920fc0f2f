using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.Coordination;

/// <summary>coordination.k8s.io/v1 Lease.</summary>
public sealed record Lease() : ApiObject("coordination.k8s.io/v1", "Lease")
{
    public LeaseSpec Spec { get; init => field = value ?? new(); } = new();
}

/// <summary>coordination.k8s.io/v1 Lease <c>spec</c>.</summary>
public sealed record LeaseSpec
{
    /// <summary>The identity of the current holder, or empty if the Lease was released.</summary>
    public string? HolderIdentity { get; init; }

    /// <summary>How long the Lease stays valid after a renewal, in seconds. Must be positive.</summary>
    public int? LeaseDurationSeconds { get; init; }

    [JsonConverter(typeof(MicroTimeConverter))]
    public DateTimeOffset? AcquireTime { get; init; }

    [JsonConverter(typeof(MicroTimeConverter))]
    public DateTimeOffset? RenewTime { get; init; }

    public int? LeaseTransitions { get; init; }
}
