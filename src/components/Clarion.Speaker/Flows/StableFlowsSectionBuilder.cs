using Clarion.Api.Reports;

namespace Clarion.Speaker.Flows;

/// <summary>Builds the stable flows section of the speaker's report.</summary>
/// <param name="flows">The stable flows of this speaker, or null if they are disabled.</param>
internal sealed class StableFlowsSectionBuilder(StableFlows? flows)
{
    public StableFlowsSection Build() => new() { IsEnabled = flows is not null };
}
