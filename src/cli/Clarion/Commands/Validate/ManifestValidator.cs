using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Model.Validation;

namespace Clarion.Commands.Validate;

/// <summary>
/// Validates manifests as the API server and the components would. It checks the CRD schemas, then parses the objects
/// with the components' configuration model (Clarion.Model), and then checks the references between objects.
/// </summary>
/// <param name="clarionNamespace">The namespace from which Clarion reads its configuration.</param>
internal sealed class ManifestValidator(string clarionNamespace)
{
    private readonly List<ManifestDiagnostic> findings = [];

    /// <summary>The TrafficPolicies that the API server would reject. <see cref="Validate"/> finds them.</summary>
    public HashSet<ManifestObject> RejectedPolicies { get; } = [];

    /// <summary>Validates the objects as one configuration and returns the findings in no particular order.</summary>
    public IReadOnlyList<ManifestDiagnostic> Validate(IReadOnlyList<ManifestObject> objects)
    {
        var configurationObjects = objects.Where(CrdValidator.IsInMetalLbGroup).ToList();
        var validObjects = configurationObjects.Where(ValidateSchema).ToList();
        findings.AddRange(FindDuplicates(configurationObjects));
        foreach (var policy in objects.Where(CrdValidator.IsTrafficPolicy))
            ValidatePolicySchema(policy);
        var legacySources = objects.Select(LegacySource.FromManifest).OfType<LegacySource>().ToList();
        var legacyManifests = legacySources.Where(source => source.HasExpectedName).Select(source => source.Source);
        findings.AddRange(
            configurationObjects.Concat(legacyManifests).Where(IsInOtherNamespace).Select(CreateNamespaceWarning));
        ValidateConfiguration(validObjects, legacySources);
        foreach (var service in objects.Where(manifest => manifest is { Kind: "Service", ApiVersion: "v1" }))
            ValidateService(service);
        findings.AddRange(objects.Where(manifest => manifest.Kind == Kinds.FrrConfiguration.Kind).Select(
            manifest => manifest.CreateWarning("spec", ValidationReason.SettingIgnored,
                "Clarion ignores FRRConfigurations and does not install received routes",
                "See https://clarion-lb.dev/guides/migrate-from-metallb/.")));
        findings.AddRange(objects.SelectMany(ForeignAnnotationValidator.ValidateGateway));
        var secrets = objects.Where(manifest => manifest is { Kind: "Secret", ApiVersion: "v1" }).ToList();
        findings.AddRange(secrets.SelectMany(TlsSecretValidator.Validate));
        findings.AddRange(ReferenceValidator.Validate([.. validObjects, .. secrets]));
        return [.. findings.Where(
            finding => !finding.IsFromCelRule || !findings.Any(other => Supersedes(other, finding)))];
    }

    /// <summary>Returns whether <see cref="Validate"/> checks an object.</summary>
    public static bool Checks(ManifestObject manifest) => CrdValidator.IsInMetalLbGroup(manifest)
        || CrdValidator.IsTrafficPolicy(manifest)
        || manifest is { Kind: "Service", ApiVersion: "v1" }
        || manifest.Kind == Kinds.FrrConfiguration.Kind
        || LegacySource.FromManifest(manifest) is { HasExpectedName: true };

    /// <summary>
    /// Records the schema findings of an object and returns whether the object can be parsed further. CEL rule
    /// violations do not prevent parsing.
    /// </summary>
    private bool ValidateSchema(ManifestObject manifest)
    {
        var schemaFindings = CrdValidator.Validate(manifest).ToList();
        findings.AddRange(schemaFindings);
        return !schemaFindings.Any(finding => finding.Diagnostic.IsError && !finding.IsFromCelRule);
    }

    private void ValidatePolicySchema(ManifestObject policy)
    {
        var schemaFindings = CrdValidator.Validate(policy).ToList();
        findings.AddRange(schemaFindings);
        if (schemaFindings.Exists(finding => finding.Diagnostic.IsError))
            RejectedPolicies.Add(policy);
    }

    /// <summary>
    /// Returns whether a finding replaces a CEL rule violation. A non-CEL error at the same location does.
    /// </summary>
    private static bool Supersedes(ManifestDiagnostic candidate, ManifestDiagnostic ruleViolation) =>
        !candidate.IsFromCelRule && candidate.Diagnostic.IsError && candidate.File == ruleViolation.File
        && candidate.Line == ruleViolation.Line
        && candidate.Diagnostic.Field == ruleViolation.Diagnostic.Field;

    private bool IsInOtherNamespace(ManifestObject manifest) =>
        manifest.Namespace.Length > 0 && manifest.Namespace != clarionNamespace;

