using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Decides which access controls of its class one Ingress overrides (<c>spec.ingressOverrides</c>).</summary>
internal static class ClassDefaults
{
    /// <summary>Returns the controls that the annotations of an Ingress replace on all its paths.</summary>
    public static OverridableControls FindOverrides(IngressClassState ingressClass, NginxSettings settings)
    {
        var requested = default(OverridableControls);
        if (settings.SetsBodySize)
            requested |= OverridableControls.BodySize;
        if (settings.AnnotatedRanges?.Allow is not null)
            requested |= OverridableControls.AllowList;
        return requested & (FindPolicy(ingressClass)?.Overridable ?? default);
    }

    /// <summary>Returns a warning for each exception that an Ingress needs and its class does not permit.</summary>
    public static IEnumerable<Diagnostic> FindWarnings(DeclaredIngress ingress)
    {
        if (FindPolicy(ingress.Class) is not { } policy)
            yield break;
        var settings = ingress.Settings;
        var raisesLimit = settings.SetsBodySize
            && (settings.Policy.MaxBodyBytes ?? long.MaxValue) > policy.MaxBodyBytes;
        if (raisesLimit && !ingress.Overrides.HasFlag(OverridableControls.BodySize))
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
        if (hasSolver && !policy.Overridable.HasFlag(OverridableControls.Logins)
            && Protection.Create([policy]).RequiresIdentity)
            yield return CreateWarning("HTTP-01 challenges must pass the login", "acmeChallenges");

        const string GlobalAuth = $"{NginxAnnotations.Prefix}enable-global-auth";
        var globalAuth = ingress.Ingress.Metadata.Annotations?.GetValueOrDefault(GlobalAuth);
        if (policy.ExternalAuth is not null && AnnotationSyntax.ParseBoolean(globalAuth) == false)
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                $"Annotation {GlobalAuth} cannot exempt the Ingress from the externalAuth of IngressClass "
                    + $"{ingress.Class.Name}.",
                "Use another IngressClass.").AtAnnotation(GlobalAuth);
        }

        Diagnostic CreateWarning(string detail, string field) => RoutingReason.SettingIgnored.ToDiagnostic(
            $"{detail} of IngressClass {ingress.Class.Name}.",
            $"Ask the cluster operator to set ingressOverrides.{field} in the TrafficPolicy of the class.");
    }

    public static ProxyPolicy? FindPolicy(IngressClassState ingressClass) =>
        ingressClass.DefaultPolicies.FirstOrDefault(policy => policy.IdentityProvider is null);
}
