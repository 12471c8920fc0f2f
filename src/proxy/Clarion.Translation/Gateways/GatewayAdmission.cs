using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;

namespace Clarion.Translation.Gateways;

/// <summary>
/// Decides which Gateways and ListenerSets fit into the budgets of their namespaces, oldest first. It removes the
/// listeners of the others, so that no later step allocates a port or parses a certificate for them.
/// </summary>
public sealed class GatewayAdmission
{
    /// <summary>The limit for the guard listeners of one namespace's rejected ListenerSets.</summary>
    private const int MaxGuardListeners = 1_000;

    private readonly GatewayObjects objects;
    private readonly Dictionary<ObjectKey, Gateway> gateways;
    private readonly Dictionary<(string Kind, ObjectKey Key), Diagnostic> errors = [];
    private readonly Dictionary<string, int> guardCounts = new(StringComparer.Ordinal);

    /// <summary>The ports of the admitted Gateways and ListenerSets.</summary>
    private readonly HashSet<(ObjectKey Gateway, int Port, bool IsUdp)> admittedPorts = [];

    private PolicyIndex Policies => field ??= new PolicyIndex(objects);

    private GatewayAdmission(GatewayObjects objects)
    {
        this.objects = objects;
        gateways = objects.GetManagedGateways().ToDictionary(gateway => gateway.Metadata.Key);
    }

    /// <summary>Returns the objects as they are to be translated. A second call changes nothing.</summary>
    public static GatewayObjects Apply(GatewayObjects objects)
    {
        ArgumentNullException.ThrowIfNull(objects);
        if (objects.BudgetErrors is not null)
            return objects;

        objects = objects with
        {
            Grants = new GrantIndex(objects.ReferenceGrants),
            ListenerSetsByParent = objects.ListenerSets.ToLookup(set => set.GetParentKey()),
        };
        var admission = new GatewayAdmission(objects);
        admission.FindErrors();
        List<ListenerSet> sets =
        [
            .. objects.ListenerSets.OrderBy(set => set.Metadata.CreationTimestamp).ThenBy(set => set.Metadata.Key)
                .Select(admission.Reduce),
        ];
        return objects with
        {
            Gateways = [.. objects.Gateways.Select(admission.Reduce)],
            ListenerSets = sets,
            ListenerSetsByParent = sets.ToLookup(set => set.GetParentKey()),
            BudgetErrors = admission.errors,
        };
    }

    private void FindErrors()
    {
        var candidates =
            from gateway in gateways.Values
            from set in ListenerSetAttachment.GetListenerSets(gateway, objects)
                .Where(entry => entry.IsAllowed).Select(entry => (ListenerSet?)entry.Set).Prepend(null)
            let metadata = set?.Metadata ?? gateway.Metadata
            orderby metadata.CreationTimestamp, set is not null, metadata.Key
            group (gateway, set, metadata.Key) by metadata.Key.Namespace;
        var charges = new GatewayCharges(objects);
        foreach (var ns in candidates)
        {
            var account = new BudgetAccount(ns.Key, objects.Budgets);
            foreach (var (gateway, set, key) in ns)
            {
                var kind = set is null ? "Gateway" : "ListenerSet";
                if (account.TryAdd(kind, meter => charges.Add(meter, gateway, set)) is { } error)
                {
                    errors.Add((kind, key), error);
                    continue;
                }

                foreach (var listener in set?.Spec.Listeners ?? gateway.Spec.Listeners)
                    admittedPorts.Add((gateway.Metadata.Key, listener.Port, listener.Protocol == "UDP"));
            }
        }
    }

    private Gateway Reduce(Gateway gateway)
    {
        if (!errors.ContainsKey(("Gateway", gateway.Metadata.Key)))
            return gateway;
        return gateway with
        {
            Metadata = gateway.Metadata with { Annotations = null },
            Spec = gateway.Spec with { Listeners = [], Tls = null },
        };
    }

    private ListenerSet Reduce(ListenerSet set)
    {
        if (set.GetParentKey() is not { } parent)
            return set;
        if (errors.ContainsKey(("Gateway", parent)))
            return set with { Spec = set.Spec with { Listeners = [] } };
        if (errors.ContainsKey(("ListenerSet", set.Metadata.Key)))
            return set with { Spec = set.Spec with { Listeners = CreateGuards(set, parent) } };
        return set;
    }

    /// <summary>
    /// Replaces each listener that has access controls with one that serves nothing. Otherwise its requests would
    /// reach a less specific listener on the same port of the Gateway.
    /// </summary>
    private List<Listener> CreateGuards(ListenerSet set, ObjectKey gateway)
    {
        var ns = set.Metadata.Key.Namespace;
        var protectedSections = Policies.Find("ListenerSet", set.Metadata.Key)
            .Where(entry => PolicyField.GetFallbackProtection(entry.Policy).IsClosed)
            .Select(entry => entry.Target.Section).ToList();

        // As in PolicyBinding, a policy for a missing listener protects the whole ListenerSet.
        var protectsAll = protectedSections.Except(set.Spec.Listeners.Select(listener => listener.Name)).Any();
        var guards = set.Spec.Listeners
            .Where(listener => UnenforceableControls.HasOwnControls(listener)
                || protectsAll || protectedSections.Contains(listener.Name))
            .Where(listener => admittedPorts.Contains((gateway, listener.Port, listener.Protocol == "UDP")))
            .Take(MaxGuardListeners - guardCounts.GetValueOrDefault(ns))
            .Select(listener => listener with
            {
                Tls = null,
                Filters = null,
                AllowedRoutes = new AllowedRoutes(new RouteNamespaces("None")),
            })
            .ToList();
        guardCounts[ns] = guardCounts.GetValueOrDefault(ns) + guards.Count;
        return guards;
    }
}
