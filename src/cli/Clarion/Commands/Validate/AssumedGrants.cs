using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;

namespace Clarion.Commands.Validate;

/// <summary>
/// Creates the ReferenceGrants that the files lack. The cluster may have them, and the translator does not check a
/// reference any further without its grant.
/// </summary>
internal static class AssumedGrants
{
    private static readonly string[] TargetKinds = ["Service", "Secret", "ConfigMap"];

    /// <summary>Returns whether a ReferenceGrant would resolve a diagnostic.</summary>
    public static bool IsMissing(Diagnostic diagnostic) => diagnostic.Related.Kind == Kinds.ReferenceGrant.Kind;

    /// <param name="group">The API group of the diagnostic's subject.</param>
    /// <param name="diagnostic">A diagnostic for which <see cref="IsMissing"/> is true.</param>
    public static ReferenceGrant Create(string group, Diagnostic diagnostic) => new()
    {
        Metadata = new ObjectMeta { Namespace = diagnostic.Related.Namespace, Name = "(assumed)" },
        Spec = new ReferenceGrantSpec
        {
            From = [new ReferenceGrantFrom(group, diagnostic.Subject.Kind, diagnostic.Subject.Namespace)],
            To = [.. TargetKinds.Select(kind => new ReferenceGrantTo("", kind))],
        },
    };
}
