using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Gateways;

/// <summary>Finds the settings of Gateways and listeners that have no effect.</summary>
internal static class IgnoredGatewayFields
{
    /// <param name="listeners">The listeners of the Gateway and of its ListenerSets.</param>
    /// <param name="assigned">The addresses that the Gateway has.</param>
    public static IEnumerable<Diagnostic> Find(
        Gateway gateway, IReadOnlyList<Listener> listeners, IReadOnlyList<GatewayAddress> assigned)
    {
        var spec = gateway.Spec;
        foreach (var warning in IgnoredAnnotations.Find("Gateway", gateway.Metadata))
            yield return warning;
        if (spec.DefaultScope is not (null or "None"))
        {
            yield return Create(
                "defaultScope has no effect, because Clarion does not support default Gateways.",
                "Remove the field, and name the Gateway in the parentRefs of each route.");
        }

        if (NamespaceRule.Validate(spec.AllowedListeners?.Namespaces, "allowedListeners") is { } selectorWarning)
            yield return selectorWarning;
        if (assigned.Count > 0 && spec.Addresses.Count > assigned.Count)
        {
            yield return Create(
                $"spec.addresses has {spec.Addresses.Count} entries, but the Gateway has only {assigned.Count}.",
                "Request at most one address for each IP family and routability, and give each entry a value.");
        }

        foreach (var warning in FindInFrontendTls(spec.Tls?.Frontend, listeners).Concat(FindInInfrastructure(gateway)))
            yield return warning;
    }

    /// <param name="gateway">The Gateway that serves the listener.</param>
    public static IEnumerable<Diagnostic> Find(Listener listener, Gateway gateway)
    {
        foreach (var name in (listener.Tls?.Options?.Keys ?? []).Order(StringComparer.Ordinal))
            yield return Create($"TLS option {UserText.Quote(name)} is not supported.", "Remove tls.options.");
        if (listener.Tls is { Mode: "Passthrough", CertificateRefs.Count: > 0 })
        {
            yield return Create(
                "tls.certificateRefs has no effect, because tls.mode is Passthrough.",
                "Remove the references, or use tls.mode Terminate.");
        }

        if (listener.Protocol == "TLS" && ClientValidationReader.FindValidation(gateway, listener.Port) is not null)
        {
            yield return Create(
                "The Gateway's tls.frontend validates client certificates only on HTTPS listeners.",
                "Validate clients in the backend, and exempt the port with an empty entry in tls.frontend.perPort.");
        }

        if (NamespaceRule.Validate(listener.AllowedRoutes?.Namespaces, "allowedRoutes") is { } selectorWarning)
            yield return selectorWarning;
    }

    private static IEnumerable<Diagnostic> FindInFrontendTls(FrontendTls? frontend, IReadOnlyList<Listener> listeners)
    {
        var httpsPorts = listeners.Where(listener => listener.Protocol == "HTTPS")
            .Select(listener => listener.Port).ToHashSet();
        if (frontend?.Default?.Validation is not null && httpsPorts.Count == 0)
        {
            yield return Create(
                "tls.frontend.default has no effect, because the Gateway has no HTTPS listener.",
                "Add an HTTPS listener or remove the field.");
        }

        foreach (var entry in frontend?.PerPort ?? [])
        {
            if (entry.Tls?.Validation is not null && !httpsPorts.Contains(entry.Port))
            {
                yield return Create(
                    $"The tls.frontend.perPort entry for port {entry.Port} matches no HTTPS listener.",
                    "Correct the port or remove the entry.");
            }
        }
    }

    private static IEnumerable<Diagnostic> FindInInfrastructure(Gateway gateway)
    {
        if (gateway.Spec.Infrastructure is not { } infrastructure)
            yield break;

        var service = GatewayService.Build(gateway, []).Metadata;
        var overridden = FindOverridden("labels", infrastructure.Labels, service.Labels)
            .Concat(FindOverridden("annotations", infrastructure.Annotations, service.Annotations));
        foreach (var warning in overridden)
            yield return warning;
        foreach (var name in Annotations.GetUnknownServiceAnnotations(service))
        {
            yield return Create(
                $"Annotation {name} in infrastructure.annotations has no effect on a Service.",
                "Correct the name, or move the annotation to the Gateway's metadata.");
        }
    }

    private static IEnumerable<Diagnostic> FindOverridden(
        string field, IReadOnlyDictionary<string, string>? requested, IReadOnlyDictionary<string, string>? actual) =>
        from name in (requested?.Keys ?? []).Order(StringComparer.Ordinal)
        where actual?.GetValueOrDefault(name) != requested![name]
        select Create($"{name} in infrastructure.{field} is ignored, because Clarion sets it.", "Remove the entry.");

    private static Diagnostic Create(string detail, string remedy) =>
        RoutingReason.SettingIgnored.ToDiagnostic(detail, remedy);
}
