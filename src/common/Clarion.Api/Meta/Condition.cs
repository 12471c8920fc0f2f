using Clarion.Api.Schema;

namespace Clarion.Api.Meta;

/// <summary>
/// A status condition (meta.k8s.io/v1 Condition). Also used for the older condition types of Node and Pod.
/// </summary>
public sealed record Condition
{
    /// <summary>The condition type, in CamelCase.</summary>
    [Required]
    public required string Type { get; init; }

    /// <summary>The status of the condition: True, False or Unknown.</summary>
    [Required]
    [OneOf("True", "False", "Unknown")]
    public required string Status { get; init; }

    /// <summary>A machine-readable reason for the status, in CamelCase.</summary>
    public string? Reason { get; init; }

    /// <summary>A human-readable explanation of the status.</summary>
    public string? Message { get; init; }

    /// <summary>The time at which the status last changed.</summary>
    public DateTimeOffset? LastTransitionTime { get; init; }

    /// <summary>The metadata.generation of the object when the condition was set.</summary>
    public long? ObservedGeneration { get; init; }
}
