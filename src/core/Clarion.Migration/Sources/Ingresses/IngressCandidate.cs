using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Model.Ingresses;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>A valid Ingress of the input, with its report and its parsed annotations.</summary>
internal sealed record IngressCandidate(ObjectReport Report, Ingress Ingress, NginxSettings Settings)
{
    public ObjectKey Key => Ingress.Metadata.Key;

    public bool NamesClass => Ingress.Spec.IngressClassName is not null
        || Report.Input.Annotations.ContainsKey(IngressClassSelector.LegacyAnnotation);

    /// <summary>The Secrets that the Ingress references.</summary>
    public IEnumerable<ObjectKey> Secrets =>
        new[] { Settings.BasicAuth?.Secret, Settings.ClientValidation?.Secret, Settings.Backend.Tls?.Secret }
            .OfType<ObjectKey>()
            .Union(Ingress.Spec.Tls.Select(entry => new ObjectKey(Key.Namespace, entry.SecretName ?? "")))
            .Where(secret => secret.Name.Length > 0);
}
