using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>The conflict of the listener at a zero-based position in a ListenerSet.</summary>
internal sealed record SetConflict(int Index, Diagnostic Error);

/// <summary>Finds the listeners of a Gateway that compete for a port or a hostname.</summary>
internal static class ListenerConflicts
{
    /// <summary>Returns the conflict of a listener with one of the other listeners, or null.</summary>
    public static Diagnostic? Find(Listener listener, IEnumerable<Listener> listeners)
    {
        var onSamePort = listeners.Where(other => !ReferenceEquals(other, listener) && other.Port == listener.Port
            && (other.Protocol == "UDP") == (listener.Protocol == "UDP")).ToList();
        if (onSamePort.Find(other => GetProtocolFamily(other) != GetProtocolFamily(listener)) is { } incompatible)
        {
            return RoutingReason.ProtocolConflict.ToDiagnostic(
                $"Listeners \"{listener.Name}\" ({listener.Protocol}) and \"{incompatible.Name}\" "
                    + $"({incompatible.Protocol}) use incompatible protocols on port {listener.Port}.");
        }

        var hostname = listener.Hostname ?? "";
        var duplicate = onSamePort.Find(other =>
            string.Equals(other.Hostname ?? "", hostname, StringComparison.OrdinalIgnoreCase));
        if (duplicate is null)
            return null;

        var description = hostname.Length == 0 ? "no hostname" : $"hostname \"{hostname}\"";
        return RoutingReason.HostnameConflict.ToDiagnostic(
            $"Listeners \"{listener.Name}\" and \"{duplicate.Name}\" both use port {listener.Port} with "
                + $"{description}.");
    }

    /// <summary>Finds the conflicts in ListenerSets. The Gateway's own listeners take precedence.</summary>
    /// <param name="sets">The ListenerSets, oldest first.</param>
    public static IEnumerable<(ObjectKey Set, SetConflict Conflict)> FindInSets(
        Gateway gateway, IEnumerable<SelectedListenerSet> sets, Tenancy tenancy)
    {
        // Only the first listener on a port and the one with the same hostname can be the cause of a conflict.
        var firstOnPort = new Dictionary<(int Port, bool IsUdp), Listener>();
        var byHostname = new Dictionary<((int Port, bool IsUdp) Port, string Hostname), Listener>();
        foreach (var set in sets)
        {
            var key = set.Set.Metadata.Key;
            foreach (var (index, listener) in set.Listeners.Index())
            {
                var port = (listener.Port, listener.Protocol == "UDP");
                var hostname = listener.Hostname?.ToLowerInvariant() ?? "";
                Listener?[] rivals =
                    [firstOnPort.GetValueOrDefault(port), byHostname.GetValueOrDefault((port, hostname))];
                if (Find(listener, gateway.Spec.Listeners.Concat(rivals.OfType<Listener>())) is { } error)
                {
                    yield return (key, new SetConflict(index, error));
                }
                else if (ListenerState.IsAssigned(listener, gateway, key.Namespace, hostname, tenancy))
                {
                    firstOnPort.TryAdd(port, listener);
                    byHostname.TryAdd((port, hostname), listener);
                }
            }
        }
    }

    /// <summary>Treats HTTPS and TLS as one protocol: they can share a port because SNI selects the listener.</summary>
    private static string GetProtocolFamily(Listener listener) =>
        listener.Protocol == "HTTPS" ? "TLS" : listener.Protocol;
}
