using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Translation.Ingresses;

namespace Clarion.GatewayController.Ingresses;

/// <summary>
/// Computes the patches that publish the IPs of each class in the status of its Ingresses, and that remove those IPs
/// from an Ingress that leaves the class. The addresses of other controllers are never removed from such an Ingress.
/// </summary>
/// <remarks>An instance belongs to one leadership term.</remarks>
internal sealed class IngressStatusReconciler(KubernetesClient client, Informer<Ingress> informer) : IDisposable
{
    private readonly PendingObjects<Ingress> pending = new(informer);

    /// <summary>
    /// Clarion's IPs that may be in the status of each Ingress. There is at most one entry per Ingress.
    /// </summary>
    private readonly Dictionary<ObjectKey, string[]> published = [];

    private IngressResults? previous;

    public void Dispose() => pending.Dispose();

    public List<ApiWrite> GetWrites(IngressResults desired)
    {
        if (previous is null)
            AdoptFormerIngresses(desired, informer.Store);
        var changed = desired.Served.GetChangedKeys(previous?.Served ?? []);

        // The addresses of a class are in the status of all its Ingresses.
        var hasChangedClass = !ReferenceEquals(desired.Classes, previous?.Classes);
        previous = desired;
        return pending.GetWrites(hasChangedClass ? changed.Concat(desired.Served.Keys) : changed, (key, ingress) =>
        {
            if (ingress is not null)
                return FindNewEntries(ingress, desired) is { } entries ? CreatePatch(ingress, entries) : null;
            published.Remove(key);
            return null;
        });
    }

    private static IReadOnlyList<LoadBalancerIngress> GetEntries(Ingress ingress) =>
        ingress.Status.LoadBalancer.Ingress ?? [];

    /// <summary>Finds the Ingresses that left their class or lost their hosts while there was no leader.</summary>
    private void AdoptFormerIngresses(IngressResults desired, Store<Ingress> store)
    {
        var addresses = desired.Classes.Values.SelectMany(result => result.OwnAddresses).ToArray();
        foreach (var ingress in store.Objects)
        {
            if (desired.Served.GetValueOrDefault(ingress.Metadata.Key) is null or { IsRejected: true })
                published[ingress.Metadata.Key] = addresses;
        }
    }

    /// <summary>Returns the entries that the status must have, or null if the status needs no change.</summary>
    private List<LoadBalancerIngress>? FindNewEntries(Ingress ingress, IngressResults desired)
    {
        var key = ingress.Metadata.Key;
        var existing = GetEntries(ingress);
        var ownIPs = (published.GetValueOrDefault(key) ?? []).Where(ip => existing.Any(entry => entry.Ip == ip))
            .ToList();

        // Without an IP, Clarion has nothing better to offer than the address of the previous controller.
        if (desired.Served.GetValueOrDefault(key) is { WritesStatus: true, IsRejected: false } result
            && desired.Classes[result.ClassName].StatusEntries.ToList() is { Count: > 0 } entries)
        {
            published[key] = [.. desired.Classes[result.ClassName].OwnAddresses.Union(ownIPs)];
            return entries.SequenceEqual(existing) ? null : entries;
        }

        if (ownIPs.Count > 0)
            return [.. existing.Where(entry => entry.Ip is null || !ownIPs.Contains(entry.Ip))];
        published.Remove(key);
        return null;
    }

    private ApiWrite CreatePatch(Ingress ingress, List<LoadBalancerIngress> entries)
    {
        var status = new IngressStatus { LoadBalancer = new LoadBalancerStatus(entries) };
        var patch = Patch.Merge(new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = ingress.Metadata.ResourceVersion },
            ["status"] = JsonSerializer.SerializeToNode(status, RoutingApiJson.Default.IngressStatus),
        });
        return ApiWrite.Patch(client, Kinds.Ingress, ingress, patch with { Subresource = "status" });
    }
}
