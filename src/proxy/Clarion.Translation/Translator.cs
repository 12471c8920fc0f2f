using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;
using Clarion.Translation.Routes;

namespace Clarion.Translation;

/// <summary>
/// Translates Gateway API objects into a routing snapshot for the proxies and a desired status for each object.
/// </summary>
/// <remarks>
/// <para><see cref="TranslationGraph"/> lists the steps. A translation maintains these invariants:</para>
/// <list type="bullet">
/// <item>It does no I/O. The result depends neither on the order of the objects nor on earlier translations.</item>
/// <item>A reference to a Service, Secret or ConfigMap in another namespace requires a ReferenceGrant
/// (<see cref="ReferenceGrantValidator"/>).</item>
/// <item>Invalid source ranges, external authorization or CA certificates fail closed: the affected traffic is
/// rejected instead of being served without the check.</item>
/// <item>Invalid configuration is reported as a diagnostic and in a condition, not thrown.</item>
/// </list>
/// <para>An instance keeps the results of the steps between calls, and is not thread-safe.</para>
/// </remarks>
public sealed class Translator
{
    private TranslationGraph? graph;
    private TranslationResult? lastStatuses;
    private TranslationResult result = new();

    /// <summary>Translates the objects once, without a cache.</summary>
    public static TranslationResult Translate(GatewayObjects objects) => new Translator().Update(objects);

    /// <summary>
    /// Returns the errors in the rules of a route. A translation reports them only for a route that is attached, so
    /// that a rejected route costs little.
    /// </summary>
    /// <param name="kind">The route's kind, such as <c>HTTPRoute</c>.</param>
    public static IReadOnlyList<Diagnostic> ValidateRules(string kind, IRoute route) =>
        RoutingDiagnostics.ForObject(kind, route.Metadata.Key, RuleReader.FindErrors(route));

    /// <summary>Translates the objects, and repeats only the work that depends on a change.</summary>
    /// <param name="changes">
    /// All changes since the previous call. Null starts over, which a changed option or an exception requires.
    /// </param>
    /// <returns>The result, which is the previous instance if the changes had no effect.</returns>
    public TranslationResult Update(GatewayObjects objects, TranslationChanges? changes = null)
    {
        ArgumentNullException.ThrowIfNull(objects);
        var startsOver = graph is null || changes is null;
        if (startsOver)
            graph = new TranslationGraph(objects);
        var (statuses, changedParts) = graph!.Apply(objects, startsOver ? objects.ListAll() : changes!);
        var validUntil = graph.Objects.ValidUntil;
        if (ReferenceEquals(statuses, lastStatuses) && changedParts.Count == 0 && validUntil == result.ValidUntil)
            return result;

        lastStatuses = statuses;
        result = statuses with
        {
            Parts = startsOver
                ? result.Parts.ReplaceAll(changedParts.Values.OfType<SnapshotPart>())
                : result.Parts.Update(changedParts),
            ValidUntil = validUntil,
            DefaultLoadBalancerClass = objects.DefaultLoadBalancerClass,
        };
        return result;
    }

    /// <summary>Returns whether the last result depends on <see cref="GatewayObjects.FindSecretContent"/>.</summary>
    public bool UsesSecretContent(ObjectKey key) => graph?.Objects.SecretContents.HasKey(key) == true;

    /// <summary>Returns whether the last result depends on <see cref="GatewayObjects.FindConfigMapContent"/>.</summary>
    public bool UsesConfigMapContent(ObjectKey key) => graph?.Objects.ConfigMapContents.HasKey(key) == true;

    /// <summary>Returns whether the last result depends on <see cref="IngressObjects.FindTlsSecret"/>.</summary>
    public bool UsesIngressCertificate(ObjectKey key) =>
        graph?.Objects.TlsSecrets.HasKey(new CertificateSource(key, AcceptsAnyType: true)) == true;
}
