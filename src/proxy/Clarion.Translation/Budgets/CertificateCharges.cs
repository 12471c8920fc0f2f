using System.Runtime.CompilerServices;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Budgets;

/// <summary>Computes the charges for certificates from their text, before any of them is parsed.</summary>
internal static class CertificateCharges
{
    private static readonly ConditionalWeakTable<string, StrongBox<int>> CountsByBundle = [];

    /// <param name="owner">The kind and namespace of the object that contains the reference.</param>
    public static IEnumerable<Charge> ForSecret(
        (string Kind, string Namespace) owner, SecretObjectReference reference, GatewayObjects objects)
    {
        // Without a grant, the Secret is not used, and its size must not appear in a message.
        var key = new ObjectKey(reference.Namespace ?? owner.Namespace, reference.Name);
        if (ReferenceGrantValidator.Validate(objects, owner, "Secret", key) is not null)
            return [];
        var name = $"Secret {key}";
        return
        [
            new Charge(Budget.Certificates, 1, name),
            new Charge(Budget.ConfigBytes, objects.GetTlsSecretSize(key), name),
        ];
    }

    /// <summary>Returns the charges for one use of a CA bundle. Each use has a copy of the bundle.</summary>
    /// <param name="owner">The kind and namespace of the object that contains the reference.</param>
    public static IEnumerable<Charge> ForCaBundle(
        (string Kind, string Namespace) owner, CaCertificateReference reference, GatewayObjects objects)
    {
        if (GatewayObjects.GetCaCertificateKey(reference, owner.Namespace) is not { } key
            || objects.FindCaBundleText(key) is not { } text)
            return [];
        if (key.Namespace.Length > 0
            && ReferenceGrantValidator.Validate(objects, owner, "ConfigMap", key) is not null)
            return [];
        var count = CountsByBundle.GetValue(text, pem => new StrongBox<int>(pem.AsSpan().Count("-----BEGIN")));
        return
        [
            new Charge(Budget.Certificates, count.Value, $"CA bundle {key}"),
            new Charge(Budget.ConfigBytes, text.Length),
        ];
    }
}
