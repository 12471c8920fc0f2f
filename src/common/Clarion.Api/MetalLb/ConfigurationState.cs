using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>
/// ConfigurationState reports whether a controller or speaker accepted its entire configuration. Each pod writes its
/// own object.
/// </summary>
[CustomResource("v1beta1", "ConfigurationState", "configurationstates")]
[PrinterColumn(1, "Result", "string", ".status.result")]
[PrinterColumn(2, "ErrorSummary", "string", ".status.errorSummary")]
[PrinterColumn(3, "Age", "date", ".metadata.creationTimestamp")]
public sealed record ConfigurationState() : ApiObject("metallb.io/v1beta1", "ConfigurationState")
{
    /// <summary>The validation result.</summary>
    public ConfigurationStateStatus? Status { get; init; }
}

/// <summary>The result of validating a pod's entire configuration.</summary>
public sealed record ConfigurationStateStatus
{
    /// <summary>The overall result: Valid, Invalid or Unknown.</summary>
    [OneOf("Valid", "Invalid", "Unknown")]
    public string? Result { get; init; }

    /// <summary>The validation errors, one line per object. Empty if the configuration is valid.</summary>
    public string? ErrorSummary { get; init; }

    /// <summary>The validation result for each part of the configuration.</summary>
    [KeyedBy("type")]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}

/// <summary>The validation status of a configuration object.</summary>
public sealed record ConfigurationStatus
{
    /// <summary>
    /// Conditions that report whether the object was accepted and, if not, which field is invalid and why.
    /// </summary>
    [KeyedBy("type")]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}
