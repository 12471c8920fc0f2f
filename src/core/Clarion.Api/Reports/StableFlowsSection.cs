namespace Clarion.Api.Reports;

/// <summary>The support of a node for stable flows.</summary>
public sealed record StableFlowsSection
{
    /// <summary>Whether the speaker runs with stable flows enabled.</summary>
    public bool IsEnabled { get; init; }
}
