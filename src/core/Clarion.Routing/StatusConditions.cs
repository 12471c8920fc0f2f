using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Ignored;
using Clarion.Routing.Reasons;
using Clarion.Routing.Settings;

namespace Clarion.Routing;

/// <summary>Creates the status conditions of Gateway API objects.</summary>
public static class StatusConditions
{
    /// <summary>The characters for one condition type across all parents or listeners of an object.</summary>
    private const int MaxTotalMessageLength = 64 * 1024;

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

    /// <summary>Truncates long messages, so that a status stays far below the size limit of an object.</summary>
    /// <param name="siblingCount">The number of parents or listeners in the status, from 1 to 64.</param>
    internal static IReadOnlyList<Condition> Shorten(IEnumerable<Condition> conditions, int siblingCount)
    {
        var maxLength = MaxTotalMessageLength / Math.Max(siblingCount, 1);
        return [.. conditions.Select(condition => Shorten(condition, maxLength))];
    }

    private static Condition Shorten(Condition condition, int maxLength)
    {
        if (condition.Message is not { } message || message.Length <= maxLength)
            return condition;
        var length = char.IsHighSurrogate(message[maxLength - 1]) ? maxLength - 1 : maxLength;
        return condition with { Message = $"{message[..length]}..." };
    }
}
