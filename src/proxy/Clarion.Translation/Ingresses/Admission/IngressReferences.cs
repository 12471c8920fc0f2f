using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Resolves the Services and Secrets that an admitted Ingress names.</summary>
internal sealed class IngressReferences
{
    public IngressReferences(DeclaredIngress ingress, TrackedObjects objects, BackendResolver resolver)
    {
        var settings = ingress.Settings;
        Backends = new ResolvedBackends(ingress.Ingress, ingress.IsNginxClass, resolver);
        ingress.Spec.Backends.ForEach(Backends.Add);

        // A canary uses the settings of its main Ingress.
        if (ingress.IsCanary)
        {
            IsUsable = !settings.FailsClosed;
            Errors = [.. ingress.TrafficPolicies.Denials, .. ingress.AnnotationErrors, .. GetPathErrors(ingress)];
            return;
        }

        if (settings.DefaultBackend is { } service)
            Fallback = Backends.ResolveFirstPort(service, $"{NginxAnnotations.Prefix}default-backend");
        if (settings.ExternalAuth is { } auth)
            AuthUrl = new IngressAuthUrl(auth, ingress, Backends, objects, resolver);
        Secrets = new AnnotationSecrets(settings, ingress.Ingress.Metadata, objects, resolver);
        var authError = AuthUrl is { NamesService: true, Error: { } error }
            ? IngressErrors.AddDenial(error).AtAnnotation(IngressAuthUrl.Annotation)
            : null;
        IsUsable = !settings.FailsClosed && Secrets.AreUsable && authError is null;
        (Certificates, var certificateErrors) = ResolveCertificates(ingress, objects);
        Errors =
        [
            .. RoutingDiagnostics.ToList(authError), .. Secrets.Errors, .. ingress.TrafficPolicies.Denials,
            .. ingress.AnnotationErrors, .. ClassDefaults.FindWarnings(ingress), .. FindUnusedAliases(ingress),
            .. GetPathErrors(ingress), .. certificateErrors,
        ];
    }

    /// <summary>Whether the annotations can be enforced.</summary>
    public bool IsUsable { get; }

    public ImmutableArray<Diagnostic> Errors { get; }

    /// <summary>The backends of the paths and the default backend.</summary>
    public ResolvedBackends Backends { get; }

    /// <summary>The backend of the annotation <c>default-backend</c>, or null.</summary>
    public Backend? Fallback { get; }

    public IngressAuthUrl? AuthUrl { get; }

    /// <summary>The Secrets that the annotations name. Null for a canary.</summary>
    public AnnotationSecrets? Secrets { get; }

    /// <summary>The usable certificates in <c>spec.tls</c>, by Secret.</summary>
    public ImmutableDictionary<ObjectKey, ListenerCertificate> Certificates { get; } = [];

    private static IEnumerable<Diagnostic> FindUnusedAliases(DeclaredIngress ingress)
    {
        var hasNamedHost = ingress.Spec.Hosts.Values.Any(host => host is { HasRule: true, Host.Length: > 0 });
        if (!hasNamedHost && (ingress.Settings.ServerAliases.Count > 0 || ingress.Settings.Redirects.RedirectsWww))
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                "The annotations server-alias and from-to-www-redirect have no effect, because no rule has a host.",
                "Set the host of a rule.");
        }
    }

    private static (ImmutableDictionary<ObjectKey, ListenerCertificate> Usable, List<Diagnostic> Errors)
        ResolveCertificates(DeclaredIngress ingress, TrackedObjects objects)
    {
        var usable = ImmutableDictionary<ObjectKey, ListenerCertificate>.Empty;
        var errors = new List<Diagnostic>();
        foreach (var secret in ingress.Hosts.SelectMany(host => host.Secrets.Concat(host.CandidateSecrets)).Distinct())
        {
            var (certificate, error) = ListenerCertificate.Resolve(
                (IngressNames.Kind, ingress.Key.Namespace), new SecretObjectReference(secret.Name),
                "spec.tls[].secretName", RoutingReason.InvalidCertificateRef, objects);
            if (certificate is not null)
                usable = usable.Add(secret, certificate);

            // A pending Secret is loaded within moments, so it is not worth an Event.
            var lookup = objects.FindCertificate(new CertificateSource(secret, AcceptsAnyType: true));
            if (lookup.Unusable is { IsPending: true })
                continue;
            errors.AddRange(new[] { error, certificate?.ValidityProblem }.OfType<Diagnostic>()
                .Select(problem => problem.AtField("spec.tls")));
        }

        return (usable, errors);
    }

    private IEnumerable<Diagnostic> GetPathErrors(DeclaredIngress ingress) =>
        ingress.Spec.Errors.Concat(Backends.Errors);
}
