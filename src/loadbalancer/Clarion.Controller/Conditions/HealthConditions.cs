using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Health;

namespace Clarion.Controller.Conditions;

/// <summary>
/// The conditions that show the verdict of a Service, without timestamps. Both are absent while no problem is known, so
/// they are never True, and a working Service costs no additional write.
/// </summary>
/// <param name="Healthy">The Healthy condition. Its message starts with the state.</param>
/// <param name="Announced">The Announced condition, which is present if the Service is Down and not announced.</param>
internal sealed record HealthConditions(Condition? Healthy, Condition? Announced)
{
    public static HealthConditions None { get; } = new(null, null);

    /// <summary>
    /// Whether the Service is Down. A condition has no field for the state, so this decodes the prefix that
    /// <see cref="Create"/> writes. The prefix is a documented format, unlike the text after it.
    /// </summary>
    public bool IsDown => Announced is not null
        || Healthy?.Message?.StartsWith($"{HealthState.Down}:", StringComparison.Ordinal) == true;

    /// <summary>Returns the conditions that a Service currently has.</summary>
    public static HealthConditions Read(Service service) =>
        new(Find(service, ConditionTypes.Healthy), Find(service, ConditionTypes.Announced));

    /// <summary>Creates the conditions for the verdict Unknown, Degraded or Down.</summary>
    public static HealthConditions Create(ServiceHealth verdict)
    {
        var cause = verdict.Findings[0].Diagnostic;
        var text = DiagnosticText.Format(cause, DiagnosticPrefix.Field);
        var healthy = new Condition
        {
            Type = ConditionTypes.Healthy,
            Status = verdict.State == HealthState.Unknown ? "Unknown" : "False",
            Reason = cause.Code,
            Message = $"{verdict.State}: {text}",
        };
        var isUnannounced = verdict.State == HealthState.Down && !verdict.Addresses.Any(address => address.IsAnnounced);
        return new HealthConditions(
            healthy, isUnannounced ? healthy with { Type = ConditionTypes.Announced, Message = text } : null);
    }

    private static Condition? Find(Service service, string type) =>
        service.Status.Conditions?.FirstOrDefault(condition => condition.Type == type) is { } found
            ? found with { LastTransitionTime = null, ObservedGeneration = null }
            : null;
}
