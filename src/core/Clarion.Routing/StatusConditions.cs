using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Ignored;
using Clarion.Routing.Reasons;
using Clarion.Routing.Settings;

namespace Clarion.Routing;

/// <summary>Creates the status conditions of Gateway API objects.</summary>
public static class StatusConditions
{
    /// <summary>
    /// The type of the condition that lists the settings of an object that have no effect. The condition exists only
    /// while there are such settings.
    /// </summary>
    public const string SettingsIgnored = "clarion-lb.dev/SettingsIgnored";

    /// <summary>Creates the conditions of one of Clarion's GatewayClasses.</summary>
    public static IReadOnlyList<Condition> CreateForClass(GatewayClass gatewayClass)
    {
        ArgumentNullException.ThrowIfNull(gatewayClass);
        var metadata = gatewayClass.Metadata;
        return
        [
            Create("Accepted", metadata.Generation, GatewaySettings.ValidateClass(gatewayClass)),
            .. CreateSettingsIgnored(metadata.Generation, IgnoredAnnotations.Find("GatewayClass", metadata)),
        ];
    }

    /// <summary>Creates the <see cref="SettingsIgnored"/> condition, or nothing if there are no warnings.</summary>
    internal static IEnumerable<Condition> CreateSettingsIgnored(
        long? generation, IEnumerable<RoutingError> warnings) =>
        RoutingError.Combine(warnings) is { } warning ? [Create(SettingsIgnored, generation).WithWarning(warning)] : [];

    /// <summary>
    /// Creates a condition that is False if there is an error. Otherwise it is True, with its type as the reason.
    /// </summary>
    internal static Condition Create(string type, long? generation, RoutingError? error = null) => new()
    {
        Type = type,
        Status = error is null ? "True" : "False",
        Reason = error?.Reason.ToString() ?? type,
        Message = error?.Message ?? "",
        ObservedGeneration = generation,
    };

    /// <summary>Puts a warning's reason and message on a True condition. A False condition keeps its error.</summary>
    internal static Condition WithWarning(this Condition condition, RoutingError warning)
    {
        if (condition.Status != "True")
            return condition;
        return condition with { Reason = warning.Reason.ToString(), Message = warning.Message };
    }
}
