using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>A valid Ingress of the input, with its report and its parsed annotations.</summary>
internal sealed record IngressCandidate(ObjectReport Report, Ingress Ingress, NginxSettings Settings)
{
    public ObjectKey Key => Ingress.Metadata.Key;

    /// <summary>The class in the legacy annotation, or null if it is missing or the field takes precedence.</summary>
    public string? LegacyClass => Ingress.Spec.IngressClassName is null
        ? Ingress.Metadata.Annotations?.GetValueOrDefault(IngressClassSelector.LegacyAnnotation)
        : null;

    public bool NamesClass => (Ingress.Spec.IngressClassName ?? LegacyClass) is not null;

    /// <summary>The Secrets that the Ingress references.</summary>
    public IEnumerable<ObjectKey> Secrets =>
        new[] { Settings.BasicAuth?.Secret, Settings.ClientValidation?.Secret, Settings.Backend.Tls?.Secret }
            .OfType<ObjectKey>()
            .Union(Ingress.Spec.Tls.Select(entry => new ObjectKey(Key.Namespace, entry.SecretName ?? "")))
            .Where(secret => secret.Name.Length > 0);

    /// <summary>The hosts of the rules, and their aliases.</summary>
    public IEnumerable<string> Hosts =>
        Ingress.Spec.Rules.Select(rule => rule.Host ?? "").Concat(Settings.ServerAliases);

    /// <summary>Returns whether the Ingress has exactly this host, and a path that leads to the Service.</summary>
    public bool Serves(string? host, ObjectKey service) => Key.Namespace == service.Namespace && Hosts.Contains(host)
        && Ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? [])
            .Any(path => path.Backend?.Service?.Name == service.Name);
}
