using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>
/// Creates the replacement for a part that <see cref="StrictJson"/> cannot read. Any unknown setting could be an access
/// control, so the smallest rule, listener, port or part that contains it rejects its traffic. Rules and listeners keep
/// the fields that select their traffic, which would otherwise fall through to a public rule.
/// </summary>
internal static class PartGuard
{
    /// <summary>The policy of guarded rules and listeners. No snapshot contains it, so it denies everything.</summary>
    public const string Policy = "(unreadable)";

    /// <summary>Every handshake fails with these settings. Without any, the proxy would use cleartext.</summary>
    private static readonly BackendTlsSettings TrustNothing = new("unreadable.invalid", CaCertificates: "");

    /// <param name="part">The JSON of the part, which this method modifies.</param>
    /// <exception cref="JsonException">The fields that select the affected traffic are unreadable too.</exception>
    public static SnapshotPart Create(JsonObject part)
    {
        var routes = GetObjects(part, "route");
        var hosts = GetObjects(part, "host");
        var hostListeners = hosts.SelectMany(host => GetObjects(host, "listener", "tlsListener")).ToList();
        var listeners = GetObjects(part, "ports").SelectMany(port => GetObjects(port, "listeners"))
            .Concat(hostListeners).ToList();
        var rules = routes.Concat(listeners).SelectMany(owner => GetObjects(owner, "rules")).ToList();
        var streams = routes.Concat(listeners).SelectMany(owner => GetObjects(owner, "streams")).ToList();

        // Work from the inside out. Whatever is still unreadable after a step has an unknown setting at its own level.
        rules.FindAll(IsUnreadable<HttpRule>).ForEach(GuardRule);
        streams.FindAll(IsUnreadable<StreamRule>).ForEach(GuardStream);
        listeners.FindAll(IsUnreadable<GatewayListener>).ForEach(GuardListener);
        (part["ports"] as JsonArray)?.RemoveAll(IsUnreadable<GatewayPort>);
        if (!IsUnreadable<SnapshotPart>(part))
            return Read<SnapshotPart>(part);

        rules.ForEach(GuardRule);
        streams.ForEach(GuardStream);
        hostListeners.ForEach(GuardListener);
        hosts.ForEach(host => Retain(host, "gateway", "listener", "tlsListener"));
        foreach (var route in routes)
        {
            Retain(route, "createdAt", "listeners", "rules", "streams");
            GetObjects(route, "listeners").ForEach(id => Retain(id, "gateway", "port", "name"));
        }

        return GuardWholePart(part);
    }

    private static SnapshotPart GuardWholePart(JsonObject part)
    {
        var key = part["key"].Deserialize(SnapshotJson.Default.PartKey);
        if (key.Name is null)
            throw new JsonException("A part has no name.");
        return new SnapshotPart(key)
        {
            Ports = Has(PartKind.Gateway, "ports") ? [] : null,
            Route = Has(PartKind.Route, "route") ? Read<RoutePart>(part["route"]) : null,
            Host = Has(PartKind.Host, "host") ? Read<HostPart>(part["host"]) : null,
            Endpoints = Has(PartKind.Endpoints, "endpoints") ? [] : null,
            BackendTls = Has(PartKind.BackendTls, "backendTls") ? TrustNothing : null,
            Certificate = Has(PartKind.Certificate, "certificate") ? new TlsCertificate("", "") : null,
            Policy = Has(PartKind.Policy, "policy") ? ProxyPolicy.DenyAll : null,
        };

        bool Has(PartKind kind, string name) => key.Kind == kind || part.ContainsKey(name);
    }

    private static void GuardListener(JsonObject listener)
    {
        Deny(listener, "name", "hostname", "rules", "streams");
        listener["isGuard"] = true;
    }

    private static void GuardStream(JsonObject stream)
    {
        Deny(stream, "route", "hostnames");
        stream["backends"] = new JsonArray();
    }

    private static void GuardRule(JsonObject rule)
    {
        Deny(rule, "route", "hostnames", "matches", "prefixPrecedence", "index", "isGrpc", "winsTies");
        rule["filters"] = new JsonArray();
        rule["backends"] = new JsonArray();
        if (rule["matches"] is not JsonArray matches || !matches.Any(IsUnreadable<HttpRouteMatch>))
            return;
        rule["matches"] = JsonSerializer.SerializeToNode(
            [.. matches.SelectMany(Widen)], SnapshotJson.Default.IReadOnlyListHttpRouteMatch);
        rule["winsTies"] = true;
    }

    /// <summary>Returns matches that cover every request to which a match could apply.</summary>
    private static HttpRouteMatch[] Widen(JsonNode? match)
    {
        if (!IsUnreadable<HttpRouteMatch>(match))
            return [Read<HttpRouteMatch>(match)];
        var path = (match as JsonObject)?["path"];
        if (!IsUnreadable<HttpPathMatch>(path))
            return [new HttpRouteMatch(Read<HttpPathMatch>(path))];

        // Only exact paths take precedence over StartsWith, and the unreadable path could be one.
        return
        [
            new HttpRouteMatch(new HttpPathMatch(StringMatcher.StartsWith, "/")),
            new HttpRouteMatch(new HttpPathMatch("Exact", (path as JsonObject)?["value"]?.ToString())),
        ];
    }

    private static void Deny(JsonObject target, params string[] retainedFields)
    {
        Retain(target, retainedFields);
        target["policies"] = new JsonArray(JsonValue.Create(Policy));
    }

    private static void Retain(JsonObject target, params string[] fields)
    {
        foreach (var name in target.Select(member => member.Key).Except(fields).ToList())
            target.Remove(name);
    }

    /// <summary>Returns the objects in some fields, each of which can hold one object or a list.</summary>
    private static List<JsonObject> GetObjects(JsonObject parent, params string[] fields) =>
    [
        .. fields.SelectMany(name => parent[name] as IEnumerable<JsonNode?> ?? [parent[name]]).OfType<JsonObject>(),
    ];

    private static T Read<T>(JsonNode? node) =>
        node.Deserialize(StrictJson.GetContract<T>()) ?? throw new JsonException($"A {typeof(T).Name} is missing.");

    private static bool IsUnreadable<T>(JsonNode? node)
    {
        try
        {
            Read<T>(node);
            return false;
        }
        catch (JsonException)
        {
            // The first error of the part has already been recorded.
            return true;
        }
    }
}
