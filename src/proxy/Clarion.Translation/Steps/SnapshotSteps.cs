using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Caching;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Steps;

/// <summary>
/// Collects the parts of the routing snapshot. A policy, backend or certificate is a part while anything uses it.
/// </summary>
internal sealed class SnapshotSteps
{
    /// <summary>The parts to set, and null for each part to remove.</summary>
    private Dictionary<PartKey, SnapshotPart?> changes = [];

    public SnapshotSteps(
        StepCache cache, TrackedObjects objects, GatewaySteps gateways, Table<ResourceId, RouteState> routes,
        IngressSteps ingresses)
    {
        Publish(gateways.Gateways, gateway => gateway.Parts);
        Publish(routes, route => route.Part is null ? [] : [new SnapshotPart(route.PartKey, Route: route.Part)]);
        Publish(ingresses.ExposedClasses, ingressClass => [ingressClass.Part]);
        Publish(ingresses.Ingresses, ingress => ingress.Parts);
        Publish(ingresses.Hosts, host => host.Policies);
        Publish(ingresses.Hostnames, host => host.Part is { } part ? [CreatePart(part)] : []);

        var usedPolicies = cache.CreateIndex<string, PolicyPart>()
            .From(gateways.Gateways, gateway => ByName(gateway.PolicyParts))
            .From(routes, route => ByName(route.PolicyParts))
            .From(ingresses.Classes, state => ByName(state.PolicyParts))
            .From(ingresses.ExposedClasses, exposed => ByName(exposed.PolicyParts))
            .From(ingresses.Ingresses, ingress => ByName(ingress.PolicyParts));
        var policies = cache.ForEach(usedPolicies, (_, group) => group.Items.First());
        Publish(policies, policy =>
            [new SnapshotPart(new PartKey(PartKind.Policy, policy.Name), Policy: policy.Policy)]);

        var usedBackends = cache.CreateIndex<BackendId, Backend>()
            .From(policies, policy => ByName(policy.Backends))
            .From(gateways.Gateways, gateway => ByName(gateway.Backends))
            .From(routes, route => ByName(route.Backends))
            .From(ingresses.ExposedClasses, exposed => ByName(exposed.Backends))
            .From(ingresses.Ingresses, ingress => ByName(ingress.Backends))
            .From(ingresses.Hosts, host => ByName(host.Backends));
        Publish(cache.ForEach(usedBackends, (_, group) => group.Items.First().CreateParts(objects)), parts => parts);

        var usedCertificates = cache.CreateIndex<string, CertificateSource>()
            .From(gateways.Gateways, gateway => gateway.Certificates.Select(entry => (entry.Name, entry.Source)))
            .From(ingresses.Classes, state => state.DefaultCertificate is { } own ? [(state.Gateway, own.Source)] : [])
            .From(ingresses.Ingresses, ingress =>
                ingress.Certificates.Select(entry => (IngressNames.GetCertificateKey(entry.Key), entry.Value.Source)));
        var certificates = cache.ForEach(usedCertificates, (name, group) =>
        {
            var source = group.Items.First();
            var certificate = objects.TlsSecrets.Find(source)!.Certificate! with { Secret = source.Secret.ToString() };
            return new SnapshotPart(new PartKey(PartKind.Certificate, name), Certificate: certificate);
        });
        Publish(certificates, part => [part]);
    }

    /// <summary>Returns the parts that have changed since the last call. Null removes a part.</summary>
    public Dictionary<PartKey, SnapshotPart?> TakeChanges()
    {
        var taken = changes;
        changes = [];
        return taken;
    }

    private static IEnumerable<(string Name, PolicyPart Policy)> ByName(IEnumerable<PolicyPart> policies) =>
        policies.Select(policy => (policy.Name, policy));

    private static IEnumerable<(BackendId Name, Backend Backend)> ByName(IEnumerable<Backend> backends) =>
        backends.Where(backend => backend.Name is not null).Select(backend => (backend.Name!, backend));

    private static SnapshotPart CreatePart(HostPart host) =>
        new(new PartKey(PartKind.Host, $"{host.Gateway} {host.Listener.Hostname}")) { Host = host };

    /// <param name="getParts">Returns the parts of a value. No other value may have a part with the same key.</param>
    private void Publish<TKey, TValue>(Table<TKey, TValue> table, Func<TValue, IEnumerable<SnapshotPart>> getParts)
        where TKey : notnull => table.Changed += (_, before, after) =>
        {
            foreach (var part in before is null ? [] : getParts(before))
                changes[part.Key] = null;
            foreach (var part in after is null ? [] : getParts(after))
                changes[part.Key] = part;
        };
}
