using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Model.Services;
using Clarion.Model.Validation;

namespace Clarion.Commands.Validate;

/// <summary>Validates the annotations of other load balancers with the same parser as the controller.</summary>
internal static class ForeignAnnotationValidator
{
    public static IEnumerable<ManifestDiagnostic> Validate(
        ManifestObject manifest, Service service, ServiceRequest request) =>
        Validate(manifest, service, request, "metadata");

    /// <summary>
    /// Validates the annotations that a Gateway passes to its Service. Other resources have no findings.
    /// </summary>
    public static IEnumerable<ManifestDiagnostic> ValidateGateway(ManifestObject manifest)
    {
        if (manifest.Kind != Kinds.Gateway.Kind)
            return [];
        var infrastructure = (manifest.Json["spec"] as JsonObject)?["infrastructure"] as JsonObject;
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, node) in infrastructure?["annotations"] as JsonObject ?? [])
        {
            if (node is JsonValue value && value.TryGetValue<string>(out var text))
                annotations[name] = text;
        }

        var service = new Service { Metadata = new ObjectMeta { Name = manifest.Name, Annotations = annotations } };
        return Validate(manifest, service, ServiceParser.Parse(service), "spec.infrastructure");
    }

    /// <param name="parent">The path of the field that contains the annotations.</param>
    private static IEnumerable<ManifestDiagnostic> Validate(
        ManifestObject manifest, Service service, ServiceRequest request, string parent)
    {
        var annotations = service.Metadata.Annotations;
        if (request.ForeignRequest is { } foreign)
        {
            var field = $"{parent}.annotations[{foreign.Annotation}]";
            if (foreign.Error is { } error)
            {
                var isOverridden = !request.RequestedAddresses.IsEmpty || request.RequestedPool is not null;
                var severity = isOverridden ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error;
                yield return manifest.Locate(error with { Field = field, Severity = severity });
            }

            foreach (var address in foreign.Addresses.Except(request.RequestedAddresses)
                .Where(address => ForeignRequest.RequestsFamily(request, address.Family)))
            {
                yield return manifest.CreateWarning(field, ValidationReason.SettingIgnored,
                    $"\"{address}\" has no effect, because {Annotations.LoadBalancerIPs.Name} and spec.loadBalancerIP "
                    + "take precedence",
                    "Remove one of the requests.");
            }
        }

        foreach (var warning in ForeignAnnotationParser.FindIneffective(request, annotations))
        {
            var field = parent + warning.Field["metadata".Length..];
            yield return manifest.Locate(warning with { Field = field });
        }

        foreach (var name in (annotations?.Keys ?? []).Order(StringComparer.Ordinal))
        {
            if (ForeignAnnotations.FindProduct(name) is { } product && !ForeignAnnotations.IsSupported(name))
            {
                yield return manifest.CreateWarning($"{parent}.annotations[{name}]", ValidationReason.SettingIgnored,
                    $"the annotation configures {product} and has no effect in Clarion", "Remove it.");
            }
        }
    }
}
