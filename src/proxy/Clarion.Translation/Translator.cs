using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Limits;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;
using Clarion.Translation.Routes;

namespace Clarion.Translation;

/// <summary>
/// Translates Gateway API objects into a routing snapshot for the proxies and a desired status for each object.
/// </summary>
/// <remarks>
/// <para>A translation has these steps:</para>
/// <list type="number">
/// <item>Reject the objects that exceed a limit (<see cref="Admission"/>).</item>
/// <item>Select the Gateways of Clarion's classes, and validate their settings, listeners and certificates
/// (<see cref="GatewayState"/>, <see cref="ListenerState"/>).</item>
/// <item>Validate the TrafficPolicies and bind them to their targets (<see cref="Policies.PolicyBinder"/>).</item>
/// <item>Find the listeners that allow each route (<see cref="RouteState"/>).</item>
/// <item>Validate the rules (<see cref="RuleReader"/>) and resolve their backends (<see cref="BackendResolver"/>).
/// </item>
/// <item>Collect the ports, endpoints and certificates into a <see cref="RoutingSnapshot"/>, and build the statuses.
/// </item>
/// </list>
/// <para>It maintains these invariants:</para>
/// <list type="bullet">
/// <item>It does no I/O. The result depends neither on the order of the objects nor on earlier translations.</item>
/// <item>A reference to a Service, Secret or ConfigMap in another namespace requires a ReferenceGrant
/// (<see cref="ReferenceGrantValidator"/>).</item>
/// <item>Invalid source ranges, external authorization or CA certificates fail closed: the affected traffic is
/// rejected instead of being served without the check.</item>
/// <item>Invalid configuration is reported as a diagnostic and in a condition, not thrown.</item>
/// </list>
/// <para>An instance keeps its <see cref="TranslationState"/> between calls and is not thread-safe.</para>
/// </remarks>
public sealed class Translator
{
    private TranslationState? translation;

    /// <summary>Translates the objects once, without a cache.</summary>
    public static TranslationResult Translate(GatewayObjects objects) => new Translator().Update(objects);

    /// <summary>
    /// Returns the errors in the rules of a route. A translation reports them only for a route that is attached, so
    /// that a rejected route costs little.
    /// </summary>
    /// <param name="kind">The route's kind, such as <c>HTTPRoute</c>.</param>
    public static IReadOnlyList<Diagnostic> ValidateRules(string kind, IRoute route) =>
        RoutingDiagnostics.ForObject(kind, route.Metadata.Key, RuleReader.FindErrors(route));

    /// <summary>
    /// Translates the objects, and reuses the routes and backends that are unchanged since the previous call.
    /// </summary>
    /// <param name="changes">
    /// All changes since the previous call, or null if they are unknown or include other resources. With changes, the
    /// cost does not depend on the number of routes, except in a namespace at its limit and when a route starts
    /// or stops shadowing other routes.
    /// </param>
    public TranslationResult Update(GatewayObjects objects, TranslationChanges? changes = null)
    {
        ArgumentNullException.ThrowIfNull(objects);
        if (translation is null || changes is null || NeedsFullTranslation(changes)
            || translation.AffectsVerdicts(changes, objects))
            translation = new TranslationState(Admission.Apply(objects), translation);
        else
            translation.Apply(changes, objects);
        return translation.Result;
    }

    /// <summary>
    /// Returns whether changes need a full translation after all, because they add or remove a target of a policy that
    /// references a Secret or ConfigMap.
    /// </summary>
    public bool NeedsFullTranslation(TranslationChanges changes)
    {
        ArgumentNullException.ThrowIfNull(changes);
        return translation?.CanApply(changes) != true;
    }
}
