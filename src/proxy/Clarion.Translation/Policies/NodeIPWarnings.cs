using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies;

/// <summary>
/// Adds a warning to the policies whose source ranges apply to a Gateway with <c>externalTrafficPolicy: Cluster</c>,
/// where the nodes replace the client's IP with their own.
/// </summary>
internal sealed class NodeIPWarnings
{
    /// <summary>The key of the affected Gateway, for each such Gateway and each of its ListenerSets.</summary>
    private readonly Dictionary<(string Kind, ObjectKey Key), ObjectKey> gatewaysByParent = [];

    /// <summary>A class can have any number of Gateways, so its default policy names only the first.</summary>
    private readonly HashSet<TargetPolicies> warnedClassDefaults = [];

    /// <summary>Records an affected Gateway. Add all Gateways before the first route.</summary>
    public void AddGateway(
        ObjectKey gateway, TargetPolicies classDefault, TargetPolicies own,
        IReadOnlyDictionary<ObjectKey, TargetPolicies> listenerSets)
    {
        if (warnedClassDefaults.Add(classDefault))
            Warn(classDefault, gateway);
        gatewaysByParent[("Gateway", gateway)] = gateway;
        Warn(own, gateway);
        foreach (var (key, policies) in listenerSets)
        {
            gatewaysByParent[("ListenerSet", key)] = gateway;
            Warn(policies, gateway);
        }
    }

    /// <summary>Adds the warning for the first affected parent of a route, if there is one.</summary>
    public void AddRoute(IRoute route, TargetPolicies policies)
    {
        foreach (var parent in route.ParentRefs.Where(entry => entry.Group is null or Kinds.GatewayGroup))
        {
            var key = new ObjectKey(parent.Namespace ?? route.Metadata.Key.Namespace, parent.Name);
            if (gatewaysByParent.TryGetValue((parent.Kind ?? "Gateway", key), out var gateway))
            {
                Warn(policies, gateway);
                return;
            }
        }
    }

    private static void Warn(TargetPolicies policies, ObjectKey gateway)
    {
        foreach (var binding in policies.All.Where(entry =>
            entry is { Errors: [], Policy.Spec.SourceRanges: { } }))
        {
            binding.Warnings.Add(RoutingReason.SettingIgnored.ToDiagnostic(
                $"spec.sourceRanges may check the IP of a node instead of the client, because Gateway {gateway} has "
                    + "externalTrafficPolicy Cluster.",
                "Set spec.service.externalTrafficPolicy to Local in the Gateway's TrafficPolicy."));
        }
    }
}
