using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>
/// The unit in which controllers send configuration to proxies. Exactly one value is set, as the key's kind indicates.
/// </summary>
/// <param name="Ports">A Gateway's ports. Their listeners contain no rules, because routes are separate parts.</param>
public sealed record SnapshotPart(
    PartKey Key,
    IReadOnlyList<GatewayPort>? Ports = null,
    RoutePart? Route = null,
    IReadOnlyList<string>? Endpoints = null,
    BackendTlsSettings? BackendTls = null,
    TlsCertificate? Certificate = null,
    ProxyPolicy? Policy = null)
{
    /// <summary>The listener for one host of an IngressClass.</summary>
    public HostPart? Host { get; init; }

    /// <summary>The part as it was received if this part is its <see cref="PartGuard"/>. Otherwise null.</summary>
    internal UnreadablePart? Unreadable { get; init; }

    /// <summary>
    /// Splits a snapshot that was not translated from Gateway API objects, such as the fixed configuration of the lab.
    /// The rules of each listener become one route.
    /// </summary>
    public static IEnumerable<SnapshotPart> Split(RoutingSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        foreach (var ports in snapshot.Ports.GroupBy(port => port.Gateway))
            yield return new SnapshotPart(new PartKey(PartKind.Gateway, ports.Key), [.. ports.Select(RemoveRules)]);
        foreach (var port in snapshot.Ports)
        {
            foreach (var listener in port.Listeners)
            {
                var id = new ListenerId(port.Gateway, port.Port, listener.Name);
                yield return new SnapshotPart(
                    new PartKey(PartKind.Route, $"{id.Gateway}:{id.Port}/{id.Name}"),
                    Route: new RoutePart(null, [id], listener.Rules, listener.Streams ?? []));
            }
        }

        foreach (var (name, endpoints) in snapshot.Endpoints)
            yield return new SnapshotPart(new PartKey(PartKind.Endpoints, name), Endpoints: endpoints);
        foreach (var (name, tls) in snapshot.BackendTls)
            yield return new SnapshotPart(new PartKey(PartKind.BackendTls, name), BackendTls: tls);
        foreach (var (name, certificate) in snapshot.Certificates)
            yield return new SnapshotPart(new PartKey(PartKind.Certificate, name), Certificate: certificate);
        foreach (var (name, policy) in snapshot.Policies)
            yield return new SnapshotPart(new PartKey(PartKind.Policy, name), Policy: policy);
    }

    private static GatewayPort RemoveRules(GatewayPort port) =>
        port with { Listeners = [.. port.Listeners.Select(listener => listener.WithRules([], []))] };
}

/// <summary>A part that this version of the proxy does not understand.</summary>
/// <param name="Path">The JSONPath of the first error.</param>
internal sealed record UnreadablePart(JsonElement Json, string Path, string Error);

/// <summary>The kinds of <see cref="SnapshotPart"/>.</summary>
/// <remarks>
/// A part of a new kind must take effect through a new field in the rules, listeners or ports that it applies to. An
/// older proxy then rejects their traffic, which it could not identify from the part alone.
/// </remarks>
public enum PartKind
{
    Gateway,
    Route,
    Endpoints,
    BackendTls,
    Certificate,
    Policy,
    Host,
}

/// <summary>Identifies a part of a snapshot.</summary>
/// <param name="Name">
/// NAMESPACE/NAME for a Gateway, NAMESPACE/NAME (KIND) for a route, and otherwise the key in the corresponding
/// dictionary of <see cref="RoutingSnapshot"/>.
/// </param>
public readonly record struct PartKey(PartKind Kind, string Name);

/// <summary>The rules of one route. They are sent once, however many listeners and hostnames use them.</summary>
/// <param name="CreatedAt">The route's creation time. The oldest route wins if two rules match equally.</param>
/// <param name="Listeners">The listeners to which the route is attached.</param>
public sealed record RoutePart(
    DateTimeOffset? CreatedAt,
    IReadOnlyList<ListenerId> Listeners,
    IReadOnlyList<HttpRule> Rules,
    IReadOnlyList<StreamRule> Streams);

/// <summary>
/// An entry of <see cref="GatewayPort.Hosts"/>, including its rules.
/// </summary>
/// <param name="Gateway">The value of <see cref="GatewayPort.Gateway"/>.</param>
public sealed record HostPart(string Gateway, GatewayListener Listener)
{
    /// <summary>The listener for the TLS port, or null if both ports use <see cref="Listener"/>.</summary>
    public GatewayListener? TlsListener { get; init; }
}

/// <summary>A delta that turns one snapshot into another.</summary>
/// <param name="From">
/// The version that the delta applies to, or null if the change contains a complete snapshot.
/// </param>
/// <param name="To">The resulting version.</param>
/// <param name="Parts">The parts that were added or replaced.</param>
/// <param name="Removed">The keys of the parts that were removed.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record SnapshotChange(
    string? From,
    string To,
    [property: JsonConverter(typeof(PartListConverter))] IReadOnlyList<SnapshotPart> Parts,
    IReadOnlyList<PartKey> Removed) : IJsonOnDeserialized
{
    void IJsonOnDeserialized.OnDeserialized()
    {
        if (To is null || Parts is null || Removed is null)
            throw new JsonException("A snapshot message needs the fields to, parts and removed.");
    }
}