    private ManifestDiagnostic CreateNamespaceWarning(ManifestObject manifest) => manifest.CreateWarning(
        "metadata.namespace", ValidationReason.NamespaceNotWatched,
        $"Clarion ignores configuration in namespace \"{manifest.Namespace}\"",
        $"Use \"{clarionNamespace}\", or pass --clarion-namespace if Clarion is installed in another namespace.");

    private static IEnumerable<ManifestDiagnostic> FindDuplicates(IEnumerable<ManifestObject> objects) =>
        from manifest in objects
        where manifest.Name.Length > 0
        group manifest by (manifest.Kind, manifest.Namespace, manifest.Name) into sameName
        let first = sameName.First()
        from duplicate in sameName.Skip(1)
        select duplicate.CreateError("metadata.name", ValidationReason.Duplicate,
            $"{duplicate.Title} is already defined in {first.File} line "
                + $"{first.Lines.GetLine(first.GetDocumentPath(""))} and would be overwritten",
            "Choose another name.");

    /// <summary>
    /// Passes the objects to the same <see cref="ConfigurationTracker"/> that the components use, and records its
    /// errors and warnings.
    /// </summary>
    private void ValidateConfiguration(List<ManifestObject> validObjects, List<LegacySource> legacySources)
    {
        var effectiveObjects = validObjects.Where(manifest => !IsInOtherNamespace(manifest)).ToList();
        var legacy = legacySources.Find(source => source.HasExpectedName && !IsInOtherNamespace(source.Source));
        var configuration = new ConfigurationTracker().Update(new ConfigurationInput()
        {
            Pools = DeserializeAll(effectiveObjects, Kinds.IPAddressPool),
            L2Advertisements = DeserializeAll(effectiveObjects, Kinds.L2Advertisement),
            BgpAdvertisements = DeserializeAll(effectiveObjects, Kinds.BgpAdvertisement),
            // This includes BGPPeers of the older API version, which has the same fields.
            BgpPeers = DeserializeAll(effectiveObjects, Kinds.BgpPeer),
            Communities = DeserializeAll(effectiveObjects, Kinds.Community),
            BfdProfiles = DeserializeAll(effectiveObjects, Kinds.BfdProfile),
            Legacy = legacy?.Document,
        });
        // Skip unknown references, because the referenced objects may exist in the cluster.
        findings.AddRange(configuration.Errors.Concat(configuration.Warnings)
            .Where(diagnostic => diagnostic.Code != nameof(ValidationReason.UnknownReference))
            .Select(diagnostic => Locate(diagnostic, effectiveObjects, legacy)));
    }

    private void ValidateService(ManifestObject manifest)
    {
        if (Deserialize(manifest, Kinds.Service) is not { Spec.Type: "LoadBalancer" } service)
            return;
        var request = ServiceParser.Parse(service);
        if (request.Error is { } error)
            findings.Add(manifest.Locate(error));
        findings.AddRange(ForeignAnnotationValidator.Validate(manifest, service, request));
        if (request.Warning is { } warning)
            findings.Add(manifest.Locate(warning));
        findings.AddRange(
            Annotations.GetUnknownServiceAnnotations(service.Metadata).Select(name => manifest.CreateWarning(
            $"metadata.annotations[{name}]", ValidationReason.SettingIgnored,
            $"unknown annotation \"{name}\" has no effect",
                "Use metallb.io/address-pool, metallb.io/loadBalancerIPs, metallb.io/allow-shared-ip or "
                    + "clarion-lb.dev/weight.")));
    }

    private static ManifestDiagnostic Locate(
        Diagnostic diagnostic, List<ManifestObject> effectiveObjects, LegacySource? legacy)
    {
        var subject = diagnostic.Subject;
        if (subject.Kind == "ConfigMap")
            return legacy!.Locate(diagnostic);
        return effectiveObjects.First(other => other.Kind == subject.Kind && other.Name == subject.Name)
            .Locate(diagnostic);
    }

    private ImmutableArray<T> DeserializeAll<T>(List<ManifestObject> objects, ObjectKind<T> kind)
        where T : class, IObject =>
    [
        .. objects.Where(manifest => manifest.Kind == kind.Kind).DistinctBy(manifest => manifest.Name)
            .Select(manifest => Deserialize(manifest, kind)).OfType<T>(),
    ];

    private T? Deserialize<T>(ManifestObject manifest, ObjectKind<T> kind)
        where T : class, IObject
    {
        try
        {
            return manifest.Json.Deserialize(kind.Json);
        }
        catch (JsonException exception)
        {
            var field = (exception.Path ?? "").TrimStart('$').TrimStart('.');
            findings.Add(
                manifest.CreateError(field, ValidationReason.Malformed, "the value does not match the field's type"));
            return null;
        }
    }
}
