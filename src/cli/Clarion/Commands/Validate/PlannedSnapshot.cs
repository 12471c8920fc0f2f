using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Ipam.Outcomes;
using Clarion.Model.Services;

namespace Clarion.Commands.Validate;

/// <summary>Derives the cluster snapshots that <c>validate</c> and <c>migrate</c> examine.</summary>
internal static class PlannedSnapshot
{
    /// <summary>
    /// Returns the snapshot that results from applying manifests. An object in the manifests replaces the existing
    /// object with the same name.
    /// </summary>
    /// <param name="manifests">
    /// Objects that passed <see cref="ManifestValidator"/>. Only Clarion's configuration objects are applied.
    /// </param>
    public static ClusterSnapshot WithManifests(this ClusterSnapshot snapshot, IReadOnlyList<ManifestObject> manifests)
    {
        ListResult<T> Replace<T>(ListResult<T> existing, ObjectKind<T> kind)
            where T : class, IObject
        {
            bool IsInClarionNamespace(ManifestObject manifest) =>
                manifest.Namespace.Length == 0 || manifest.Namespace == snapshot.Namespace;
            var manifestsOfKind = manifests.Where(manifest => IsConfigurationOfKind(manifest, kind)).ToList();
            var applied = manifestsOfKind.FindAll(IsInClarionNamespace);
            var names = applied.ConvertAll(manifest => manifest.Name);
            return existing with
            {
                InOtherNamespaces =
                [
                    .. existing.InOtherNamespaces,
                    .. manifestsOfKind.Where(manifest => !IsInClarionNamespace(manifest))
                        .Select(manifest => (kind.Kind, new ObjectKey(manifest.Namespace, manifest.Name))),
                ],
                Items =
                [
                    .. existing.Items.Where(item => !names.Contains(item.Metadata.Name)),
                    .. applied.Select(manifest => Deserialize(
                        manifest, kind,
                        existing.Items.FirstOrDefault(item => item.Metadata.Name == manifest.Name)?.Metadata
                            .CreationTimestamp ?? snapshot.Timestamp)),
                ],
            };
        }

        return snapshot with
        {
            Pools = Replace(snapshot.Pools, Kinds.IPAddressPool),
            L2Advertisements = Replace(snapshot.L2Advertisements, Kinds.L2Advertisement),
            BgpAdvertisements = Replace(snapshot.BgpAdvertisements, Kinds.BgpAdvertisement),
            BgpPeers = Replace(snapshot.BgpPeers, Kinds.BgpPeer),
            Communities = Replace(snapshot.Communities, Kinds.Community),
            BfdProfiles = Replace(snapshot.BfdProfiles, Kinds.BfdProfile),
            LegacyConfigMaps = Replace(snapshot.LegacyConfigMaps, Kinds.ConfigMap),
        };
    }

    /// <summary>
    /// Returns whether an object is Clarion configuration of the given kind. The kind name alone is not enough: other
    /// API groups use the same names, and only one ConfigMap holds the legacy configuration.
    /// </summary>
    private static bool IsConfigurationOfKind<T>(ManifestObject manifest, ObjectKind<T> kind)
        where T : class, IObject
    {
        if (kind.Kind == Kinds.ConfigMap.Kind)
            return LegacySource.FromManifest(manifest) is { HasExpectedName: true };
        return manifest.Kind == kind.Kind && CrdValidator.IsInMetalLbGroup(manifest);
    }

    /// <summary>
    /// Returns the snapshot after the controller has written its allocations to the status of each Service.
    /// </summary>
    public static ClusterSnapshot WithAllocations(
        this ClusterSnapshot snapshot, Dictionary<ServiceName, AllocationOutcome> outcomes)
    {
        var services = snapshot.Services;
        return snapshot with { Services = services with { Items = [.. services.Items.Select(Apply)] } };

        Service Apply(Service service)
        {
            var name = new ServiceName(service.Metadata.Key.Namespace, service.Metadata.Name);
            if (!outcomes.TryGetValue(name, out var outcome))
                return service;
            var ingress = Enumerable.Range(0, outcome.Addresses.Count)
                .Select(index => new LoadBalancerIngress($"{outcome.Addresses[index]}"));
            return service with
            {
                Metadata = service.Metadata with { IngressManager = null },
                Status = service.Status with { LoadBalancer = new([.. ingress]) },
            };
        }
    }

    /// <summary>Deserializes a manifest object and sets its creation timestamp.</summary>
    /// <param name="createdAt">
    /// The creation time, which matters because the older of two conflicting objects takes precedence.
    /// </param>
    private static T Deserialize<T>(ManifestObject manifest, ObjectKind<T> kind, DateTimeOffset createdAt)
        where T : class, IObject
    {
        var json = manifest.Json.DeepClone();
        json["metadata"]!["creationTimestamp"] = createdAt.UtcDateTime;
        return json.Deserialize(kind.Json)!;
    }
}
