using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;

namespace Clarion.Translation.Limits;

/// <summary>
/// Decides which objects fit into the <see cref="NamespaceLimits"/>, before any of them is translated. Gateways and
/// ListenerSets come first, then policies, and then routes and Ingresses, each from the oldest to the newest.
/// </summary>
/// <remarks>
/// A rejected Gateway or ListenerSet loses its listeners, so that no later step allocates a port or parses a
/// certificate for them.
/// </remarks>
public sealed class Admission
{
    /// <summary>The limit for the guard listeners of one namespace's rejected ListenerSets.</summary>
    private const int MaxGuardListeners = 1_000;

    private readonly GatewayObjects objects;
    private readonly Dictionary<RouteId, Rejection> rejections = [];
    private readonly Dictionary<string, int> guardCounts = new(StringComparer.Ordinal);

    /// <summary>The ports of the admitted Gateways and ListenerSets.</summary>
    private readonly HashSet<(ObjectKey Gateway, int Port, bool IsUdp)> admittedPorts = [];

    private PolicyIndex Policies => field ??= new PolicyIndex(objects);

    private Admission(GatewayObjects input)
    {
        objects = input with
        {
            Grants = new GrantIndex(input.ReferenceGrants),
            ListenerSetsByParent = input.ListenerSets.ToLookup(set => set.GetParentKey()),
            Rejections = rejections,
            Usage = [],
        };
    }

    /// <summary>Returns the objects as they are to be translated. A second call changes nothing.</summary>
    public static GatewayObjects Apply(GatewayObjects objects)
    {
        ArgumentNullException.ThrowIfNull(objects);
        return objects.Rejections is null ? new Admission(objects).AdmitAll() : objects;
    }

    private static IEnumerable<T> SortByAge<T>(IEnumerable<T> items)
        where T : IObject => items.OrderBy(item => item.Metadata.CreationTimestamp).ThenBy(item => item.Metadata.Key);

    private GatewayObjects AdmitAll()
    {
        AdmitListeners();
        foreach (var policy in SortByAge(objects.TrafficPolicies))
            Admit(Kinds.TrafficPolicy.Kind, policy.Metadata.Key, ObjectSizes.Measure(policy, objects));
        foreach (var policy in SortByAge(objects.BackendTlsPolicies))
            Admit(Kinds.BackendTlsPolicy.Kind, policy.Metadata.Key, ObjectSizes.Measure(policy, objects));

        var sets = SortByAge(objects.ListenerSets).Select(Reduce).ToList();
        var reduced = objects with
        {
            Gateways = [.. objects.Gateways.Select(Reduce)],
            ListenerSets = sets,
            ListenerSetsByParent = sets.ToLookup(set => set.GetParentKey()),
        };
        foreach (var (id, rejection) in new RouteAdmission(reduced).FindRejections())
            rejections.Add(id, rejection);
        return reduced;
    }

    private void AdmitListeners()
    {
        var candidates =
            from gateway in objects.GetManagedGateways()
            from set in ListenerSetAttachment.GetListenerSets(gateway, objects)
                .Where(entry => entry.IsAllowed).Select(entry => (ListenerSet?)entry.Set).Prepend(null)
            let metadata = set?.Metadata ?? gateway.Metadata
            orderby metadata.CreationTimestamp, set is not null, metadata.Key
            select (gateway, set, metadata.Key);
        foreach (var (gateway, set, key) in candidates)
        {
            var kind = set is null ? "Gateway" : "ListenerSet";
            Admit(kind, key, ObjectSizes.MeasureListeners(gateway, set, objects));
            foreach (var listener in IsRejected(kind, key) ? [] : set?.Spec.Listeners ?? gateway.Spec.Listeners)
                admittedPorts.Add((gateway.Metadata.Key, listener.Port, listener.Protocol == "UDP"));
        }
    }

    private void Admit(string kind, ObjectKey key, ObjectSize size)
    {
        if (objects.GetUsage(key.Namespace).TryAdd(kind, size) is { } error)
            rejections.Add(new RouteId(kind, key), new Rejection(error));
    }

    private bool IsRejected(string kind, ObjectKey key) => objects.FindRejection(kind, key) is not null;

    private Gateway Reduce(Gateway gateway)
    {
        if (!IsRejected("Gateway", gateway.Metadata.Key))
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
        if (IsRejected("Gateway", parent))
            return set with { Spec = set.Spec with { Listeners = [] } };
        if (IsRejected("ListenerSet", set.Metadata.Key))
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
