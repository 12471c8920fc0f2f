using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Translation.Reasons;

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

    /// <summary>
    /// The type of the condition that lists the certificates of a listener or Gateway that have expired or are not yet
    /// valid. The condition exists only while there are such certificates.
    /// </summary>
    public const string CertificateNotValid = "clarion-lb.dev/CertificateNotValid";

    /// <summary>
    /// The type of the condition that lists the policies of other products that affect a Gateway, ListenerSet or route.
    /// The condition exists only while there are such policies.
    /// </summary>
    public const string ForeignPolicy = "clarion-lb.dev/ForeignPolicy";

    /// <summary>
    /// The type of the GatewayClass condition whose message is the namespace of the gateway controller and the proxies.
    /// A GatewayClass is cluster-scoped, so tenants cannot forge the condition.
    /// </summary>
    private const string ComponentNamespace = "clarion-lb.dev/ComponentNamespace";

    /// <summary>Creates the condition that records the namespace of the Gateway components on a GatewayClass.</summary>
    /// <param name="generation">The generation of the GatewayClass.</param>
    public static Condition CreateComponentNamespace(long? generation, string ns) =>
        Create(ComponentNamespace, generation) with { Reason = "Recorded", Message = ns };

    /// <summary>Returns the recorded namespace, or null if the class has none or is not one of Clarion's.</summary>
    public static string? FindComponentNamespace(GatewayClass gatewayClass)
    {
        ArgumentNullException.ThrowIfNull(gatewayClass);
        if (gatewayClass.Spec.ControllerName != ControllerNames.Gateway)
            return null;
        return gatewayClass.Status.Conditions?
            .FirstOrDefault(condition => condition is { Type: ComponentNamespace, Message.Length: > 0 })?.Message;
    }

    /// <summary>Creates the <see cref="SettingsIgnored"/> condition, or nothing if there are no warnings.</summary>
    internal static IEnumerable<Condition> CreateSettingsIgnored(
        long? generation, IEnumerable<RoutingError> warnings) =>
        RoutingError.Combine(warnings) is { } warning ? [Create(SettingsIgnored, generation).WithWarning(warning)] : [];

    /// <summary>Creates the <see cref="SettingsIgnored"/> condition for one of an object's parents.</summary>
    /// <param name="parentWarning">The short warning that concerns only this parent, or null.</param>
    /// <param name="objectWarning">
    /// The combined warnings of the object, or null. There can be thousands, so they are not combined again.
    /// </param>
    internal static IEnumerable<Condition> CreateSettingsIgnored(
        long? generation, RoutingError? parentWarning, RoutingError? objectWarning)
    {
        if ((parentWarning ?? objectWarning) is not { } first)
            return [];
        var condition = Create(SettingsIgnored, generation).WithWarning(first);
        if (parentWarning is null || objectWarning is null)
            return [condition];
        return [condition with { Message = $"{parentWarning.Message} {objectWarning.Message}" }];
    }

    /// <summary>Creates the <see cref="CertificateNotValid"/> condition, or nothing if there is no warning.</summary>
    internal static IEnumerable<Condition> CreateCertificateNotValid(long? generation, RoutingError? warning) =>
        warning is null ? [] : [Create(CertificateNotValid, generation).WithWarning(warning)];

    /// <summary>Creates the <see cref="ForeignPolicy"/> condition, or nothing if there is no notice.</summary>
    internal static IEnumerable<Condition> CreateForeignPolicy(long? generation, ForeignPolicyNotice? notice) =>
        notice is null
            ? []
            : [Create(ForeignPolicy, generation) with { Reason = notice.Reason.ToString(), Message = notice.Message }];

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
