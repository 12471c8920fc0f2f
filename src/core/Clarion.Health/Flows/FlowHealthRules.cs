using Clarion.Api.Vocabulary;
using Clarion.Flows.Planning;
using Clarion.Health.Facts;

namespace Clarion.Health.Flows;

/// <summary>Checks that stable flows are in effect for the Services that request them.</summary>
internal sealed class FlowHealthRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckService(ObservedService service, ObservedCluster cluster)
    {
        var condition = service.Resource.Status.Conditions?.FirstOrDefault(
            condition => condition.Type == ConditionTypes.StableFlows);
        var isKnown = Enum.TryParse<FlowReason>(condition?.Reason, out var reason) && Enum.IsDefined(reason);
        if (isKnown && reason != FlowReason.Stable && condition?.Message is { } message)
        {
            yield return new HealthFinding(Impact.Degraded, CauseRank.Forwarding, FlowReasons.Catalog[reason], message)
            {
                Fix = "",
            };
        }
    }
}
