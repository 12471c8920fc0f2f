using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>
/// Supplies a cluster's Secrets to the translator, whose messages never quote their content. Secrets in files are
/// usually encrypted or placeholders, so they are assumed to be valid.
/// </summary>
internal sealed class IngressSecrets(MigrationContext context)
{
    private readonly ILookup<ObjectKey, Secret> secrets = IngressSimulation.ReadAll(context, Kinds.Secret)
        .Where(_ => context.Input.IsCluster).ToLookup(secret => secret.Metadata.Key);

    private readonly Dictionary<ObjectKey, TlsCertificate?> certificates = [];

    public static SourceResource Resource { get; } = new("", "Secret", "secrets", "v1");

    /// <summary>Returns whether a Secret was read, or is known not to exist.</summary>
    public bool IsChecked(ObjectKey key) =>
        Exists(key) || context.Input.AbsentReferences.Contains(Resource.WithKey(key));

    public bool Exists(ObjectKey key) => secrets.Contains(key);

    public ObjectContent FindContent(ObjectKey key)
    {
        if (!IsChecked(key))
            return ObjectContent.Unknown;
        return secrets[key].Select(ObjectContent.FromSecret).FirstOrDefault(ObjectContent.NotFound);
    }

    /// <summary>Returns the usable certificate of a Secret of any type, or a placeholder if it is unread.</summary>
    public TlsCertificate? FindCertificate(ObjectKey key)
    {
        if (!IsChecked(key))
            return new TlsCertificate("", "");
        if (!certificates.TryGetValue(key, out var certificate))
        {
            certificate = ParseCertificate(FindContent(key));
            certificates.Add(key, certificate);
        }

        return certificate;
    }

    /// <summary>Parses a key pair without its validity period, which a migration does not change.</summary>
    public TlsCertificate? ParseCertificate(ObjectContent content)
    {
        var certificate = context.Input.ParseCertificate(
            content.Entries?.GetValueOrDefault("tls.crt") ?? "", content.Entries?.GetValueOrDefault("tls.key") ?? "");
        return certificate is null ? null : certificate with { Validity = null };
    }
}
