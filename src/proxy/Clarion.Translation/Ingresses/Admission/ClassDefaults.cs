using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Decides which access controls of its class one Ingress overrides (<c>spec.ingressOverrides</c>).</summary>
internal sealed class ClassDefaults
{
    private readonly IngressState ingress;
    private readonly ProxyPolicy? policy;

    public ClassDefaults(IngressState ingress)
    {
        this.ingress = ingress;

        // A canary uses the settings of its main Ingress.
        if (ingress.IsCanary || ingress.Class.Policies.All is not [{ Part: { } part }])
            return;
        policy = part.Policy;
        if (ingress.Settings.SetsBodySize)
            Overrides |= policy.Overridable & OverridableControls.BodySize;
        if (ingress.Settings.Policy.SourceRanges?.Allow is not null)
            Overrides |= policy.Overridable & OverridableControls.AllowList;
    }

    /// <summary>The controls that the annotations replace on all paths of the Ingress.</summary>
    public OverridableControls Overrides { get; }

    /// <summary>Whether the class has a login from which the paths of cert-manager's solvers are exempt.</summary>
    private bool ExemptsChallenges => policy?.Overridable.HasFlag(OverridableControls.ExternalAuth) == true;

    /// <summary>Returns a warning for each exception that the Ingress needs and the class does not permit.</summary>
    public IEnumerable<Diagnostic> FindWarnings()
    {
        if (policy is null)
            yield break;
        var settings = ingress.Settings;
        var raisesLimit = settings.SetsBodySize
            && (settings.Policy.MaxBodyBytes ?? long.MaxValue) > policy.MaxBodyBytes;
        if (raisesLimit && !Overrides.HasFlag(OverridableControls.BodySize))
        {
            const string Annotation = $"{NginxAnnotations.Prefix}proxy-body-size";
            var detail = $"cannot raise the limit of {policy.MaxBodyBytes} bytes";
            yield return ingress.Ingress.Metadata.Annotations!.ContainsKey(Annotation)
                ? CreateWarning($"Annotation {Annotation} {detail}", "bodySize").AtAnnotation(Annotation)
                : CreateWarning($"The directive client_max_body_size {detail}", "bodySize");
        }

        var hasSolver = ingress.Hosts.Any(host => host.Paths.Exists(path => path.LeadsToSolver));
        if (hasSolver && policy.SourceRanges?.Allow is not null
            && !policy.Overridable.HasFlag(OverridableControls.AllowList))
            yield return CreateWarning("HTTP-01 challenges must pass the allow list", "allowList");
        if (hasSolver && policy.ExternalAuth is not null && !ExemptsChallenges)
            yield return CreateWarning("HTTP-01 challenges must pass the externalAuth", "acmeChallenges");

        const string GlobalAuth = $"{NginxAnnotations.Prefix}enable-global-auth";
        var globalAuth = ingress.Ingress.Metadata.Annotations?.GetValueOrDefault(GlobalAuth);
        if (policy.ExternalAuth is not null && AnnotationSyntax.ParseBoolean(globalAuth) == false)
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                $"Annotation {GlobalAuth} cannot exempt the Ingress from the externalAuth of IngressClass "
                    + $"{ingress.Class.Name}.",
                "Use another IngressClass.").AtAnnotation(GlobalAuth);
        }
    }

    private Diagnostic CreateWarning(string detail, string field) => RoutingReason.SettingIgnored.ToDiagnostic(
        $"{detail} of IngressClass {ingress.Class.Name}.",
        $"Ask the cluster operator to set ingressOverrides.{field} in the TrafficPolicy of the class.");
}
