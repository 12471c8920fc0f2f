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

    /// <summary>Returns a placeholder unless the Secret is missing or lacks a key. Ingresses accept any type.</summary>
    public TlsCertificate? FindCertificate(ObjectKey key) =>
        !IsChecked(key) || HasKeyPair(FindContent(key)) ? new TlsCertificate("", "") : null;

    private static bool HasKeyPair(ObjectContent content) =>
        content.Entries?.GetValueOrDefault("tls.crt") is { Length: > 0 }
        && content.Entries.GetValueOrDefault("tls.key") is { Length: > 0 };
}
